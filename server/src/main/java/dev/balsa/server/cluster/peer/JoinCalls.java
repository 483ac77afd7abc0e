package dev.balsa.server.cluster.peer;

import dev.balsa.client.dns.FreshDns;
import dev.balsa.client.dns.HostPort;
import dev.balsa.client.tls.SecretTrust;
import dev.balsa.server.cluster.join.JoinNetwork;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.dns.ReverseNames;
import dev.balsa.server.platform.tls.HandshakeErrors;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.EOFException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The {@link JoinNetwork} of the machine: its DNS, and gRPC calls to peer ports. Thread-safe. */
public final class JoinCalls implements JoinNetwork, AutoCloseable {

  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The address that Debian gives a host's own name. */
  private static final String DEBIAN_HOST = "127.0.1.1";

  private final PeerTransport transport;
  private final List<HostPort> joinList;
  private final URI own;
  private final FreshDns dns = new FreshDns();

  /** A slow DNS server may occupy one background thread, not all. */
  private final AtomicBoolean resolving = new AtomicBoolean();

  private final Queue<Consumer<Resolution>> waiting = new ConcurrentLinkedQueue<>();

  /**
   * For each resolved URL, the names for which its certificate may be valid, the likeliest first.
   * Certificates seldom name the addresses of containers.
   */
  private final Map<String, List<String>> serverNames = new ConcurrentSkipListMap<>();

  // Guarded by this.
  private final Set<ManagedChannel> channels = new LinkedHashSet<>();
  private boolean closed;

  /**
   * @param own this member's peer URL, whose scheme all members use
   */
  public JoinCalls(PeerTransport transport, List<HostPort> joinList, URI own) {
    this.transport = transport;
    this.joinList = List.copyOf(joinList);
    this.own = own;
  }

  @Override
  public boolean mayGrow() {
    String first = joinList.getFirst().host();
    return joinList.size() == 1 && !UrlList.isAddress(first) && !UrlList.isLoopback(first);
  }

  @Override
  public void resolve(Consumer<Resolution> whenDone) {
    waiting.clear(); // those surveys have timed out
    waiting.add(whenDone);
    if (resolving.compareAndSet(false, true) && !transport.environment().execute(this::lookUp)) {
      resolving.set(false);
    }
  }

  private void lookUp() {
    List<String> urls = new ArrayList<>();
    List<String> unresolved = new ArrayList<>();
    try {
      for (HostPort entry : joinList) {
        try {
          addresses(entry.host()).forEach(address -> urls.add(url(entry, address)));
        } catch (UnknownHostException e) {
          unresolved.add(entry.host());
        }
      }
      serverNames.keySet().retainAll(urls);
    } finally {
      resolving.set(false);
    }
    Consumer<Resolution> whenDone = waiting.poll();
    if (whenDone != null) {
      whenDone.accept(new Resolution(urls, unresolved));
    }
  }

  /** A member that has addresses of both families may listen on only one of them. */
  private List<InetAddress> addresses(String host) throws UnknownHostException {
    List<InetAddress> all = List.of(dns.addresses(host));
    boolean ipv6 = UrlList.hostOf(own).contains(":");
    List<InetAddress> sameFamily =
        all.stream().filter(each -> each instanceof Inet6Address == ipv6).toList();
    return sameFamily.isEmpty() ? all : sameFamily;
  }

  /** The peer URL to call for an address of an entry. */
  String url(HostPort entry, InetAddress address) {
    String ip = NetUtil.toAddressString(address);
    if (isOwnLoopback(entry.port(), address)) {
      return own.toString();
    }
    String url = own.getScheme() + "://" + NetUtil.toSocketAddressString(ip, entry.port());
    if (UrlList.isSecure(own) && !serverNames.containsKey(url)) {
      Set<String> names = new LinkedHashSet<>();
      names.add(entry.host());
      names.add(HostPort.of(own).host()); // members often share one certificate
      names.add(HostPort.of(URI.create(url)).host());
      serverNames.put(url, List.copyOf(names));
    }
    return url;
  }

  /**
   * Whether an entry stands for this member although it does not listen there: {@code /etc/hosts}
   * often gives a host's own name a loopback address. Members that run on loopback themselves may
   * share a port, each with its own address.
   */
  private boolean isOwnLoopback(int port, InetAddress address) {
    if (port != HostPort.of(own).port()
        || !(address.isLoopbackAddress() || address.isAnyLocalAddress())) {
      return false;
    }
    try {
      List<InetAddress> mine = List.of(dns.addresses(UrlList.hostOf(own)));
      return mine.contains(address)
          || mine.stream().noneMatch(InetAddress::isLoopbackAddress)
          || (address.getHostAddress().equals(DEBIAN_HOST)
              && mine.contains(InetAddress.getLoopbackAddress()));
    } catch (UnknownHostException notInDns) {
      return true;
    }
  }

  @Override
  public void call(
      String url,
      byte[] request,
      long timeoutMillis,
      Consumer<byte[]> onReply,
      Consumer<String> onFailure) {
    URI target;
    try {
      target = UrlList.parseOne(url);
    } catch (IllegalArgumentException e) {
      onFailure.accept(e.getMessage());
      return;
    }
    new Call(target, request, timeoutMillis, onReply, onFailure).start();
  }

  /** Returns null after {@link #close}. */
  private synchronized ManagedChannel open(URI url, String serverName, int connectMillis) {
    if (closed) {
      return null;
    }
    channels.removeIf(ManagedChannel::isTerminated);
    PeerEventLoops loops = transport.loops();
    ManagedChannel channel = loops.open(url, loops.copies(), connectMillis, serverName);
    channels.add(channel);
    return channel;
  }

  /** Ends the calls in progress, and waits because they need the event loops to end cleanly. */
  @Override
  public void close() {
    List<ManagedChannel> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(channels);
    }
    open.forEach(ManagedChannel::shutdownNow);
    long deadline = transport.environment().clock().nanoTime() + CLOSE_NANOS;
    try {
      for (ManagedChannel channel : open) {
        long left = deadline - transport.environment().clock().nanoTime();
        channel.awaitTermination(Math.max(0, left), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** One call, which tries each server name while the handshake fails. */
  private final class Call implements StreamObserver<byte[]> {
    private final URI url;
    private final byte[] request;
    private final CallOptions options;
    private final int connectMillis;
    private final Consumer<byte[]> onReply;
    private final Consumer<String> onFailure;
    private final List<String> names;
    private int attempt;
    private String firstError;
    private ManagedChannel channel;

    Call(
        URI url,
        byte[] request,
        long timeoutMillis,
        Consumer<byte[]> onReply,
        Consumer<String> onFailure) {
      this.url = url;
      this.request = request;
      this.options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
      this.connectMillis = Math.toIntExact(timeoutMillis / 2);
      this.onReply = onReply;
      this.onFailure = onFailure;
      this.names = new ArrayList<>(serverNames.getOrDefault(url.toString(), List.of("")));
    }

    void start() {
      channel = open(url, names.get(attempt), connectMillis);
      if (channel != null) {
        ClientCalls.asyncUnaryCall(channel.newCall(PeerMethods.JOIN, options), request, this);
      }
    }

    @Override
    public void onNext(byte[] reply) {
      if (attempt > 0) {
        names.add(0, names.remove(attempt));
        serverNames.computeIfPresent(url.toString(), (key, old) -> List.copyOf(names));
      }
      if (reply.length == 0) {
        onFailure.accept("it is overloaded or cannot read the request");
      } else {
        onReply.accept(reply);
      }
    }

    @Override
    public void onError(Throwable error) {
      channel.shutdownNow();
      firstError = firstError == null ? reason(Status.fromThrowable(error)) : firstError;
      if (!HandshakeErrors.isTlsFailure(error) || !transport.environment().execute(this::retry)) {
        onFailure.accept(firstError);
      }
    }

    /** The last names to try are those of the reverse lookup, which may block. */
    private void retry() {
      if (++attempt == names.size() && serverNames.containsKey(url.toString())) {
        for (String name : reverseNames()) {
          if (!names.contains(name)) {
            names.add(name);
          }
        }
      }
      if (attempt < names.size()) {
        start();
      } else {
        onFailure.accept(firstError);
      }
    }

    private List<String> reverseNames() {
      try {
        return ReverseNames.ofSystem().of(InetAddress.getByName(UrlList.hostOf(url)));
      } catch (UnknownHostException e) {
        throw new IllegalStateException("not an IP address: " + url, e);
      }
    }

    @Override
    public void onCompleted() {
      channel.shutdownNow();
    }
  }

  private String reason(Status status) {
    return switch (status.getCode()) {
      case UNIMPLEMENTED -> "it runs without --balsa-join";
      case DEADLINE_EXCEEDED -> "timed out";
      default -> explained(status);
    };
  }

  private String explained(Status status) {
    String reason = OutageLog.reasonOf(status);
    boolean hasSecret = transport.tls().secret().isPresent();
    if (UrlList.isSecure(own)) {
      return reason;
    } else if (hasSecret && HandshakeErrors.isRejection(status.asException())) {
      return SecretTrust.OTHER_SECRET;
    }
    String remedy =
        hasSecret
            ? "; if it has no join secret, correct --balsa-join, or set --balsa-insecure until it has"
            : "; if it has a join secret, set --balsa-join-secret-file";
    return status.getCause() instanceof EOFException ? reason + remedy : reason;
  }
}
