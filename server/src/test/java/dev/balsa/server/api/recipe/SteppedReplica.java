package dev.balsa.server.api.recipe;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.WatchApi;
import dev.balsa.server.member.WatchSession;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.DeleteMonitor;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.server.state.auth.TokenProvider;
import dev.balsa.server.state.history.RevisionTimes;
import dev.balsa.watch.StreamReport;
import dev.balsa.watch.WatchConfig;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import dev.balsa.watch.WatchStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** The real store and watches without threads: each read and write waits until a test runs it. */
final class SteppedReplica implements AutoCloseable {

  /** A read, a write, or the delete for a cancelled call. */
  record Step(String name, Runnable effect) {
    boolean isDelete() {
      return name.equals("deletes");
    }
  }

  private final Store store = Store.open(new MemoryBackend(), StoreConfig.forHeap(1 << 20));
  private final AuthState auth = AuthState.load(store, TokenProvider.NONE);
  private final Authority authority = new Authority(auth, TokenProvider.NONE, 4, new Random(1));
  private final Applier applier = new Applier(store, ClusterState.load(store), auth);
  private final WatchHub hub =
      new WatchHub(
          store::view,
          new WatchConfig(0, 16, 1 << 20, 600_000, 100, 1 << 20, 1 << 20, 32, 1 << 20));
  private long index;

  View view() {
    return store.view();
  }

  CommandOutcome apply(CommandKind kind, byte[] body) {
    return apply(kind, body, Caller.ANONYMOUS);
  }

  private CommandOutcome apply(CommandKind kind, byte[] body, Caller caller) {
    store.beginBatch();
    index++;
    AppliedEntry entry = applier.apply(index, CommandCodec.encode(index, kind, body, caller));
    store.commitBatch(index, 1);
    if (!entry.events().isEmpty()) {
      hub.publish(entry.events(), entry.eventRevision());
    }
    return entry.outcome();
  }

  void deliverEvents() {
    while (hub.doWork() > 0) {
      // until no work is left
    }
  }

  @Override
  public void close() {
    store.close();
  }

  /** The member of one call. */
  final class Access implements WriteApi, ReadApi, WatchApi {
    final List<Step> pending = new ArrayList<>();

    private final Consumer<String> observer;

    /**
     * @param observer gets a description of each new step
     */
    Access(Consumer<String> observer) {
      this.observer = observer;
    }

    ReplicaCalls calls() {
      MemberApi api =
          new MemberApi(
              null,
              this,
              this,
              this,
              null,
              null,
              null,
              authority,
              task -> {
                task.run();
                return true;
              });
      return new ReplicaCalls(api, Credentials.NONE);
    }

    @Override
    public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
      String name = caller.equals(Caller.SERVER) ? "deletes" : "writes";
      observer.accept(name + Arrays.hashCode(body));
      pending.add(new Step(name, () -> reply.done(apply(kind, body, caller))));
    }

    @Override
    public void linearize(ReadReply reply) {
      observer.accept("reads");
      pending.add(new Step("reads", () -> reply.ready(view())));
    }

    @Override
    public View view() {
      return store.view();
    }

    @Override
    public WatchSession openWatch(WatchSink sink, Runnable overloaded) {
      return new Session(hub.open(sink));
    }

    @Override
    public WatchSession openWatch(
        CallIdentity identity, WatchSink sink, Consumer<EtcdError> failed) {
      return openWatch(sink, () -> failed.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    }

    @Override
    public void watchReport(Consumer<List<StreamReport>> whenKnown) {
      whenKnown.accept(List.of());
    }

    @Override
    public EtcdError quotaError(CommandKind kind, byte[] body, long costBytes) {
      return null;
    }

    @Override
    public void beforeAlarm(LongPredicate makesRoom) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long nextRequestId() {
      throw new UnsupportedOperationException();
    }

    @Override
    public DeleteMonitor deleteMonitor() {
      return applier.deleteMonitor();
    }

    @Override
    public RevisionTimes times() {
      throw new UnsupportedOperationException();
    }
  }

  private record Session(WatchStream stream) implements WatchSession {
    @Override
    public boolean create(WatchRequest request) {
      stream.create(request);
      return true;
    }

    @Override
    public void close() {
      stream.close();
    }

    @Override
    public boolean cancel(long watchId) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean requestProgress() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void afterRequests(Runnable step) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void drained() {
      throw new UnsupportedOperationException();
    }
  }
}
