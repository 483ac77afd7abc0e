package dev.balsa.server.api.calls;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.wire.Response;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.Authority;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Runs reads: gets the view, chooses the thread and sends the response. */
public record ReadPath(ApiContext context, LongReads longReads) {

  /**
   * Reads of up to this many keys run on the connection's event loop. One that misses the cache
   * delays the other connections of that loop, but no commits; longer reads run in the background.
   */
  private static final int SHORT_PAGE_KEYS = 16;

  public ReadPath(ApiContext context) {
    this(
        context,
        new LongReads(
            context.background()::executeLongRead,
            context.clock()::nanoTime,
            Runtime.getRuntime().availableProcessors()));
  }

  /** Whether a range reads few keys, whatever the store contains. */
  public static boolean isShort(Op.Range range) {
    boolean page =
        range.limit() > 0
            && range.limit() <= SHORT_PAGE_KEYS
            && range.revision() <= 0 // counting the keys of an earlier revision can take long
            && range.order() == SortOrder.NONE
            && !hasFilters(range);
    return range.range().isSingle() || (page && !range.countOnly());
  }

  /** Whether a read-only transaction compares and reads few keys. */
  public static boolean isShort(Op.Txn txn) {
    return txn.compares().size() + txn.success().size() + txn.failure().size() <= SHORT_PAGE_KEYS
        && txn.compares().stream().allMatch(compare -> compare.range().isSingle())
        && txn.success().stream().allMatch(ReadPath::isSingle)
        && txn.failure().stream().allMatch(ReadPath::isSingle);
  }

  private static boolean isSingle(Op op) {
    return op instanceof Op.Range range && range.range().isSingle();
  }

  private static boolean hasFilters(Op.Range range) {
    return range.minModRevision() != 0
        || range.maxModRevision() != 0
        || range.minCreateRevision() != 0
        || range.maxCreateRevision() != 0;
  }

  /** Makes the response to a read; may throw what {@link View} throws. */
  @FunctionalInterface
  public interface Query {
    /**
     * Reads from a view.
     *
     * @param wholeBytes a response that is larger than about this has to come in pieces
     */
    Response answer(View view, long wholeBytes);
  }

  /**
   * Answers a call from a view.
   *
   * @param serializable whether this member's local state will do, however stale
   * @param isShort whether the read takes only microseconds
   * @param rule whether the caller may read it; checked when the view is available, so that a
   *     caller never sees what was written after a permission was revoked
   */
  public void run(
      boolean serializable,
      boolean isShort,
      UnaryCall call,
      Authority.AccessRule rule,
      Query read) {
    Consumer<View> ready = view -> call.continueOnLoop(() -> read(view, isShort, call, rule, read));
    if (serializable) {
      ready.accept(context.reads().view());
    } else {
      context.reads().linearize(WaitingRead.of(call, new Linearizable(call, ready)));
    }
  }

  /** The same for a response that is always small. */
  public void run(
      boolean serializable,
      boolean isShort,
      UnaryCall call,
      Authority.AccessRule rule,
      Function<View, WireMessage> read) {
    run(serializable, isShort, call, rule, (view, wholeBytes) -> read.apply(view));
  }

  /** A call that waits for its view, and continues with it on its connection's loop. */
  private record Linearizable(UnaryCall call, Consumer<View> next) implements ReadReply {

    @Override
    public void wake(Runnable consensus) {
      call.loop().runAfterReading(consensus);
    }

    @Override
    public boolean passesViewOn() {
      return call.loop().hasThread();
    }

    @Override
    public void ready(View view) {
      call.confirmed();
      next.accept(view);
    }

    @Override
    public void failed(EtcdError error) {
      call.fail(error);
    }
  }

  private void read(
      View view, boolean isShort, UnaryCall call, Authority.AccessRule rule, Query read) {
    if (!context.authorizer().isPermitted(call, rule)) {
      return;
    }
    // A read that waits keeps no view, which would keep an old index in memory.
    StoreResponder responder =
        new StoreResponder(
            context.piecewise(), call, new Attempts(isShort ? view : null, call, rule, read));
    if (isShort) {
      responder.answer();
    } else {
      longReads.add(call.source(), call.unread(), LongReads.Read.of(call, () -> responder.work(0)));
    }
  }

  /** Runs a query on the view that was checked, or else on the newest one. */
  private final class Attempts implements LongFunction<Response> {
    private final UnaryCall call;
    private final Authority.AccessRule rule;
    private final Query query;
    private View checked;

    Attempts(View checked, UnaryCall call, Authority.AccessRule rule, Query query) {
      this.checked = checked;
      this.call = call;
      this.rule = rule;
      this.query = query;
    }

    @Override
    public Response apply(long wholeBytes) {
      View view = checked != null ? checked : context.reads().view();
      boolean permitted = checked != null || context.authorizer().isPermitted(call, rule);
      checked = null;
      return permitted ? query.answer(view, wholeBytes) : null;
    }
  }

  /** Gets the view to read from, or fails the call. */
  public void view(boolean serializable, OpenCall call, Consumer<View> ready) {
    if (serializable) {
      ready.accept(context.reads().view());
      return;
    }
    context.reads().linearize(WaitingRead.of(call, ReadReply.of(ready, call::fail)));
  }
}
