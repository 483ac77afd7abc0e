package dev.balsa.client.discovery;

import dev.balsa.client.dns.FreshDns;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.recipes.KeyRangeCache;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves a service name for a gRPC channel and reports every change of its endpoints. */
final class ServiceResolver extends NameResolver {

  /** Other programs may have registered invalid addresses. */
  private static final Pattern ADDRESS = Pattern.compile("(.+):(\\d{1,5})");

  private static final int MAX_PORT = 65_535;

  private final Discovery discovery;
  private final String service;
  private final SynchronizationContext context;
  private final AtomicLong updates = new AtomicLong();
  private Listener2 listener;

  /** The number of the update that the channel has. Used only in the context. */
  private long lastUpdate;

  private KeyRangeCache cache;

  ServiceResolver(Discovery discovery, String service, Args args) {
    this.discovery = discovery;
    this.service = service;
    context = args.getSynchronizationContext();
  }

  @Override
  public String getServiceAuthority() {
    return service.replace('/', '.');
  }

  @Override
  public void start(Listener2 channel) {
    listener = channel;
    follow();
  }

  /** Called by the channel, with pauses, after each error that was reported to it. */
  @Override
  public void refresh() {
    if (cache.ended().toCompletableFuture().isDone()) {
      follow();
    }
  }

  private void follow() {
    KeyRangeCache latest = discovery.follow(service);
    cache = latest;
    Consumer<Throwable> giveUp =
        failure -> {
          latest.close(); // the channel decides when to try again
          fail(Status.UNAVAILABLE.withCause(failure));
        };
    Recovery.whenDone(
        latest.ready(),
        (loaded, failure) -> {
          if (failure == null) {
            listen(loaded);
          } else if (!latest.ended().toCompletableFuture().isDone()) {
            giveUp.accept(failure);
          }
        },
        giveUp);
    Recovery.whenDone(
        latest.ended(),
        (closed, failure) -> {
          if (failure != null) {
            giveUp.accept(failure);
          }
        },
        giveUp);
  }

  private void listen(KeyRangeCache loaded) {
    EndpointTable endpoints = new EndpointTable(Discovery.prefix(service));
    AtomicBoolean complete = new AtomicBoolean();
    loaded.listen(
        (key, before, after) -> {
          endpoints.changed(key, before, after);
          if (complete.get()) { // else it is called for each endpoint that exists already
            publish(endpoints);
          }
        });
    complete.set(true);
    publish(endpoints);
  }

  private void publish(EndpointTable endpoints) {
    long number = updates.incrementAndGet();
    List<EquivalentAddressGroup> addresses =
        endpoints.all().stream()
            .map(ServiceEndpoint::address)
            .flatMap(ServiceResolver::socketAddressIfValid)
            .map(EquivalentAddressGroup::new)
            .toList();
    context.execute(
        () -> {
          if (number > lastUpdate) { // another thread may have been faster with a later one
            lastUpdate = number;
            publish(addresses);
          }
        });
  }

  private void publish(List<EquivalentAddressGroup> addresses) {
    if (addresses.isEmpty()) {
      fail(Status.UNAVAILABLE.withDescription("no address is registered for " + service));
    } else {
      listener.onResult(FreshDns.resultOf(addresses));
    }
  }

  private void fail(Status reason) {
    context.execute(() -> listener.onError(reason));
  }

  private static Stream<InetSocketAddress> socketAddressIfValid(String address) {
    Matcher parts = ADDRESS.matcher(address);
    int port = parts.matches() ? Integer.parseInt(parts.group(2)) : Integer.MAX_VALUE;
    return port > MAX_PORT
        ? Stream.empty()
        : Stream.of(new InetSocketAddress(parts.group(1).replaceAll("[\\[\\]]", ""), port));
  }

  @Override
  public void shutdown() {
    if (cache != null) {
      cache.close();
    }
  }
}
