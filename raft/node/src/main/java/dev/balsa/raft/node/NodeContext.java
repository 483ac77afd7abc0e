package dev.balsa.raft.node;

import dev.balsa.raft.RaftCore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What the parts of one node share.
 *
 * @param core for the node agent only
 * @param status published by the node agent after each turn that changed it
 * @param logBytes the size of the entries in memory, published at each tick
 * @param hasFailed whether an error has stopped the node
 * @param onFailure receives the error that stops the node
 */
record NodeContext<R, V>(
    NodeSettings settings,
    NodeEnvironment environment,
    RaftCore core,
    StateMachine<R, V> machine,
    NodeInbox<V> inbox,
    PendingRequests<R> pending,
    AtomicReference<NodeStatus> status,
    AtomicLong logBytes,
    BooleanSupplier hasFailed,
    Consumer<Throwable> onFailure) {}
