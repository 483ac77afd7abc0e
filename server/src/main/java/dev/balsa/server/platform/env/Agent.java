package dev.balsa.server.platform.env;

/** An agent of the server. */
public interface Agent extends dev.balsa.raft.node.Agent {}
