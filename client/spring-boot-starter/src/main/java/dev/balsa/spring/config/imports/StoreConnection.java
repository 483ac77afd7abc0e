package dev.balsa.spring.config.imports;

import static dev.balsa.spring.config.imports.StorePropertySource.SCHEME;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.spring.BalsaConnectionDetails;
import dev.balsa.spring.BalsaProperties;
import dev.balsa.spring.ClientFactory;
import dev.balsa.spring.embedded.MemberHolder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/**
 * The way to the keys of an import in one store.
 *
 * @param location the import as written in the application's configuration
 * @param toMember whether the store is that of the application's own member
 */
record StoreConnection(
    ConfigDataLocation location,
    Supplier<BalsaClient> clients,
    BalsaProperties cluster,
    boolean inThisJvm,
    boolean toMember) {

  private static final int DEFAULT_PORT = 2379;

  /** Starts the application's member, if it has one. */
  static StoreConnection of(ConfigDataLocation location, Binder settings) {
    BalsaProperties cluster = settings.bindOrCreate("balsa", BalsaProperties.class);
    var test = settings.bind(BalsaConnectionDetails.EARLY_PROPERTY, BalsaConnectionDetails.class);
    Optional<BalsaConnectionDetails> local =
        test.map(Optional::of)
            .orElseGet(() -> MemberHolder.forImport(settings, !location.isOptional()));
    BalsaConnectionDetails details = local.orElse(() -> ClientFactory.at(cluster));
    SslBundles bundles = EarlyBundle.of(settings, cluster.ssl().bundle());
    return new StoreConnection(
        location,
        () -> ClientFactory.settings(details.client(), cluster, bundles).build(),
        cluster,
        local.isPresent(),
        local.isPresent() && !test.isBound());
  }

  static String nameOf(ConfigDataLocation location) {
    return SCHEME + location.getNonPrefixedValue(SCHEME).strip();
  }

  /** Returns false if no endpoint accepts a connection. A request would wait for one instead. */
  boolean mayListen() {
    int millis = Math.toIntExact(cluster.connectTimeout().toMillis());
    List<Callable<Boolean>> probes = new ArrayList<>();
    cluster.endpoints().forEach(each -> probes.add(() -> probe(each, millis)));
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      return inThisJvm || probes.isEmpty() || threads.invokeAny(probes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException e) { // only the client can judge an endpoint that is no plain URL
      return !(e.getCause() instanceof IOException);
    } finally {
      threads.shutdown();
    }
  }

  /** Returns true, or throws. */
  private static boolean probe(String endpoint, int millis) throws IOException {
    if (endpoint.matches("unixs?:.*")) {
      return Files.size(Path.of(endpoint.replaceFirst("unixs?:(//)?", ""))) >= 0;
    }
    URI server = URI.create("https://" + endpoint.replaceFirst("(?i)^https?://", ""));
    if (!ProxySelector.getDefault().select(server).contains(Proxy.NO_PROXY)) {
      return true;
    }
    int port = server.getPort() < 0 ? DEFAULT_PORT : server.getPort();
    IOException unreachable = new IOException(endpoint);
    for (InetAddress address : InetAddress.getAllByName(server.getHost())) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address, port), millis);
        return true;
      } catch (IOException e) {
        unreachable.addSuppressed(e);
      }
    }
    throw unreachable;
  }

  /** Returns the keys as a property source that follows later changes. */
  StorePropertySource read(Supplier<Profiles> profiles, Consumer<Throwable> onFailure) {
    StorePropertySource store = new StorePropertySource(nameOf(location), clients, profiles);
    try {
      store.load(cluster.requestTimeout());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw gaveUp(store, e);
    } catch (BalsaException | ExecutionException | TimeoutException e) {
      Throwable failure = e instanceof ExecutionException ? e.getCause() : e;
      onFailure.accept(failure);
      if (!location.isOptional()) {
        throw gaveUp(store, failure);
      }
      store.rewatch(failure); // it starts without properties, and gets them later
    }
    return store;
  }

  /** Fails the start, unless {@code spring.config.on-not-found} tells Spring Boot to ignore it. */
  private ConfigDataLocationNotFoundException gaveUp(StorePropertySource store, Throwable cause) {
    store.close();
    return new ConfigDataLocationNotFoundException(
        location, "cannot read " + store.getName() + ": " + cause.getMessage(), cause);
  }
}
