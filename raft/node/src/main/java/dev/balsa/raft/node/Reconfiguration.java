package dev.balsa.raft.node;

import dev.balsa.raft.ConfChange;
import dev.balsa.raft.Members;

/**
 * A state machine's verdict on a committed membership change. The node stops if Raft arrives at
 * other members than the state machine.
 *
 * @param change what Raft has to apply; a change of member 0 if the state machine has voided it
 * @param members the members afterwards
 */
public record Reconfiguration(ConfChange change, Members members) {}
