package dev.balsa.raft.node;

/** The collaborators that a node gets at its start, because they may need the node themselves. */
record NodePorts(Transport transport, MessageGuard guard, NodeListener listener) {}
