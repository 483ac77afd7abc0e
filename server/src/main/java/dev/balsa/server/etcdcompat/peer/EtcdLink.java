package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.cluster.peer.PeerEventLoops;
import dev.balsa.server.cluster.peer.PeerTiming;
import dev.balsa.server.cluster.peer.PeerTls;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.PeerQueryService;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends messages to the other members of a cluster that also has etcd members. All members of such
 * a cluster use etcd's protocol, even between two Balsa members.
 */
public final class EtcdLink implements PeerLink {

  private static final int NANOS_PER_MILLI = 1_000_000;

  private final Environment environment;
  private final PeerTiming timing;
  private final PeerTls tls;
  private final List<String> ownUrls;

  /** The event loops of the connections, and the clients that use them. */
  private record Engine(PeerEventLoops loops, PeerDialer dialer, PeerHttpClient calls) {}

  /** Null until the first call to another member. */
  private volatile Engine engine;

  /** Null if this link has threads of its own. */
  private final Supplier<PeerEventLoops> sharedLoops;

  private volatile boolean closed;
  private volatile boolean upgradeRequired;

  private volatile PeerHost host;
  private volatile PeerIdentityHeaders self;

  /**
   * Copy-on-write, on the connections' thread. Also contains callers that this member's log does
   * not contain yet; without them a lagging member could not even answer.
   */
  private volatile Map<Long, EtcdPeer> peers = Map.of();

  private PeerHashCheck hashCheck;

  /**
   * @param timing timeouts between members
   * @param ownUrls this member's peer URLs
   */
  public EtcdLink(Environment environment, PeerTiming timing, PeerTls tls, List<String> ownUrls) {
    this(environment, timing, tls, ownUrls, null);
  }

  /**
   * Creates a link that uses the threads of another one.
   *
   * @param sharedLoops the threads, which must outlive this link
   */
  public EtcdLink(
      Environment environment,
      PeerTiming timing,
      PeerTls tls,
      List<String> ownUrls,
      Supplier<PeerEventLoops> sharedLoops) {
    this.sharedLoops = sharedLoops;
    this.environment = environment;
    this.timing = timing;
    this.tls = tls;
    this.ownUrls = List.copyOf(ownUrls);
  }

  private Engine engine() {
    Engine running = engine;
    return running == null ? begin() : running;
  }

  private synchronized Engine begin() {
    if (closed) {
      throw new IllegalStateException("this member's connections are closed");
    }
    if (engine == null) {
      PeerEventLoops loops = sharedLoops == null ? new PeerEventLoops(tls) : sharedLoops.get();
      PeerDialer dialer = new PeerDialer(loops, environment, timing.connectMillis());
      engine = new Engine(loops, dialer, new PeerHttpClient(dialer));
    }
    return engine;
  }

  /** The threads of all connections. */
  PeerEventLoops loops() {
    return engine().loops();
  }

  EventLoopGroup loop() {
    return loops().messages();
  }

  /** Runs a task on the connections' thread after a delay. */
  @SuppressWarnings("FutureReturnValueIgnored") // a task is only rejected when the link is closing
  void later(Runnable task, long millis) {
    loop().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  PeerDialer dialer() {
    return engine().dialer();
  }

  PeerHttpClient calls() {
    return engine().calls();
  }

  PeerTls tls() {
    return tls;
  }

  Environment environment() {
    return environment;
  }

  /** This member's node; null before it has started. */
  PeerHost host() {
    return host;
  }

  /** The headers that identify this member. */
  PeerIdentityHeaders self() {
    return self;
  }

  /**
   * Connects this member, which is about to start.
   *
   * @param others the members of the cluster that it joins, which its log does not contain yet
   */
  public PeerLink join(PeerHost member, List<MemberInfo> others) {
    host = member;
    self =
        new PeerIdentityHeaders(member.memberId(), member.clusterId(), member.version(), ownUrls);
    hashCheck = new PeerHashCheck(this, environment.clock().nanoTime());
    for (MemberInfo other : others) {
      if (other.id() != member.memberId() && !other.peerUrls().isEmpty()) {
        loop().execute(() -> addPeer(other.id(), urls(other.peerUrls())));
      }
    }
    return this;
  }

  private static List<URI> urls(List<String> texts) {
    return texts.stream().map(URI::create).toList();
  }

  /** Adds a member, or replaces it if its URLs have changed. Connections' thread. */
  private void addPeer(long id, List<URI> urls) {
    EtcdPeer known = peers.get(id);
    if (closed || (known != null && known.urls().equals(urls))) {
      return;
    }
    EtcdPeer peer = new EtcdPeer(id, urls, this);
    Map<Long, EtcdPeer> next = new TreeMap<>(peers);
    next.put(id, peer);
    peers = next;
    if (known != null) {
      known.close();
    }
    peer.open();
  }

  /**
   * Returns the member that has called. Connections' thread.
   *
   * @return null if the caller is unknown and does not name its URLs
   */
  EtcdPeer caller(PeerIdentityHeaders caller) {
    if (!peers.containsKey(caller.memberId()) && !caller.urls().isEmpty()) {
      addPeer(caller.memberId(), urls(caller.urls()));
    }
    return peers.get(caller.memberId());
  }

  /** Notes that another member of this cluster has switched to Balsa's protocol. */
  void upgradeRequired() {
    upgradeRequired = true;
  }

  boolean isUpgradeRequired() {
    return upgradeRequired;
  }

  @Override
  public AgentHandle start(Agent consensus) {
    return loops().start(consensus, environment.clock());
  }

  @Override
  public void send(List<Message> messages) {
    for (Message message : messages) {
      if (!RaftMessageCodec.knows(message.type())) {
        continue; // a message type that only Balsa members know
      }
      EtcdPeer peer = peers.get(message.to());
      if (peer != null) { // else removed or not known yet; Raft tolerates the loss
        loop().execute(() -> peer.send(message));
      }
    }
  }

  @Override
  public void sendSnapshot(Message message, StoreLocation.Outgoing snapshot) {
    loop()
        .execute(
            () -> {
              EtcdPeer peer = peers.get(message.to());
              if (peer == null) {
                snapshot.close();
                host.snapshotEnded(message.to(), false);
              } else {
                EtcdSnapshotSender.begin(this, peer, message, snapshot);
              }
            });
  }

  @Override
  public void setMembers(Members members) {
    ClusterSnapshot facts = host.cluster();
    loop().execute(() -> follow(facts));
  }

  private void follow(ClusterSnapshot facts) {
    for (MemberInfo member : facts.members()) {
      if (member.id() != host.memberId() && !member.peerUrls().isEmpty()) {
        addPeer(member.id(), urls(member.peerUrls()));
      }
    }
    Map<Long, EtcdPeer> next = new TreeMap<>(peers);
    next.keySet().removeAll(facts.removed());
    Map<Long, EtcdPeer> before = peers;
    peers = next;
    before.values().stream().filter(peer -> !next.containsKey(peer.id())).forEach(EtcdPeer::close);
  }

  @Override
  public void tick() {
    peers.values().forEach(EtcdPeer::tick);
    hashCheck.tick(environment.clock().nanoTime());
  }

  /** The other members. Any thread. */
  List<EtcdPeer> peers() {
    return List.copyOf(peers.values());
  }

  @Override
  public boolean isConnected(long memberId) {
    EtcdPeer peer = peers.get(memberId);
    return peer != null && peer.isConnected();
  }

  @Override
  public boolean reachesEtcd() {
    return peers.values().stream().anyMatch(EtcdPeer::mayBeEtcd);
  }

  @Override
  public long connectedTicks(long memberId) {
    EtcdPeer peer = peers.get(memberId);
    return peer == null ? 0 : peer.connectedTicks();
  }

  @Override
  public void promote(long leaderId, long learnerId, String token, CommandReply reply) {
    queriesTo(leaderId).promote(learnerId, token, reply);
  }

  @Override
  public PeerQueryService queriesTo(long memberId) {
    EtcdPeer peer = peers.get(memberId);
    return peer == null
        ? PeerQueryService.UNREACHABLE
        : new PeerRequests(this, peer, timing.callTimeoutNanos() / NANOS_PER_MILLI);
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    Engine running = engine;
    if (running != null) {
      running.loops().messages().execute(this::closePeers);
      if (sharedLoops == null) {
        running.loops().close();
      }
    }
  }

  private void closePeers() {
    peers.values().forEach(EtcdPeer::close);
    peers = Map.of();
  }
}
