package dev.balsa.client;

import dev.balsa.api.ResponseHeader;
import dev.balsa.api.WriteId;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Members that store only a revision, and the network that leads to them. */
final class FakeCluster {

  static final String[] URLS = {"http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3"};

  /** How long a member that is cut off believes in its leader, at worst. */
  private static final long ELECTION_MILLIS = 2_000;

  enum Fault {
    NONE,
    FROZEN,
    /** Clients reach the member, but its peers do not. */
    CUT_OFF,
    /** The apply thread hangs, so the member answers nothing but requests for its status. */
    STALLED,
    /** The member is down, and its proxy answers. */
    BAD_GATEWAY,
    /** The member is down, and its proxy has withdrawn the route. */
    NOT_FOUND
  }

  final class Member {
    private final int id;
    private long faultAt;
    private long lastRevision;
    Fault fault = Fault.NONE;
    String version = "3.6.0";
    long clusterId;

    private Member(int id) {
      this.id = id;
    }

    void suffer(Fault next) {
      lastRevision = revision();
      fault = next;
      faultAt = time.now();
      List.copyOf(calls).forEach(FakeCall::serve);
    }

    boolean knowsLeader() {
      return fault == Fault.NONE
          || fault == Fault.STALLED
          || time.now() - faultAt < ELECTION_MILLIS;
    }

    long revision() {
      return fault == Fault.NONE ? revision : lastRevision;
    }

    ResponseHeader header() {
      return ResponseHeader.newBuilder()
          .setClusterId(clusterId)
          .setMemberId(id)
          .setRevision(revision())
          .build();
    }
  }

  final VirtualTime time = new VirtualTime(url -> new FakeChannel(this, url));
  final List<Member> members;
  final List<FakeChannel> connections = new ArrayList<>();
  final List<FakeCall<?, ?>> calls = new ArrayList<>();
  final List<Object> requests = new ArrayList<>();

  /** The revisions that every watch reports. */
  final List<Long> events = new ArrayList<>();

  /** Where a new connection leads. */
  Function<String, Member> route = url -> member(url);

  /** Whether a proxy routes each call by itself. */
  boolean routesCalls;

  boolean unreadableCertificate;
  long revision = 1;
  long compacted;

  /** The epoch of the tickets; 0 if the members do not know them. */
  long epoch;

  /** What a proxy answers to the requests for tickets; null if it routes them. */
  Status ticketPage;

  /** The methods for which a proxy has no route. */
  Set<String> unrouted = Set.of();

  /** How gRPC ends the next call, after it has taken the message but sent nothing; or null. */
  Status unsent;

  /** The {@code server} header of all responses; null for none. */
  String serverHeader;

  /** The positions of tickets before this one are refused. */
  long horizon;

  /** Whether the test answers the requests on streams; see {@link FakeCall#takeRequests}. */
  boolean scriptedStreams;

  /** The log index in the last token that was issued, and in the last one that has expired. */
  long lastToken;

  long expiredToken;

  /** Whether each member has its own signing key, and so refuses the tokens of the others. */
  boolean separateKeys;

  /** The member that has issued each token, by the token's index. */
  final Map<Long, Member> issuers = new HashMap<>();

  /** How logins end; null if they succeed. */
  Status loginRefusal;

  long loginMillis;
  long lastLease;
  long quorumMillis;

  /** How long the disk takes for each put, one after another. */
  long diskMillis;

  long diskBusyUntil;

  /** Whether a probe or a ticket waits for the puts before it. */
  boolean readsWaitForDisk;

  /** The values of the puts, in the order in which they took effect. */
  final List<String> stored = new ArrayList<>();

  final Set<WriteId> executed = new HashSet<>();

  /** How long a member works on a range request, and how long its response is in transit. */
  long rangeMillis;

  long transferMillis;

  /** For how long each put holds up all answers on its connection. */
  long uploadMillis;

  FakeCluster() {
    this(URLS.length);
  }

  FakeCluster(int size) {
    members = IntStream.rangeClosed(1, size).mapToObj(Member::new).toList();
  }

  String[] urls() {
    return members.stream().map(each -> "http://127.0.0.1:" + each.id).toArray(String[]::new);
  }

  private Member member(String url) {
    return members.get(List.of(urls()).indexOf(url));
  }

  BalsaClient.Builder client(String... urls) {
    BalsaClient.Builder builder = BalsaClient.builder().endpoints(urls).executor(Runnable::run);
    time.applyTo(builder);
    return builder;
  }

  /** Routes like a Kubernetes Service, which leaves out the members that are not ready. */
  void routeToHealthy() {
    route =
        url ->
            members.stream()
                .filter(each -> each.fault == Fault.NONE)
                .findFirst()
                .orElse(members.get(0));
  }

  void publishEvent() {
    events.add(++revision);
    List.copyOf(calls).forEach(FakeCall::serve);
  }

  /** Returns the latest open call of a method, such as {@code Watch}. */
  FakeCall<?, ?> call(String method) {
    return calls.stream().filter(each -> each.is(method)).reduce((a, b) -> b).orElseThrow();
  }

  long count(Class<?> type) {
    return requests.stream().filter(type::isInstance).count();
  }
}
