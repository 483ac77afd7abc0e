package dev.balsa.tools.days;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One client of a {@link Library}, logged in as root. Keys and values are ASCII without spaces. */
interface RealClient {

  /** Creates the clients of one library, and closes them all. */
  interface Factory extends AutoCloseable {
    /** A library that knows only one endpoint takes the first. */
    CompletableFuture<RealClient> connect(List<String> endpoints);

    @Override
    void close();
  }

  CompletableFuture<?> put(String key, String value);

  CompletableFuture<Digest> get(String key);

  /** Lists a prefix in the order of its keys or of its values. */
  CompletableFuture<Digest> list(String prefix, boolean byValue);

  /** Watches a prefix from a revision on. The first progress shows that the watch has begun. */
  StreamProgress watch(String prefix, long revision, boolean previousValues);

  /** Puts an empty value with a new lease, and returns the lease. */
  CompletableFuture<Long> lease(String key, int ttlSeconds);

  CompletableFuture<?> renew(long lease);

  /** Renews a lease from now on. The progress counts the renewals. */
  StreamProgress keepAlive(long lease);

  CompletableFuture<?> revoke(long lease);

  /** Completes when the client holds the lock. A client has one lock at a time. */
  CompletableFuture<?> lock(String name);

  CompletableFuture<?> unlock();

  /** Does what an application has to do after an outage if its library resumes nothing itself. */
  CompletableFuture<?> recover();
}
