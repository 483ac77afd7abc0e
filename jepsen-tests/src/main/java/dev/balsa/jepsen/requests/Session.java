package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.Event;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseLeasesResponse;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseStatus;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.jepsen.requests.Connection.Protocol;
import dev.balsa.jepsen.requests.Connection.User;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Sends the calls of steps to the members, and keeps the model equal to what they have applied. */
final class Session {
  private static final int MAX_ATTEMPTS = 8;
  private static final int MAX_POLLS = 400;
  private static final long PAGE_BYTES = 2 << 20;
  private static final Span NO_KEY = Span.of(ByteString.copyFromUtf8("absent"));

  final Members members;
  final StoreModel model;
  private final Dice dice;
  private final Map<String, Integer> notes = new ConcurrentSkipListMap<>();
  private volatile String lastRoute = "";

  Session(Members members, StoreModel model, Dice dice) {
    this.members = members;
    this.model = model;
    this.dice = dice;
  }

  /** Waits before the next attempt or poll. */
  static void pause() throws InterruptedException {
    Thread.sleep(50);
  }

  /** Counts something that is allowed, but should be rare. */
  void note(String what) {
    notes.merge(what.replaceAll("[0-9]+", "N"), 1, Integer::sum);
  }

  Map<String, Integer> notes() {
    return notes;
  }

  String lastRoute() {
    return lastRoute;
  }

  /** A random route, as a user who may use all keys, to a member that is up to date. */
  Route route() throws InterruptedException {
    return route(
        dice.oneIn(4) ? dice.of(List.of(Protocol.HTTP_1_1, Protocol.HTTP_2)) : Protocol.GRPC,
        dice.oneIn(2) ? User.ROOT : User.APP);
  }

  Route route(Protocol protocol, User user) throws InterruptedException {
    Route route =
        new Route(members.connection(dice.of(members.running())), protocol, user, dice.below(2));
    lastRoute = route.toString();
    requireCurrent(route.member());
    return route;
  }

  Route rootRoute() throws InterruptedException {
    return route().as(User.ROOT);
  }

  /** A route to any member, whose revision need not be the model's. */
  Route plainRoute() {
    return Route.plain(members.connection(dice.of(members.running())));
  }

  /** Waits until a member has applied all writes, so that its local reads are current, too. */
  void requireCurrent(Connection member) throws InterruptedException {
    Messages.requireEqual("the revision at " + member.url(), model.revision(), revision(member));
  }

  long revision(Connection member) throws InterruptedException {
    Answer answer = Route.plain(member).ask(Call.of(KVGrpc.getRangeMethod(), NO_KEY.range()));
    return answer.as(RangeResponse.class).getHeader().getRevision();
  }

  /** Waits for a write that is under way; false if it has not taken effect for a long time. */
  boolean awaitChange(Connection member) throws InterruptedException {
    for (int poll = 0; poll < MAX_POLLS; poll++) {
      if (revision(member) != model.revision()) {
        return true;
      }
      pause();
    }
    return false;
  }

  /** Sends a request that the model executes, and compares the answers. */
  void check(Call call) throws InterruptedException {
    check(route(), call);
  }

  void check(Route route, Call call) throws InterruptedException {
    for (int attempt = 1; !judge(route, call, route.send(call)); attempt++) {
      Violation.require(attempt < MAX_ATTEMPTS, "no answer in %d attempts: %s", attempt, notes);
    }
  }

  /**
   * Compares an answer with the model's, or finds out whether an unanswered call has taken effect.
   *
   * @return false if it has not, and may be sent again
   */
  boolean judge(Route route, Call call, Answer answer) throws InterruptedException {
    if (answer.isTemporary()) {
      note(answer.toString());
      return hasTakenEffect(Route.plain(route.member()), call);
    } else if (Limits.explain(call, answer, model)) {
      note(answer.toString());
    } else {
      answer.requireEqual(Execution.of(model, call));
    }
    return true;
  }

  boolean hasTakenEffect(Route route, Call call) throws InterruptedException {
    boolean applied = flush(route) != model.revision();
    if (call.request() instanceof CompactionRequest) {
      route.ask(call).requireOkOr(EtcdError.COMPACTED, EtcdError.FUTURE_REV);
      applied = true;
    } else if (call.request() instanceof LeaseGrantRequest
        || call.request() instanceof LeaseRevokeRequest) {
      applied = !leases(route).equals(model.leases().keySet());
    }
    if (applied) {
      Answer unused = Execution.of(model, call);
      requireCurrent(route.member());
    }
    return applied;
  }

  /** Sends a write without effect after all others, and returns its revision. */
  private static long flush(Route route) throws InterruptedException {
    Answer answer = route.ask(Call.of(KVGrpc.getDeleteRangeMethod(), NO_KEY.delete()));
    return answer.as(DeleteRangeResponse.class).getHeader().getRevision();
  }

  static Set<Long> leases(Route route) throws InterruptedException {
    Answer answer = route.ask(Call.empty(LeaseGrpc.getLeaseLeasesMethod()));
    return answer.as(LeaseLeasesResponse.class).getLeasesList().stream()
        .map(LeaseStatus::getID)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Takes over into the model what a recipe or a tool has written, after revoking its leases.
   *
   * @param allowed the keys that it may have changed
   */
  void adopt(Predicate<ByteString> allowed) throws InterruptedException {
    Route route = plainRoute();
    long unused = flush(route);
    for (long lease : leases(route)) {
      if (!model.leases().containsKey(lease)) {
        route.ask(LeaseSteps.revoke(lease)).requireOkOr(EtcdError.LEASE_NOT_FOUND);
      }
    }
    long end = flush(route);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().setKey(Span.ZERO).setRangeEnd(Span.ZERO);
    while (model.revision() < end) {
      create.setStartRevision(model.revision() + 1);
      WatchRequest.Builder request = WatchRequest.newBuilder().setCreateRequest(create);
      try (Exchange watch = route.open(Call.of(WatchGrpc.getWatchMethod(), request))) {
        while (model.revision() < end) {
          WatchResponse response = watch.next(WatchResponse.class);
          Violation.require(!response.getCanceled(), "watch ended: %s", Messages.brief(response));
          for (Event event : response.getEventsList()) {
            Violation.require(
                allowed.test(event.getKv().getKey()), "unexpected %s", Messages.brief(event));
            model.write(event.getKv());
          }
        }
      } catch (Unanswered e) {
        note(e.getMessage());
      }
    }
  }

  /** Compares all keys of a member with the model, in small pages. */
  void audit(Connection member) throws InterruptedException {
    List<KeyValue> all = model.read(Span.ALL);
    Route route = Route.plain(member);
    int from = 0;
    long bytes = 0;
    for (int to = 1; to <= all.size(); to++) {
      KeyValue kv = all.get(to - 1);
      bytes += kv.getKey().size() + Values.sizeOf(kv.getValue());
      if (bytes >= PAGE_BYTES || to == all.size()) {
        Span page =
            new Span(
                from == 0 ? Span.ZERO : all.get(from).getKey(),
                to == all.size() ? Span.ZERO : all.get(to).getKey());
        Call read = Call.of(KVGrpc.getRangeMethod(), page.range());
        route.ask(read).requireEqual(Execution.of(model, read));
        from = to;
        bytes = 0;
      }
    }
    Messages.requireEqual("leases", model.leases().keySet(), leases(route));
  }
}
