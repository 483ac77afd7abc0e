package dev.balsa.jepsen.requests;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.Compare;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.StalenessBound;
import dev.balsa.api.TxnRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Requests to the KV service, with every option. */
record KvSteps(Dice dice, Keys keys, StoreModel model) {
  /** The values of one transaction, which must stay below the limit on requests. */
  private static final int TXN_BYTES = 800_000;

  private static final int MAX_DEPTH = 2;

  static RequestOp op(Message.Builder request) {
    RequestOp.Builder op = RequestOp.newBuilder();
    for (FieldDescriptor field : RequestOp.getDescriptor().getFields()) {
      if (field.getMessageType().equals(request.getDescriptorForType())) {
        op.setField(field, request.build());
      }
    }
    return op.build();
  }

  Call range() {
    RangeRequest.Builder range = range(keys.wideSpan());
    if (dice.oneIn(10)) {
      StalenessBound.set(range, Duration.ofSeconds(1));
    }
    return Call.of(dice.oneIn(5) ? KVGrpc.getRangeStreamMethod() : KVGrpc.getRangeMethod(), range);
  }

  RangeRequest.Builder range(Span span) {
    RangeRequest.Builder range =
        span.range()
            .setRevision(dice.oneIn(3) ? keys.revision() : 0)
            .setSerializable(dice.oneIn(3))
            .setKeysOnly(dice.oneIn(6))
            .setCountOnly(dice.oneIn(12))
            .setMinModRevision(bound())
            .setMaxModRevision(bound())
            .setMinCreateRevision(bound())
            .setMaxCreateRevision(bound());
    if (dice.oneIn(3)) {
      range.setLimit(dice.of(List.of(-1, 1, 2, 5, 500, 10_000)));
    }
    if (dice.oneIn(3)) {
      range.setSortOrderValue(dice.below(3)).setSortTargetValue(dice.below(5));
    }
    return range;
  }

  private long bound() {
    return dice.oneIn(12) ? 1 + dice.positive() % model.revision() : 0;
  }

  Call put() {
    return Call.of(KVGrpc.getPutMethod(), put(Values.MAX_BYTES));
  }

  private PutRequest.Builder put(int maxBytes) {
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(dice.oneIn(100) ? ByteString.EMPTY : keys.key())
            .setPrevKv(dice.oneIn(3))
            .setIgnoreValue(dice.oneIn(8))
            .setIgnoreLease(dice.oneIn(8));
    if (!put.getIgnoreValue() || dice.oneIn(10)) {
      put.setValue(keys.value(put.getKey(), maxBytes));
    }
    if (dice.oneIn(4) && (!put.getIgnoreLease() || dice.oneIn(5))) {
      put.setLease(keys.lease());
    }
    return put;
  }

  Call delete() {
    return Call.of(KVGrpc.getDeleteRangeMethod(), keys.span().delete().setPrevKv(dice.oneIn(2)));
  }

  /** Deletes more values than the heap holds. */
  Call purge(Keys.Group group) {
    return Call.of(KVGrpc.getDeleteRangeMethod(), group.all().delete().setPrevKv(dice.oneIn(2)));
  }

  Call write() {
    return dice.oneIn(2) ? put() : dice.oneIn(2) ? delete() : txn();
  }

  Call compact() {
    long revision = dice.oneIn(3) ? model.revision() : keys.revision();
    return Call.of(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(dice.oneIn(2)));
  }

  Call txn() {
    return Call.of(KVGrpc.getTxnMethod(), txn(0, dice.oneIn(5), TXN_BYTES));
  }

  private TxnRequest.Builder txn(int depth, boolean readOnly, int bytes) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    int compares = dice.below(3);
    int successes = dice.below(4);
    int failures = dice.below(4);
    int each = bytes / Math.max(1, compares + successes + failures);
    IntStream.range(0, compares).forEach(i -> txn.addCompare(compare(each)));
    IntStream.range(0, successes).forEach(i -> txn.addSuccess(op(depth, readOnly, each)));
    IntStream.range(0, failures).forEach(i -> txn.addFailure(op(depth, readOnly, each)));
    return txn;
  }

  private RequestOp op(int depth, boolean readOnly, int bytes) {
    return switch (readOnly ? 0 : dice.below(depth < MAX_DEPTH ? 10 : 8)) {
      case 0, 1, 2 -> op(range(dice.oneIn(12) ? keys.group().all() : keys.span()));
      case 3, 4, 5, 6 -> op(put(bytes));
      case 7 -> {
        // etcd does not see that a delete without an end overlaps a put, and may then panic.
        Span span = keys.span();
        Span bounded = span.end().equals(Span.ZERO) ? Span.of(span.key()) : span;
        yield op(bounded.delete().setPrevKv(dice.oneIn(2)));
      }
      default -> op(txn(depth + 1, false, bytes));
    };
  }

  private Compare compare(int maxBytes) {
    Span span = keys.wideSpan();
    KeyValue like = model.get(span.key()).orElse(KeyValue.getDefaultInstance());
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(span.key())
            .setRangeEnd(span.end())
            .setResultValue(dice.below(4))
            .setTargetValue(dice.below(5));
    boolean fits = Values.sizeOf(like.getValue()) <= maxBytes;
    switch (compare.getTarget()) {
      case VERSION -> compare.setVersion(like.getVersion() + dice.below(2));
      case CREATE -> compare.setCreateRevision(like.getCreateRevision() + dice.below(2));
      case MOD -> compare.setModRevision(like.getModRevision() + dice.below(2));
      case LEASE -> compare.setLease(like.getLease());
      default -> compare.setValue(fits ? Values.restore(like.getValue()) : ByteString.EMPTY);
    }
    return compare.build();
  }

  /** A small request that reads or changes more values than the heap holds. */
  Call heavy() {
    Keys.Group group = keys.largeGroup();
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    RequestOp mark = op(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("x")));
    switch (dice.below(6)) {
      case 0 -> {
        return purge(group);
      }
      case 1 -> txn.addSuccess(mark).addSuccess(op(group.all().range()));
      case 2 -> txn.addSuccess(op(range(group.all()))).addSuccess(op(group.all().delete()));
      case 3 ->
          txn.addCompare(
                  Compare.newBuilder()
                      .setKey(group.all().key())
                      .setRangeEnd(group.all().end())
                      .setTarget(Compare.CompareTarget.VALUE)
                      .setResult(Compare.CompareResult.NOT_EQUAL)
                      .setValue(Span.ZERO))
              .addSuccess(mark);
      default -> addOneForEachKey(txn, group);
    }
    return Call.of(KVGrpc.getTxnMethod(), txn);
  }

  private void addOneForEachKey(TxnRequest.Builder txn, Keys.Group group) {
    int kind = dice.below(4);
    int count = RequestRules.MAX_OPS + (dice.oneIn(10) ? 1 : 0);
    for (KeyValue kv : model.read(group.all()).stream().limit(count).toList()) {
      PutRequest.Builder put = PutRequest.newBuilder().setKey(kv.getKey());
      txn.addSuccess(
          switch (kind) {
            case 0 -> op(Span.of(kv.getKey()).range());
            case 1 -> op(Span.of(kv.getKey()).delete().setPrevKv(true));
            case 2 -> op(put.setPrevKv(true).setIgnoreLease(true));
            default -> op(put.setIgnoreValue(true));
          });
    }
  }

  /** A response that gRPC cannot carry is refused; a write beside its reads takes effect. */
  Step oversize() {
    long copies = Integer.MAX_VALUE / Math.max(1, model.valueBytes()) + 1;
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addAllSuccess(
        Collections.nCopies((int) Math.min(copies, RequestRules.MAX_OPS), op(Span.ALL.range())));
    Call put = Call.of(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(Span.ZERO));
    boolean writes = dice.oneIn(2);
    Call call =
        Call.of(
            KVGrpc.getTxnMethod(), writes ? txn.addSuccess(op(put.request().toBuilder())) : txn);
    if (copies >= RequestRules.MAX_OPS) {
      return Step.checking(put);
    }
    return new Step(
        List.of(call),
        session -> {
          Route route = session.route();
          Answer answer = route.send(call);
          boolean applied =
              session.hasTakenEffect(Route.plain(route.member()), writes ? put : call);
          Violation.require(
              answer.isTemporary()
                  || (applied == writes && answer.toString().contains("larger than max")),
              "applied: %s, answer: %s",
              applied,
              answer);
        });
  }

  /** Several clients read whole groups at once. */
  Step crowd() {
    List<Call> reads =
        Stream.generate(() -> Call.of(KVGrpc.getRangeMethod(), range(keys.group().all())))
            .limit(2 + dice.below(4))
            .toList();
    return new Step(reads, session -> together(session, reads));
  }

  private void together(Session session, List<Call> reads) throws InterruptedException {
    Route route = session.route();
    List<Exchange> exchanges = new ArrayList<>();
    ExecutorService readers = Executors.newCachedThreadPool();
    try {
      List<Future<Answer>> answers = new ArrayList<>();
      for (Call read : reads) {
        Exchange exchange = route.open(read);
        exchanges.add(exchange);
        answers.add(readers.submit(exchange::finish));
      }
      for (int i = 0; i < reads.size(); i++) {
        if (!session.judge(route, reads.get(i), answers.get(i).get())) {
          session.check(route, reads.get(i));
        }
      }
    } catch (ExecutionException e) {
      throw new Violation(String.valueOf(e.getCause()));
    } finally {
      readers.shutdownNow();
      exchanges.forEach(Exchange::close);
    }
  }

  /** A client reads its large response late or never, while the history is compacted. */
  Step stall() {
    Keys.Group group = keys.largeGroup();
    RequestOp mark = op(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("y")));
    RequestOp large =
        dice.oneIn(3) ? op(group.all().delete().setPrevKv(true)) : op(group.all().range());
    Call call =
        Call.of(KVGrpc.getTxnMethod(), TxnRequest.newBuilder().addSuccess(large).addSuccess(mark));
    Call overwrite =
        Call.of(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(group.key(group.keys() - 1)));
    boolean reads = !dice.oneIn(4);
    return new Step(List.of(call, overwrite), session -> stall(session, call, overwrite, reads));
  }

  private void stall(Session session, Call call, Call overwrite, boolean reads)
      throws IOException, InterruptedException {
    Route route = session.route();
    long start = System.nanoTime();
    try (Connection own = session.members.another(route.member());
        Exchange exchange = route.at(own).open(call)) {
      if (!session.awaitChange(route.member())) {
        session.judge(route, call, exchange.finish());
        return;
      }
      Answer expected = Execution.of(model, call);
      session.check(overwrite);
      session.check(
          session.rootRoute(),
          Call.of(
              KVGrpc.getCompactMethod(),
              CompactionRequest.newBuilder().setRevision(model.revision()).setPhysical(true)));
      if (reads) {
        Answer answer = exchange.finish();
        // A member gives up a reader that stalls for long.
        if (!answer.status().isOk() && System.nanoTime() - start > Limits.STALL.toNanos()) {
          throw new Unanswered(answer.toString());
        }
        answer.requireEqual(expected);
      }
    }
  }

  /** Puts the keys of the group that lacks the most, as if a client loaded them. */
  Step restock() {
    Keys.Group group =
        Collections.max(
            keys.groups(),
            Comparator.comparingDouble(each -> (double) lacking(each).size() / each.keys()));
    return new Step(List.of(), session -> restock(session, group));
  }

  private List<ByteString> lacking(Keys.Group group) {
    return IntStream.range(0, group.keys())
        .mapToObj(group::key)
        .filter(
            key ->
                model.get(key).map(kv -> Values.sizeOf(kv.getValue())).orElse(-1)
                    < group.valueBytes())
        .toList();
  }

  void restock(Session session, Keys.Group group) throws InterruptedException {
    int entryBytes = group.valueBytes() + group.prefix().size();
    int batch = Math.max(1, Math.min(RequestRules.MAX_OPS, Values.MAX_BYTES / entryBytes));
    for (List<ByteString> some : Lists.partition(lacking(group), batch)) {
      Route route = session.plainRoute();
      long lease = group.leased() ? dice.positive() : 0;
      if (lease != 0) {
        session.check(route, LeaseSteps.grant(lease, LeaseSteps.LONG_TTL));
      }
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (ByteString key : some) {
        ByteString value = Values.of(dice.positive(), group.valueBytes());
        txn.addSuccess(op(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease)));
      }
      session.check(route, Call.of(KVGrpc.getTxnMethod(), txn));
    }
  }
}
