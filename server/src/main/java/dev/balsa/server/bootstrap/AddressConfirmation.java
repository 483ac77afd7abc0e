package dev.balsa.server.bootstrap;

import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Holds a start back while the member's address is only a guess, as before DNS or the network is
 * up. The guess serves health checks meanwhile, but no other member learns it.
 */
final class AddressConfirmation {

  private static final Log LOG = Log.of(AddressConfirmation.class);
  private static final long RETRY_MILLIS = 500;

  private final BalsaConfig given;
  private final HostNetwork network;
  private final JoinDefaults.Result first;
  private volatile JoinDefaults.Result latest;

  AddressConfirmation(BalsaConfig given, HostNetwork network) throws IOException {
    this.given = given;
    this.network = network;
    this.first = JoinDefaults.derive(given, network);
    this.latest = first;
  }

  /** The settings of this start. */
  BalsaConfig config() {
    return first.config();
  }

  /** What the start waits for. */
  String reason() {
    String doubt = latest.doubt();
    return doubt.isEmpty()
        ? "the member is starting"
        : "cannot tell this member's address yet: %s; to name it, set --initial-advertise-peer-urls"
            .formatted(doubt);
  }

  /**
   * Returns once the address is certain.
   *
   * @throws RestartRequiredException if the guess was wrong
   * @throws StartException if the start is cancelled
   */
  void await(CompletableFuture<?> cancelled) throws IOException {
    String logged = "";
    while (!latest.doubt().isEmpty()) {
      if (!logged.equals(latest.doubt())) {
        logged = latest.doubt();
        LOG.warn(reason());
      }
      pause(cancelled);
      latest = JoinDefaults.derive(given, network);
    }
    BalsaConfig now = latest.config();
    if (!now.initialAdvertisePeerUrls().equals(config().initialAdvertisePeerUrls())
        || !now.listenPeerUrls().equals(config().listenPeerUrls())) {
      throw new RestartRequiredException("this member has found its address");
    }
  }

  private void pause(CompletableFuture<?> cancelled) throws StartException {
    try {
      cancelled.get(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException paused) {
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while starting: " + reason(), e);
    } catch (ExecutionException e) {
      throw new StartException("cannot start: " + e.getCause(), e.getCause());
    }
    throw new StartException("the start was cancelled: " + reason());
  }

  /** Stores the address for the next start. */
  void remember() {
    first.address().ifPresent(address -> address.write(config()));
  }
}
