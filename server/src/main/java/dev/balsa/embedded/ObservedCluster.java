package dev.balsa.embedded;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.ClientClosedException;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.WalMetadata;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The running cluster that an embedded observer belongs to.
 *
 * <pre>
 *   the observer has                   at its start
 *   no data                            it is added as a new member
 *   data of a member                   it continues
 *   data of a member that was removed  they are set aside, and it is added as a new member
 *   data of another cluster            the start fails
 * </pre>
 *
 * <p>Thread-safe.
 */
final class ObservedCluster {

  private static final Log LOG = Log.of(ObservedCluster.class);

  /** How long closing an application may wait for the cluster. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

  private final BalsaClient.Builder connection;

  /** The observer's member id; 0 before it has joined. */
  private volatile long memberId;

  /**
   * @param connection connects to the cluster; not changed any more
   */
  ObservedCluster(BalsaClient.Builder connection) {
    this.connection = connection;
  }

  /** Returns a builder for clients with the same user and settings. */
  BalsaClient.Builder clientBuilder() {
    return connection.copy();
  }

  /**
   * Makes the observer a member of the cluster, unless it is one. Blocks.
   *
   * @param config the configuration without the identity in the cluster
   * @param cancelled completes when the join has to end
   * @return the flags that identify the observer there
   * @throws IOException if the cluster does not answer or refuses the observer
   */
  Map<String, String> join(
      BalsaConfig config, MemberStorage storage, CompletableFuture<?> cancelled)
      throws IOException {
    Closeable lock = storage.lock();
    try (lock;
        BalsaClient client = connection.copy().build()) {
      var unusedClosing = cancelled.thenRun(client::close); // fails the request under way
      MemberListResponse found = list(client);
      Member former = former(found, config, storage);
      List<String> formerUrls = former == null ? List.of() : former.getPeerURLsList();
      List<URI> others = new ArrayList<>();
      for (Member each : found.getMembersList()) {
        if (!each.getIsLearner()) {
          each.getPeerURLsList().forEach(url -> others.add(URI.create(url)));
        }
      }
      ObserverAddress address = ObserverAddress.of(config, others, formerUrls);
      if (former == null) {
        memberId = new ObserverAdmission(client.cluster(), address.advertised()).add();
      } else {
        memberId = former.getID();
        if (!formerUrls.equals(address.advertised())) {
          var unused =
              client
                  .cluster()
                  .update(memberId, address.advertised().toArray(String[]::new))
                  .await();
        }
      }
      return flags(config.name(), address, others);
    } catch (ClientClosedException e) {
      throw new StartException("the start was cancelled: it has not joined the cluster yet", e);
    } catch (BalsaException e) {
      throw new StartException("cannot join the cluster: " + e.getMessage(), e);
    }
  }

  private static MemberListResponse list(BalsaClient client) {
    return client
        .raw()
        .read(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build())
        .await();
  }

  /** Returns the member whose data the observer has; null if it has none. */
  private static Member former(MemberListResponse found, BalsaConfig config, MemberStorage storage)
      throws IOException {
    WalMetadata owner = storage.owner(config);
    if (owner == null) {
      return null;
    }
    long clusterId = found.getHeader().getClusterId();
    if (owner.clusterId() != clusterId) {
      throw new StartException(
          "the data in %s belongs to another cluster (%x, not %x)"
              .formatted(config.dataDir(), owner.clusterId(), clusterId));
    }
    for (Member each : found.getMembersList()) {
      if (each.getID() == owner.nodeId()) {
        return each;
      }
    }
    LOG.info("observer was removed from the cluster; rejoining");
    storage.discard();
    return null;
  }

  private static Map<String, String> flags(String name, ObserverAddress address, List<URI> others) {
    String advertised = String.join(",", address.advertised());
    List<String> members = new ArrayList<>();
    address.advertised().forEach(url -> members.add(name + "=" + url));
    for (int i = 0; i < others.size(); i++) {
      members.add(name + "-voter-" + i + "=" + others.get(i));
    }
    return Map.of(
        "initial-cluster-state",
        "existing",
        "initial-cluster",
        String.join(",", members),
        "initial-advertise-peer-urls",
        advertised,
        "listen-peer-urls",
        String.join(",", address.listen()));
  }

  /**
   * Removes the observer from the cluster because it will not return. If the cluster does not
   * answer, it keeps the observer until its timeout for absent observers.
   */
  void leave() {
    if (memberId == 0) {
      return;
    }
    try (BalsaClient client = connection.copy().build()) {
      var unused = client.cluster().remove(memberId).await(LEAVE_TIMEOUT);
      memberId = 0;
    } catch (BalsaException e) {
      LOG.warn(
          "failed to remove observer from the cluster",
          "member-id",
          Long.toHexString(memberId),
          "error",
          e.getMessage());
    }
  }
}
