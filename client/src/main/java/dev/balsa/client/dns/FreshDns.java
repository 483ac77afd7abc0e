package dev.balsa.client.dns;

import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * A gRPC name resolver without a cache of its own, for servers whose address changes when they
 * restart, such as Kubernetes pods. gRPC's own resolver caches an address for 30 seconds.
 *
 * <p>So does the JVM, unless the security property {@code networkaddress.cache.ttl} says otherwise.
 * With the system property {@code balsa.dns.bypassCache=true}, lookups bypass the JVM's cache by
 * varying the letter case of the host name. An address is then at most half a second old for names
 * of six letters or more, and two seconds for four.
 *
 * <pre>{@code
 * new FreshDns().into(NettyChannelBuilder.forTarget("dns:///etcd-0.etcd:2379")).build()
 * }</pre>
 */
public final class FreshDns extends NameResolverProvider {

  private static final String SCHEME = "dns";
  private static final int DEFAULT_PORT = 80;
  private static final int PRIORITY = 5;

  /** Resolves a host name. */
  @FunctionalInterface
  interface Lookup {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  private final Lookup lookup;

  /** Targets ({@code host:port}) whose last lookup failed. */
  private final Set<String> lost;

  private final int firstAddress;
  private final boolean warns;

  /** Creates a resolver that uses the operating system's. */
  public FreshDns() {
    this(InetAddress::getAllByName, System::nanoTime, Boolean.getBoolean("balsa.dns.bypassCache"));
  }

  FreshDns(Lookup system, LongSupplier nanoTime, boolean bypassCache) {
    this(
        bypassCache ? new DnsCacheBypass(system, nanoTime)::addresses : system,
        ConcurrentHashMap.newKeySet(),
        0,
        true);
  }

  private FreshDns(Lookup lookup, Set<String> lost, int firstAddress, boolean warns) {
    this.warns = warns;
    this.lookup = lookup;
    this.lost = lost;
    this.firstAddress = firstAddress;
  }

  /**
   * Returns a resolver that rotates a name's addresses by this many places. A channel takes the
   * first address that accepts it, even if the server there is of no use.
   */
  public FreshDns startingAt(int address) {
    return new FreshDns(lookup, lost, address, warns);
  }

  /**
   * Returns a resolver whose channels do not log a failed lookup. They try to connect to the
   * unresolved address instead, and the caller reports that failure.
   */
  public FreshDns withoutWarnings() {
    return new FreshDns(lookup, lost, firstAddress, false);
  }

  /**
   * Makes a channel use this resolver, unless the application has registered its own for {@code
   * dns}.
   */
  @SuppressWarnings("deprecation") // the alternative is a registry for the whole JVM
  public <B extends ManagedChannelBuilder<B>> B into(B channel) {
    NameResolverProvider usual =
        NameResolverRegistry.getDefaultRegistry().getProviderForScheme(SCHEME);
    boolean ofApplication = usual != null && !usual.getClass().getName().startsWith("io.grpc.");
    return ofApplication ? channel : channel.nameResolverFactory(this);
  }

  /** Resolves a host name, for connections other than gRPC channels. Blocks. */
  public InetAddress[] addresses(String host) throws UnknownHostException {
    InetAddress[] found = lookup.addresses(host).clone();
    Collections.rotate(Arrays.asList(found), -firstAddress);
    return found;
  }

  /**
   * Uses a deprecated method, because it exists in every gRPC version that an application may have.
   */
  @SuppressWarnings("deprecation")
  public static ResolutionResult resultOf(List<EquivalentAddressGroup> addresses) {
    return ResolutionResult.newBuilder().setAddresses(addresses).build();
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return PRIORITY;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return getDefaultScheme().equals(target.getScheme()) && target.getPath() != null
        ? new Resolver(target.getPath().substring(1), args)
        : null;
  }

  private final class Resolver extends NameResolver {
    private final String authority;
    private final String host;
    private final int port;
    private final Executor background;

    /** Both are confined to the channel's synchronization context. */
    private Listener2 listener;

    private boolean resolving;

    private final Args args;

    /** Whether the last lookup of an earlier channel failed. */
    private final boolean wasLost;

    Resolver(String authority, Args args) {
      this.authority = authority;
      this.args = args;
      background = args.getOffloadExecutor();
      wasLost = lost.contains(authority);
      int colon = authority.lastIndexOf(':');
      boolean hasPort = colon > authority.lastIndexOf(']');
      host = (hasPort ? authority.substring(0, colon) : authority).replaceAll("[\\[\\]]", "");
      port = hasPort ? Integer.parseInt(authority.substring(colon + 1)) : DEFAULT_PORT;
    }

    @Override
    public String getServiceAuthority() {
      // If a URI parser finds no host in the authority, gRPC would take the port as part of the
      // host name and look for both in the server's certificate.
      return URI.create("//" + authority).getHost() == null ? host : authority;
    }

    @Override
    public void start(Listener2 listener) {
      this.listener = listener;
      refresh();
    }

    @Override
    public void refresh() {
      if (!resolving) {
        resolving = true;
        background.execute(this::resolve);
      }
    }

    private void resolve() {
      Runnable report = lookUp();
      args.getSynchronizationContext()
          .execute(
              () -> {
                resolving = false;
                report.run();
              });
    }

    /** Resolves the host and returns the action that reports the result to the channel. */
    private Runnable lookUp() {
      try {
        List<EquivalentAddressGroup> found = new ArrayList<>();
        for (InetAddress each : addresses(host)) {
          found.add(new EquivalentAddressGroup(new InetSocketAddress(each, port)));
        }
        lost.remove(authority);
        ResolutionResult result = resultOf(found);
        return () -> listener.onResult(result);
      } catch (UnknownHostException | RuntimeException e) {
        lost.add(authority);
        if (wasLost || !warns) {
          // A channel logs a resolver error with its stack trace, as the previous channel has
          // already done. An unresolved address fails without a log entry.
          InetSocketAddress nowhere = InetSocketAddress.createUnresolved(host, port);
          ResolutionResult result = resultOf(List.of(new EquivalentAddressGroup(nowhere)));
          return () -> listener.onResult(result);
        }
        Status failed =
            Status.UNAVAILABLE.withDescription("Unable to resolve host " + host).withCause(e);
        return () -> listener.onError(failed);
      }
    }

    @Override
    public void shutdown() {}
  }
}
