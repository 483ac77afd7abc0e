package dev.balsa.server.bootstrap;

import dev.balsa.server.cluster.peer.ClusterLookup;
import dev.balsa.server.cluster.peer.PeerTransport;
import dev.balsa.server.etcdcompat.peer.EtcdLink;
import dev.balsa.server.etcdcompat.peer.EtcdLookup;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.net.URI;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Asks other members for their member lists: all at once, and each in both peer protocols, because
 * the way in which a request in the wrong protocol fails depends on TLS, proxies and releases.
 *
 * @param transport connects to Balsa members
 * @param etcd connects to members that speak etcd's protocol
 * @param connectMillis the connect timeout in Balsa's protocol
 * @param hasSecret whether this member has a join secret, which it proves only in Balsa's protocol
 * @param onOtherSecret takes each URL whose member has another join secret, on any thread
 */
record PeerSurvey(
    PeerTransport transport,
    EtcdLink etcd,
    int connectMillis,
    boolean hasSecret,
    Consumer<URI> onOtherSecret) {

  private static final Log LOG = Log.of(PeerSurvey.class);

  /** After this time the wait is logged, and it ends if an answer suffices. */
  private static final long ROUND_MILLIS = 1_000;

  /**
   * Attempts in each protocol over TLS. With some kinds of keys, such as those of etcd's {@code
   * --peer-auto-tls}, each side needs a failed handshake to choose its other TLS library.
   */
  private static final int TLS_ATTEMPTS = 3;

  /** What the member at a URL knows of its cluster. */
  record Response(URI url, long clusterId, List<MemberInfo> members, boolean etcdProtocol) {
    Response {
      members = List.copyOf(members);
    }
  }

  /**
   * Returns the answers, in the order of the URLs. Blocks.
   *
   * @param timeoutMillis how long to wait for URLs that stay silent while no answer suffices
   * @throws StartException if the thread is interrupted
   */
  List<Response> ask(List<URI> urls, long timeoutMillis, Predicate<Response> suffices)
      throws StartException {
    Map<URI, CompletableFuture<Response>> results = new LinkedHashMap<>();
    for (URI url : urls) {
      CompletableFuture<Response> result = new CompletableFuture<>();
      results.put(url, result);
      attempt(url, 0, timeoutMillis, result);
    }
    try {
      for (long waited = 0; waited < timeoutMillis; waited += ROUND_MILLIS) {
        if (awaitRound(results.values())
            || responses(results.values()).stream().anyMatch(suffices)) {
          break;
        }
        if (waited == 0) {
          LOG.info(
              "waiting for peers to report whether their cluster is running",
              "urls",
              urls.stream().filter(url -> !results.get(url).isDone()).toList(),
              "timeout",
              timeoutMillis + "ms");
        }
      }
      return responses(results.values());
    } finally {
      results.values().forEach(result -> result.complete(null));
    }
  }

  /** Tries the protocols in turn, until one answers or the result is no longer wanted. */
  @SuppressWarnings("FutureReturnValueIgnored") // the outcome goes to the result
  private void attempt(
      URI url, int number, long timeoutMillis, CompletableFuture<Response> result) {
    boolean etcdProtocol = number % 2 == 1;
    int attempts = 2 * (url.getScheme().endsWith("s") ? TLS_ATTEMPTS : 1); // https and unixs
    Runnable differs = () -> onOtherSecret.accept(url);
    CompletableFuture<ClusterLookup.Found> reply =
        etcdProtocol
            ? EtcdLookup.members(etcd, url, timeoutMillis, hasSecret ? () -> {} : differs)
            : ClusterLookup.query(transport, url, connectMillis, timeoutMillis, differs);
    result.thenRun(() -> reply.cancel(false));
    reply.thenAccept(
        found -> {
          if (found != null) {
            result.complete(new Response(url, found.clusterId(), found.members(), etcdProtocol));
          } else if (number + 1 < attempts && !result.isDone()) {
            attempt(url, number + 1, timeoutMillis, result);
          } else {
            result.complete(null);
          }
        });
  }

  private static boolean awaitRound(Collection<CompletableFuture<Response>> results)
      throws StartException {
    try {
      CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
          .get(ROUND_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException waiting) {
      return false;
    } catch (ExecutionException e) {
      throw new StartException("cannot query the other members: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while starting", e);
    }
  }

  private static List<Response> responses(Collection<CompletableFuture<Response>> results) {
    return results.stream().map(result -> result.getNow(null)).filter(Objects::nonNull).toList();
  }
}
