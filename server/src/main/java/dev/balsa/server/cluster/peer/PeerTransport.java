package dev.balsa.server.cluster.peer;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.cluster.join.JoinSecret;
import dev.balsa.server.cluster.join.Joiner;
import dev.balsa.server.cluster.peer.PeerMethods.Pong;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.PeerQueryService;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.metrics.NetworkMetrics;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.ClientInterceptor;
import io.grpc.ServerCall;
import io.grpc.netty.shaded.io.netty.channel.local.LocalAddress;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends messages to the other members over gRPC. Connections open automatically as members are
 * added, and reconnect with a backoff counted in ticks.
 */
public final class PeerTransport implements PeerLink.Network, PeerLink {

  /** Maximum number of callers to remember that are not in the log yet. */
  private static final int MAX_LEARNED = 64;

  private final NetworkMetrics metrics;
  private final Environment environment;
  private final PeerTiming timing;
  private final PeerTls tls;
  private final String release;

  private final Consumer<Consumer<Boolean>> portOpener;

  /** Null until the member first sends or listens. */
  private PeerEventLoops loops;

  private boolean closed;

  /** Copy-on-write; written by the node agent only. */
  private volatile Map<Long, RemoteMember> remotes = Map.of();

  /**
   * Callers that this member's log does not contain yet, or only with other addresses. Without them
   * a lagging member could not even answer. At most {@link #MAX_LEARNED}.
   */
  private final ConcurrentSkipListMap<Long, RemoteMember> learned = new ConcurrentSkipListMap<>();

  private volatile PeerHost host;

  private volatile JoinSecret secret = JoinSecret.NONE;

  /** Whether callers need the secret even if the cluster does not require it yet. */
  private volatile boolean secretOnly;

  /** Null without {@code --balsa-join}. */
  private volatile Joiner joiner;

  /** This member's URLs, if they may be newer than those in the member list. */
  private volatile List<String> currentUrls = List.of();

  /** The URLs under which this member was added, until its own log has them. */
  private volatile List<String> addedUrls = List.of();

  /** Distinguishes this process from another one with a copy of its data. */
  private final String process;

  private final InboundStreams inboundStreams = new InboundStreams();
  private final OutdatedPeers outdated = new OutdatedPeers(inboundStreams);

  /** Where this member's peer port also listens, for connections from inside this JVM. */
  private final LocalAddress inProcessAddress;

  /** Store snapshots in transfer, in both directions. */
  private final Set<OutgoingSnapshot> outgoingSnapshots = ConcurrentHashMap.newKeySet();

  private final Set<IncomingSnapshot> incomingSnapshots = ConcurrentHashMap.newKeySet();

  /**
   * @param timing timeouts between members
   * @param portOpener opens the peer port unless it is open, and reports whether that succeeded;
   *     called when other members have to reach this one; must not block
   */
  public PeerTransport(
      NetworkMetrics metrics,
      Environment environment,
      PeerTiming timing,
      Consumer<Consumer<Boolean>> portOpener) {
    this(metrics, environment, timing, portOpener, PeerTls.NONE, "");
  }

  /**
   * Creates a transport with TLS.
   *
   * @param tls the TLS configuration
   * @param release the release that this member reports, such as {@code 3.7.0}
   */
  public PeerTransport(
      NetworkMetrics metrics,
      Environment environment,
      PeerTiming timing,
      Consumer<Consumer<Boolean>> portOpener,
      PeerTls tls,
      String release) {
    this.metrics = metrics;
    this.environment = environment;
    this.timing = timing;
    this.portOpener = portOpener;
    this.tls = tls;
    this.release = release;
    this.process = Long.toHexString(environment.secrets("peer-process").nextLong());
    this.inProcessAddress = new LocalAddress("peers-" + process);
  }

  @Override
  public PeerLink join(PeerHost self) {
    return join(self, List.of());
  }

  /**
   * Calls the voters of the cluster that this member joins, before its log names them. A leader
   * that cannot dial this member needs reverse connections to send that log.
   */
  public PeerLink join(PeerHost self, List<MemberInfo> joined) {
    host = self;
    for (MemberInfo member : joined) {
      if (member.id() == self.memberId()) {
        addedUrls = member.peerUrls();
      } else if (!member.learner()) {
        learn(member.id(), member.peerUrls());
      }
    }
    return this;
  }

  /**
   * Proves this secret in all calls to other members.
   *
   * @param required whether their calls must prove it from now on
   */
  public void prove(JoinSecret joinSecret, boolean required) {
    secret = joinSecret;
    secretOnly = required;
    tls.secret().ifPresent(encryption -> encryption.requireWhen(this::requiresTls));
  }

  private boolean requiresTls() {
    return secretOnly || (joiner != null && joiner.requiresTls());
  }

  /** Why a caller has not proved the secret although it must; null if all is well. */
  String proofError(PeerHandshake caller) {
    boolean required = secretOnly || (joiner != null && joiner.requiresProof());
    // During a change of the secret, the caller may prove one that this member does not have yet.
    boolean provenByTls =
        tls.server() == null && tls.secret().filter(PeerEncryption::coversAll).isPresent();
    return provenByTls || (joiner == null && !required)
        ? null
        : caller.proofError(secret, required);
  }

  /** Whether callers learn nothing before they have proved the secret. */
  boolean isClosed() {
    return secretOnly;
  }

  /** The headers of a call for the member list, whose caller may know no IDs yet. */
  ClientInterceptor anonymousProof() {
    return MetadataUtils.newAttachHeadersInterceptor(
        PeerHandshake.ANONYMOUS.signed(secret, List.of()).toMetadata());
  }

  /** Passes join calls to a joiner, and tells other members where this one is now. */
  public void serve(Joiner handler, List<String> peerUrls) {
    currentUrls = List.copyOf(peerUrls);
    joiner = handler;
  }

  Joiner joiner() {
    return joiner;
  }

  /** This member's node; null before it has started. */
  PeerHost host() {
    return host;
  }

  /** The release that this member reports. */
  String release() {
    return release;
  }

  /** Whether one of the event loops has ended. */
  public synchronized boolean hasDeadThread() {
    return loops != null && loops.hasDeadThread();
  }

  /** The event loops, created on first use; a member without peers never needs them. */
  public synchronized PeerEventLoops loops() {
    if (closed) {
      throw new IllegalStateException("the peer transport is closed");
    }
    if (loops == null) {
      loops = new PeerEventLoops(tls);
    }
    return loops;
  }

  PeerTls tls() {
    return tls;
  }

  OutdatedPeers outdated() {
    return outdated;
  }

  /** The handshake with which this member opens a stream. */
  PeerHandshake handshake(long to) {
    return callHandshake(to).by(process);
  }

  /** The handshake for all other calls. */
  PeerHandshake callHandshake(long to) {
    PeerHandshake listed = PeerHandshake.from(host, to);
    boolean unlisted = currentUrls.isEmpty() && listed.urls().isEmpty();
    return listed.signed(secret, unlisted ? addedUrls : currentUrls);
  }

  /** Silence after which another member may be dead: about an election timeout. */
  long timeoutNanos() {
    return TimeUnit.MILLISECONDS.toNanos(timing.electionMillis());
  }

  InboundStreams inboundStreams() {
    return inboundStreams;
  }

  LocalAddress inProcessAddress() {
    return inProcessAddress;
  }

  /** Accepts a connection that the given member has opened so that this one can call it. */
  void offered(long memberId, ByteRelay connection) {
    RemoteMember remote = remote(memberId);
    if (remote == null) {
      connection.end();
    } else {
      remote.offered(connection);
    }
  }

  Environment environment() {
    return environment;
  }

  NetworkMetrics metrics() {
    return metrics;
  }

  @Override
  public void makeReachable(Consumer<Boolean> onDone) {
    portOpener.accept(onDone);
  }

  @Override
  public AgentHandle start(Agent consensus) {
    return loops().start(consensus, environment.clock());
  }

  @Override
  public void send(List<Message> messages) {
    for (Message message : messages) {
      RemoteMember remote = remote(message.to());
      // A member may be removed, not known yet or too old; Raft tolerates the loss.
      if (remote != null && !outdated.contains(message.to())) {
        remote.send(message);
      }
    }
  }

  /** The remote member with that id; null if it is unknown. */
  private RemoteMember remote(long memberId) {
    RemoteMember known = remotes.get(memberId);
    RemoteMember caller = learned.get(memberId);
    return caller != null && (known == null || caller.isConnected()) ? caller : known;
  }

  /** Remembers the addresses of a calling member. Called on any thread. */
  void learn(PeerHandshake caller) {
    RemoteMember known = remotes.get(caller.from());
    // Messages go to the process that was accepted last, in case another one has the same ID.
    boolean listed = known != null && known.urls().equals(caller.urls());
    if (listed) {
      redirect(caller.from(), List.of());
    } else {
      learn(caller.from(), caller.urls());
    }
  }

  @Override
  public void redirect(long memberId, List<String> urls) {
    RemoteMember outdated = urls.isEmpty() ? learned.remove(memberId) : null;
    if (outdated != null) {
      outdated.close();
    }
    learn(memberId, urls);
  }

  private void learn(long memberId, List<String> urls) {
    RemoteMember known = remotes.get(memberId);
    RemoteMember before = learned.get(memberId);
    boolean changed =
        !urls.isEmpty()
            && (known == null || !known.urls().equals(urls))
            && (before == null || !before.urls().equals(urls));
    if (!changed || learned.size() >= MAX_LEARNED) {
      return;
    }
    synchronized (this) {
      if (closed) {
        return;
      }
      RemoteMember old = learned.put(memberId, remote(memberId, urls));
      if (old != null) {
        old.close();
      }
    }
  }

  /** Forgets callers that the log now contains or that are no longer members. */
  private void forgetLearned(Map<Long, RemoteMember> known) {
    for (RemoteMember caller : learned.values()) {
      RemoteMember now = known.get(caller.id());
      boolean same = now != null && now.urls().equals(caller.urls());
      if ((same || host.cluster().removed().contains(caller.id()))
          && learned.remove(caller.id(), caller)) {
        caller.close();
        forgetIfGone(caller.id());
      }
    }
  }

  /** Drops what belongs to a member that has left; again when a snapshot ends after that. */
  private void forgetIfGone(long memberId) {
    if (remote(memberId) == null) {
      metrics.forgetPeer(Long.toHexString(host.memberId()), Long.toHexString(memberId));
      outdated.forget(memberId);
      host.health().forget(memberId);
    }
  }

  @Override
  public void sendSnapshot(Message message, StoreLocation.Outgoing snapshot) {
    RemoteMember remote = remotes.containsKey(message.to()) ? remote(message.to()) : null;
    OutgoingSnapshot sending = null;
    synchronized (this) {
      if (remote != null && !closed) {
        Consumer<OutgoingSnapshot> onDone = outgoingSnapshots::remove;
        onDone = onDone.andThen(ended -> forgetIfGone(message.to()));
        sending = remote.prepare(message, snapshot, environment, onDone);
        outgoingSnapshots.add(sending);
      }
    }
    if (sending == null) { // the receiver was removed, or this member is stopping
      snapshot.close();
      host.snapshotEnded(message.to(), false);
    } else {
      remote.start(sending);
    }
  }

  /** Starts to receive a store snapshot from another member. */
  IncomingSnapshot receive(ServerCall<PeerMethods.SnapshotPart, Pong> call, PeerHandshake caller) {
    IncomingSnapshot[] self = new IncomingSnapshot[1];
    Runnable onDone =
        () -> {
          incomingSnapshots.remove(self[0]);
          forgetIfGone(caller.from());
        };
    var receiving = new IncomingSnapshot(call, caller, host, metrics, environment, onDone);
    self[0] = receiving;
    incomingSnapshots.add(receiving);
    receiving.start();
    return receiving;
  }

  @Override
  public void setMembers(Members members) {
    TreeMap<Long, RemoteMember> next = new TreeMap<>();
    Map<Long, RemoteMember> before = remotes;
    for (MemberInfo member : host.cluster().members()) {
      if (member.id() == host.memberId() || member.peerUrls().isEmpty()) {
        continue;
      }
      RemoteMember known = before.get(member.id());
      next.put(
          member.id(),
          known != null && known.urls().equals(member.peerUrls()) ? known : adopt(member));
    }
    remotes = next;
    next.keySet().forEach(id -> countKnown(id, true));
    if (before.isEmpty() && !next.isEmpty()) {
      portOpener.accept(reachable -> {});
    }
    for (RemoteMember old : before.values()) {
      if (!next.containsValue(old)) {
        old.close();
      }
    }
    forgetLearned(next);
    before.keySet().forEach(this::forgetIfGone);
  }

  private void countKnown(long memberId, boolean known) {
    metrics
        .knownPeers
        .labels(Long.toHexString(host.memberId()), Long.toHexString(memberId))
        .set(known ? 1 : 0);
  }

  private RemoteMember remote(long id, List<String> urls) {
    return new RemoteMember(id, urls, host, this, timing);
  }

  /** The member as a caller that is connected already, or a new connection. */
  private RemoteMember adopt(MemberInfo member) {
    RemoteMember caller = learned.get(member.id());
    if (caller != null
        && caller.urls().equals(member.peerUrls())
        && learned.remove(caller.id(), caller)) {
      return caller;
    }
    RemoteMember remote = remote(member.id(), member.peerUrls());
    remote.tick();
    return remote;
  }

  @Override
  public void tick() {
    tls.secret().ifPresent(PeerEncryption::tick);
    remotes.values().forEach(RemoteMember::tick);
    if (!learned.isEmpty()) {
      learned.values().forEach(RemoteMember::tick);
    }
    long nowNanos = environment.clock().nanoTime();
    outgoingSnapshots.forEach(each -> each.tick(nowNanos));
    incomingSnapshots.forEach(each -> each.tick(nowNanos));
  }

  @Override
  public boolean isSettled() {
    for (RemoteMember remote : remotes.values()) {
      if (!remote.isConnected()) {
        return false;
      }
    }
    return learned.isEmpty();
  }

  @Override
  public boolean isConnected(long memberId) {
    RemoteMember remote = remote(memberId);
    return remote != null && remote.isConnected() && !outdated.contains(memberId);
  }

  @Override
  public boolean isDialled(long memberId) {
    RemoteMember remote = remote(memberId);
    return remote != null && remote.isDialled();
  }

  @Override
  public boolean canReceiveFrom(long memberId) {
    return inboundStreams.hasOpenStream(memberId);
  }

  @Override
  public String refusal(long memberId) {
    RemoteMember remote = remote(memberId);
    return remote == null ? "" : remote.refusal();
  }

  @Override
  public long connectedTicks(long memberId) {
    RemoteMember remote = remote(memberId);
    return remote == null || outdated.contains(memberId) ? 0 : remote.connectedTicks();
  }

  @Override
  public PeerQueryService queriesTo(long memberId) {
    RemoteMember remote = remote(memberId);
    return remote == null ? PeerQueryService.UNREACHABLE : remote.queries();
  }

  @Override
  public void close() {
    CloseSteps.runAll(
        () -> CloseSteps.forEach(remotes.values(), RemoteMember::close),
        () -> remotes.keySet().forEach(id -> countKnown(id, false)),
        this::closeTheRest);
  }

  private synchronized void closeTheRest() {
    closed = true;
    CloseSteps.runAll(
        () -> CloseSteps.forEach(learned.values(), RemoteMember::close),
        () -> outgoingSnapshots.forEach(each -> each.cancel("this member is stopping")),
        () -> incomingSnapshots.forEach(each -> each.abort("this member is stopping")),
        CloseSteps.ifStarted(loops, PeerEventLoops::close));
  }
}
