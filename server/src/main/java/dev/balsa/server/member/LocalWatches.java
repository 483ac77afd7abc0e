package dev.balsa.server.member;

import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.DeleteMonitor;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.watch.StreamReport;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchSink;
import java.util.List;
import java.util.function.Consumer;

/** The {@link WatchApi} of the running member; the watchers belong to the apply thread. */
record LocalWatches(
    RaftNode<?, ?> node,
    WatchHub hub,
    WatchAuthorizer authorizer,
    DeleteMonitor deleteMonitor,
    HeapMeter heap)
    implements WatchApi {

  /** The most watchers in a report: about half a millisecond of the apply thread. */
  private static final int MAX_REPORTED_WATCHERS = 10_000;

  /** Also gives the hub a thread for previous values. To be called before the node starts. */
  static LocalWatches of(
      RaftNode<?, ?> node,
      KvState state,
      KvStateMachine machine,
      HeapMeter heap,
      long wholeRevisionBytes,
      Environment environment) {
    WatchHub hub = state.watchers();
    hub.readInBackground(
        read -> environment.maintain(BackgroundTask.WATCHING, read),
        () -> node.execute(now -> {}),
        wholeRevisionBytes);
    return new LocalWatches(node, hub, state.watchAuthorizer(), machine.deleteMonitor(), heap);
  }

  @Override
  public WatchSession openWatch(WatchSink sink, Runnable overloaded) {
    return openWatch(null, sink, error -> overloaded.run());
  }

  @Override
  public WatchSession openWatch(CallIdentity identity, WatchSink sink, Consumer<EtcdError> failed) {
    return new LocalWatchSession(this, identity, sink, failed);
  }

  @Override
  public void watchReport(Consumer<List<StreamReport>> whenKnown) {
    if (!node.tryExecute(
        now ->
            whenKnown.accept(node.isStopped() ? List.of() : hub.report(MAX_REPORTED_WATCHERS)))) {
      whenKnown.accept(List.of());
    }
  }
}
