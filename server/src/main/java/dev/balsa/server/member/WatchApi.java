package dev.balsa.server.member;

import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.DeleteMonitor;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.watch.StreamReport;
import dev.balsa.watch.WatchSink;
import java.util.List;
import java.util.function.Consumer;

/** Watches of the key space. See {@link MemberApi} for the threading rules. */
public interface WatchApi {

  /**
   * Starts a group of watchers that share one stream.
   *
   * @param sink called on the apply thread only; its {@code isReady} says whether the stream can
   *     take more
   * @param overloaded called when too many answers already wait for the client to read them: the
   *     request is dropped, and the stream should end with {@code too many requests}
   */
  WatchSession openWatch(WatchSink sink, Runnable overloaded);

  /**
   * The same for events that go to a client: the member cancels watchers when their user loses the
   * permission. The caller checks it before it creates one.
   *
   * @param failed must end the stream with the error: the stream is overloaded, or its client has
   *     to authenticate again
   */
  WatchSession openWatch(CallIdentity identity, WatchSink sink, Consumer<EtcdError> failed);

  /**
   * Asks for the state of the watch streams.
   *
   * @param whenKnown gets the answer, which is empty if this member is stopped or full; once, on
   *     any thread; must not block
   */
  void watchReport(Consumer<List<StreamReport>> whenKnown);

  /** Tells who has deleted a key. */
  DeleteMonitor deleteMonitor();
}
