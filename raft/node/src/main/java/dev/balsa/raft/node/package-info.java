/** Runs a Raft core with a write-ahead log, a transport and a state machine. Experimental. */
package dev.balsa.raft.node;
