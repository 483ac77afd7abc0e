package dev.balsa.server.etcdcompat.peer;

import dev.balsa.server.cluster.peer.ClusterLookup;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.HandshakeErrors;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Fetches members and versions of an etcd cluster that this member is about to join. Blocks. */
public final class EtcdLookup {

  private static final Log LOG = Log.of(EtcdLookup.class);
  private static final String PROBE = "/raft/probing";
  private static final Pattern QUOTA =
      Pattern.compile("(?m)^etcd_server_quota_backend_bytes ([0-9.e+]+)$");

  /**
   * The responses of the members.
   *
   * @param members the member list as far as the responding member has applied the log
   * @param releases the releases whose rules the responding members use to apply the log, oldest
   *     first; at least one
   * @param version the cluster version, which all members support, such as {@code 3.4.0}
   * @param quotaBytes the largest quota of a member; 0 if none is known
   */
  public record Found(
      long clusterId,
      List<MemberInfo> members,
      List<String> releases,
      String version,
      long quotaBytes) {
    public Found {
      members = List.copyOf(members);
      releases = List.copyOf(releases);
    }

    /** The oldest release, whose rules are used to apply the log. */
    public String release() {
      return releases.get(0);
    }
  }

  private final EtcdLink link;
  private final long timeoutMillis;
  private final long self;

  private EtcdLookup(EtcdLink link, long timeoutMillis, long self) {
    this.link = link;
    this.timeoutMillis = timeoutMillis;
    this.self = self;
  }

  /**
   * Asks the URLs one after the other until a member answers in etcd's protocol.
   *
   * @param link provides the threads
   * @param timeoutMillis the timeout for each URL
   * @return null if no member does
   */
  public static Found ask(EtcdLink link, List<URI> peerUrls, long timeoutMillis) {
    return ask(link, peerUrls, timeoutMillis, 0);
  }

  /**
   * The same for a member of the cluster, which is skipped.
   *
   * @param self its id
   */
  public static Found ask(EtcdLink link, List<URI> peerUrls, long timeoutMillis, long self) {
    EtcdLookup lookup = new EtcdLookup(link, timeoutMillis, self);
    for (URI url : peerUrls) {
      PeerHttpClient.Response alive = lookup.get(url, PROBE);
      if (alive != null && alive.isOk()) {
        Found found = lookup.from(url);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  /**
   * Asks one URL for the member list alone, without blocking.
   *
   * @param onNeedsSecret runs first if the port asks for a join secret, which these requests lack
   * @return completes with null if no member answers there in etcd's protocol
   */
  public static CompletableFuture<ClusterLookup.Found> members(
      EtcdLink link, URI url, long timeoutMillis, Runnable onNeedsSecret) {
    EtcdLookup lookup = new EtcdLookup(link, timeoutMillis, 0);
    Consumer<Throwable> onFailure = why -> LOG.debug("no member list", "url", url, "error", why);
    return lookup
        .send(url, PROBE, onFailure)
        .thenCompose(
            alive -> {
              if (alive != null && alive.text().equals(ClusterLookup.NEEDS_SECRET)) {
                onNeedsSecret.run();
              }
              return alive != null && alive.isOk()
                  ? lookup.send(url, "/members", onFailure)
                  : CompletableFuture.completedFuture(null);
            })
        .thenApply(response -> memberList(url, response));
  }

  /** Returns null if there is no response or it is unreadable. */
  private static ClusterLookup.Found memberList(URI url, PeerHttpClient.Response response) {
    if (response == null || !response.isOk()) {
      return null;
    }
    try {
      return new ClusterLookup.Found(
          Long.parseUnsignedLong(response.headers().get(PeerIdentityHeaders.CLUSTER, ""), 16),
          MemberJson.parsePage(response.text()));
    } catch (IllegalArgumentException e) {
      LOG.warn("failed to parse peer's cluster information", e, "url", url);
      return null;
    }
  }

  /** Returns null and logs the reason if there is no response. */
  private PeerHttpClient.Response get(URI url, String path) {
    return get(
        url,
        path,
        why -> LOG.warn("failed to get cluster information from peer", "url", url, "error", why));
  }

  private PeerHttpClient.Response get(URI url, String path, Consumer<Throwable> onFailure) {
    return send(url, path, onFailure).join();
  }

  private CompletableFuture<PeerHttpClient.Response> send(
      URI url, String path, Consumer<Throwable> onFailure) {
    CompletableFuture<PeerHttpClient.Response> response = new CompletableFuture<>();
    PeerIdentityHeaders anonymous = new PeerIdentityHeaders(0, 0, "3.0.0", List.of());
    PeerHttpClient.OutboundRequest request =
        PeerHttpClient.OutboundRequest.get(path, anonymous, timeoutMillis);
    PeerHttpClient.ResponseHandler handler =
        new PeerHttpClient.ResponseHandler() {
          private boolean retried;

          @Override
          public void onResponse(PeerHttpClient.Response received) {
            if (!received.isOk()) {
              onFailure.accept(
                  new IOException("status " + received.status() + ": not a peer port?"));
            }
            response.complete(received);
          }

          @Override
          public void failed(Throwable cause, boolean left) {
            if (!retried && HandshakeErrors.isTlsFailure(cause)) {
              retried = true;
              link.loop().execute(() -> link.calls().send(url, request, this));
            } else {
              onFailure.accept(cause);
              response.complete(null);
            }
          }
        };
    link.loop().execute(() -> link.calls().send(url, request, handler));
    return response;
  }

  private Found from(URI url) {
    ClusterLookup.Found list = memberList(url, get(url, "/members"));
    if (list == null) {
      return null;
    }
    try {
      List<MemberInfo> members = list.members();
      List<EtcdVersions> versions = new ArrayList<>();
      for (MemberInfo member : members) {
        if (member.id() != self && member.isStarted() && !member.peerUrls().isEmpty()) {
          versions.add(versionsAt(URI.create(member.peerUrls().get(0))));
        }
      }
      versions.removeIf(each -> each == null);
      return versions.isEmpty()
          ? null
          : new Found(
              list.clusterId(),
              members,
              versions.stream().map(EtcdVersions::rules).sorted(BY_VERSION).toList(),
              versions.get(0).cluster(),
              members.stream().mapToLong(this::quotaOf).max().orElse(0));
    } catch (IllegalArgumentException e) {
      LOG.warn("failed to parse peer's cluster information", e, "url", url);
      return null;
    }
  }

  /** The quota is only available on the client port, which may require authentication. */
  private long quotaOf(MemberInfo member) {
    if (member.clientUrls().isEmpty()) {
      return 0;
    }
    PeerHttpClient.Response response =
        get(URI.create(member.clientUrls().get(0)), "/metrics", why -> {});
    Matcher quota = QUOTA.matcher(response == null || !response.isOk() ? "" : response.text());
    return quota.find() ? (long) Double.parseDouble(quota.group(1)) : 0;
  }

  private EtcdVersions versionsAt(URI url) {
    PeerHttpClient.Response response = get(url, "/version");
    return response == null || !response.isOk() ? null : EtcdVersions.read(response.text());
  }

  private static final Comparator<String> BY_VERSION =
      Comparator.comparingInt((String release) -> number(release, 0))
          .thenComparingInt(release -> number(release, 1))
          .thenComparingInt(release -> number(release, 2));

  private static int number(String release, int part) {
    String[] parts = release.split("[.+-]", -1);
    return part < parts.length && parts[part].matches("\\d{1,6}")
        ? Integer.parseInt(parts[part])
        : 0;
  }
}
