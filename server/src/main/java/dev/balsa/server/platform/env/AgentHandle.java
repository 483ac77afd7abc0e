package dev.balsa.server.platform.env;

/** A running agent of the server. */
public interface AgentHandle extends dev.balsa.raft.node.AgentHandle {}
