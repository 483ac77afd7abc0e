package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.engine.settings.ClientSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Lends a {@link FakeCluster} with one member to the tests of the engine's packages. */
public final class FakeSettings {

  private final FakeCluster cluster = new FakeCluster(1);

  /** Returns the settings of a client with a user. */
  public ClientSettings settings() {
    Duration timeout = Duration.ofSeconds(10);
    return new ClientSettings(
        List.of(cluster.urls()),
        Tls.system().forEngine(),
        Optional.empty(),
        Optional.of("ada"),
        "secret",
        ByteString.EMPTY,
        timeout,
        timeout,
        timeout,
        new Backoff(timeout, timeout),
        Duration.ZERO,
        true,
        Optional.of(Runnable::run),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        "",
        false,
        cluster.time);
  }

  /** Lets the connections open. */
  public void connect() {
    cluster.time.pass(10);
  }
}
