package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.CampaignRequest;
import dev.balsa.api.CampaignResponse;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaderKey;
import dev.balsa.api.LeaderRequest;
import dev.balsa.api.LeaderResponse;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.LockResponse;
import dev.balsa.api.ProclaimRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.ResignRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.api.UnlockResponse;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Locks and elections, also with the names of groups of large values. */
record RecipeSteps(Dice dice, Keys keys, StoreModel model) {
  private static final int ACQUISITIONS = 300;

  /** Runs a recipe, which must leave the keys below its name as they were. */
  private Step restoring(ByteString name, List<Call> calls, Step.Action action) {
    Span span = Span.below(name.concat(ByteString.copyFromUtf8("/")));
    return new Step(
        calls,
        session -> {
          List<KeyValue> before = model.read(span);
          try {
            action.run(session);
          } finally {
            session.adopt(span::contains);
          }
          Messages.requireEqual("the keys of the recipe", before, model.read(span));
        });
  }

  private static ByteString keyOf(ByteString name, long lease) {
    return name.concat(ByteString.copyFromUtf8("/" + Long.toHexString(lease)));
  }

  private static ByteString nameOf(Keys.Group group) {
    return group.prefix().substring(0, group.prefix().size() - 1);
  }

  Step any() {
    return switch (dice.below(4)) {
      case 0 -> lock();
      case 1 -> election();
      case 2 -> waitingLock();
      default -> leaderOfGroup();
    };
  }

  private Step lock() {
    ByteString name = ByteString.copyFromUtf8("lock");
    long lease = dice.oneIn(3) ? 0 : dice.positive();
    Call lock =
        Call.of(LockGrpc.getLockMethod(), LockRequest.newBuilder().setName(name).setLease(lease));
    return restoring(
        name,
        List.of(lock, unlock(keyOf(name, lease))),
        session -> {
          Route route = withLease(session, lease);
          ByteString key = route.send(lock).as(LockResponse.class).getKey();
          Violation.require(
              lease == 0 || key.equals(keyOf(name, lease)), "key %s", Messages.brief(key));
          UnlockResponse unlocked = route.send(unlock(key)).as(UnlockResponse.class);
          Messages.requireEqual("unlock", model.revision() + 2, unlocked.getHeader().getRevision());
        });
  }

  private static Call unlock(ByteString key) {
    return Call.of(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(key));
  }

  private static Route withLease(Session session, long lease) throws InterruptedException {
    Route route = session.route();
    if (lease != 0) {
      route.send(LeaseSteps.grant(lease, LeaseSteps.LONG_TTL)).requireOkOr();
    }
    return route;
  }

  /** The keys of a group stand before the caller in the queue, until it gives up. */
  private Step waitingLock() {
    ByteString name = nameOf(keys.group());
    long lease = dice.positive();
    Call lock =
        Call.of(LockGrpc.getLockMethod(), LockRequest.newBuilder().setName(name).setLease(lease));
    return restoring(
        name,
        List.of(lock),
        session -> {
          Route route = withLease(session, lease);
          try (Exchange waiting = route.open(lock)) {
            if (!session.awaitChange(route.member())) {
              waiting.finish().requireOkOr();
            }
          }
        });
  }

  private Step leaderOfGroup() {
    Keys.Group group = keys.group();
    Call call =
        Call.of(
            dice.oneIn(2) ? ElectionGrpc.getLeaderMethod() : ElectionGrpc.getObserveMethod(),
            LeaderRequest.newBuilder().setName(nameOf(group)));
    Optional<KeyValue> oldest =
        model.read(group.all()).stream().min(Comparator.comparingLong(KeyValue::getCreateRevision));
    return new Step(
        List.of(call),
        session -> {
          if (oldest.isPresent()) {
            try (Exchange exchange = session.route().open(call)) {
              KeyValue leader = exchange.next(LeaderResponse.class).getKv();
              Messages.requireEqual("leader", oldest.get(), leader);
            }
          }
        });
  }

  private Step election() {
    ByteString name = ByteString.copyFromUtf8("election");
    long lease = dice.positive();
    ByteString first = Values.of(dice.positive(), dice.of(List.of(5, 1_000_000)));
    ByteString second = Values.of(dice.positive(), dice.of(List.of(5, 1_000_000)));
    LeaderKey key =
        LeaderKey.newBuilder()
            .setName(name)
            .setKey(keyOf(name, lease))
            .setRev(model.revision() + 1)
            .setLease(lease)
            .build();
    Call campaign =
        Call.of(
            ElectionGrpc.getCampaignMethod(),
            CampaignRequest.newBuilder().setName(name).setLease(lease).setValue(first));
    Call observe =
        Call.of(ElectionGrpc.getObserveMethod(), LeaderRequest.newBuilder().setName(name));
    Call proclaim =
        Call.of(
            ElectionGrpc.getProclaimMethod(),
            ProclaimRequest.newBuilder().setLeader(key).setValue(second));
    Call resign =
        Call.of(ElectionGrpc.getResignMethod(), ResignRequest.newBuilder().setLeader(key));
    return restoring(
        name,
        List.of(campaign, observe, proclaim, resign),
        session -> {
          Route route = withLease(session, lease);
          Messages.requireEqual(
              "leader", key, route.send(campaign).as(CampaignResponse.class).getLeader());
          try (Exchange observer = route.open(observe)) {
            requireProclaimed(first, observer);
            route.send(proclaim).requireOkOr();
            requireProclaimed(second, observer);
          }
          route.send(resign).requireOkOr();
          route.send(proclaim).requireRefusal(EtcdError.ELECTION_NOT_LEADER);
          route
              .ask(new Call(ElectionGrpc.getLeaderMethod(), observe.request()))
              .requireRefusal(EtcdError.ELECTION_NO_LEADER);
        });
  }

  private static void requireProclaimed(ByteString value, Exchange observer)
      throws InterruptedException {
    Messages.requireEqual(
        "value", Values.digest(value), observer.next(LeaderResponse.class).getKv().getValue());
  }

  /**
   * Takes a lock many times in a row, with the transactions of released Java clients, which read
   * the values of its neighbours. A member that applies them later gets them in large batches.
   */
  Step manyLocks() {
    List<Call> calls = new ArrayList<>();
    ByteString key = keyOf(nameOf(Keys.ORDERS), dice.positive());
    for (int i = 0; i < ACQUISITIONS; i++) {
      TxnRequest.Builder join =
          TxnRequest.newBuilder()
              .addSuccess(KvSteps.op(PutRequest.newBuilder().setKey(key)))
              .addSuccess(KvSteps.op(Keys.ORDERS.all().range().setLimit(Keys.ORDERS.keys())));
      calls.add(Call.of(KVGrpc.getTxnMethod(), join));
      calls.add(Call.of(KVGrpc.getDeleteRangeMethod(), Span.of(key).delete()));
    }
    return new Step(
        calls,
        session -> {
          Route route = session.plainRoute();
          for (Call call : calls) {
            session.check(route, call);
          }
        });
  }
}
