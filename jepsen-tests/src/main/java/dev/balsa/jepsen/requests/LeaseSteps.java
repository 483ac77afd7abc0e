package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;

/** Requests to the Lease service. The model's leases outlast the round. */
record LeaseSteps(Dice dice, Keys keys, StoreModel model) {
  static final long LONG_TTL = 1_000_000;

  static Call grant(long id, long ttl) {
    return Call.of(
        LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl));
  }

  static Call revoke(long id) {
    return Call.of(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id));
  }

  Step any() {
    long id = keys.lease();
    return switch (dice.below(6)) {
      case 0 -> Step.checking(grant(dice.oneIn(4) ? id : dice.positive(), LONG_TTL + id % 100));
      case 1 -> Step.checking(revoke(id));
      case 2 -> keepAlive(id);
      case 3 -> list();
      default -> timeToLive(id, !dice.oneIn(3));
    };
  }

  private Step list() {
    return new Step(
        List.of(Call.empty(LeaseGrpc.getLeaseLeasesMethod())),
        session ->
            Messages.requireEqual(
                "leases", model.leases().keySet(), Session.leases(session.route())));
  }

  private Step keepAlive(long id) {
    Call call =
        Call.of(LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(id));
    LeaseKeepAliveResponse expected =
        LeaseKeepAliveResponse.newBuilder()
            .setID(id)
            .setTTL(model.leases().getOrDefault(id, 0L))
            .build();
    return new Step(
        List.of(call),
        session -> {
          try (Exchange stream = session.route().open(call)) {
            Messages.requireEqual("renewal", expected, stream.next(LeaseKeepAliveResponse.class));
          }
        });
  }

  private Step timeToLive(long id, boolean withKeys) {
    Call call =
        Call.of(
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys));
    return new Step(
        List.of(call),
        session ->
            Messages.requireEqual(
                "response",
                LeaseTimeToLiveResponse.newBuilder()
                    .setID(id)
                    .setTTL(model.leases().containsKey(id) ? Messages.ANY : -1)
                    .setGrantedTTL(model.leases().getOrDefault(id, 0L))
                    .addAllKeys(withKeys ? model.keysOf(id) : List.of())
                    .build(),
                session.route().ask(call).message()));
  }

  /** A lease with an ID of the server's choice expires, and takes its keys along. */
  Step expiry() {
    Call grant = grant(0, 1);
    ByteString key = keys.key(keys.largeGroup());
    return new Step(
        List.of(grant),
        session -> {
          Route route = session.route();
          try {
            long id = route.send(grant).as(LeaseGrantResponse.class).getID();
            PutRequest.Builder put =
                PutRequest.newBuilder().setKey(key).setIgnoreValue(true).setLease(id);
            route
                .send(Call.of(KVGrpc.getPutMethod(), put))
                .requireOkOr(EtcdError.KEY_NOT_FOUND, EtcdError.LEASE_NOT_FOUND);
            while (Session.leases(Route.plain(route.member())).contains(id)) {
              Session.pause();
            }
          } finally {
            session.adopt(key::equals);
          }
          Violation.require(
              model.get(key).stream().allMatch(kv -> isKnown(kv.getLease())),
              "a key has outlived its lease");
        });
  }

  private boolean isKnown(long lease) {
    return lease == 0 || model.leases().containsKey(lease);
  }
}
