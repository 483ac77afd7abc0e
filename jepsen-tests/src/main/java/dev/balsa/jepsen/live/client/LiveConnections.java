package dev.balsa.jepsen.live.client;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;

/** The clients' shared connections, one per member; members are numbered from 0. Thread-safe. */
public final class LiveConnections implements AutoCloseable {
  private static final int MAX_INBOUND_BYTES = 256 << 20;

  private final ChannelCredentials credentials;
  private final IntPredicate etcds;
  private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
  private final List<String> addresses = new CopyOnWriteArrayList<>();
  private final List<ClientCredentials> allCredentials = new CopyOnWriteArrayList<>();

  /** Members that clients do not use: they have not joined yet, or are about to be removed. */
  private final Set<Integer> avoided = ConcurrentHashMap.newKeySet();

  private volatile Account account;

  /** The account that clients use when authentication is enabled. */
  public record Account(String name, String password) {}

  /** Connects to servers, each given as {@code host:port}. */
  public LiveConnections(List<String> addresses) {
    this(addresses, InsecureChannelCredentials.create());
  }

  public LiveConnections(List<String> addresses, ChannelCredentials credentials) {
    this(addresses, credentials, member -> false);
  }

  /** Connects to a cluster in which {@code etcds} tells which members currently run etcd. */
  public LiveConnections(
      List<String> addresses, ChannelCredentials credentials, IntPredicate etcds) {
    this.credentials = credentials;
    this.etcds = etcds;
    addresses.forEach(this::add);
  }

  public void add(String address) {
    addresses.add(address);
    ClientCredentials credential = new ClientCredentials();
    credential.belongTo(account);
    allCredentials.add(credential);
    channels.add(
        NettyChannelBuilder.forTarget("dns:///" + address, credentials)
            .intercept(credential)
            .proxyDetector(target -> null)
            .maxInboundMessageSize(MAX_INBOUND_BYTES)
            .build());
  }

  public void authenticateAs(Account user) {
    account = user;
    allCredentials.forEach(credential -> credential.belongTo(user));
  }

  /** Discards the token for a member that no longer knows it; the next call gets a new one. */
  void discardToken(int member) {
    allCredentials.get(member).forget();
  }

  /** Excludes a member from use by clients, or allows it again. */
  public void avoid(int member, boolean away) {
    if (away) {
      avoided.add(member);
    } else {
      avoided.remove(member);
    }
  }

  /** This member if clients may use it, else the next one that they may use. */
  int from(int member) {
    int next = member % size();
    while (avoided.contains(next)) {
      next = (next + 1) % size();
    }
    return next;
  }

  public int size() {
    return channels.size();
  }

  /** A member's name in the history. */
  public String name(int member) {
    return "m" + member;
  }

  boolean isEtcd(int member) {
    return etcds.test(member);
  }

  public String address(int member) {
    return addresses.get(member);
  }

  public ManagedChannel channel(int member) {
    return channels.get(member);
  }

  /** Reconnects a broken connection immediately instead of waiting for the backoff. */
  public void retryNow(int member) {
    channels.get(member).resetConnectBackoff();
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
