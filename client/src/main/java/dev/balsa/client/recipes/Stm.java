package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Compare;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Kv;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.SharedMap;
import dev.balsa.client.TxnResult;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.RetriedFunction;
import dev.balsa.client.env.StmScope;
import dev.balsa.client.recipes.StmSnapshot.Version;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Software transactional memory: runs a function that reads and writes keys, and commits its writes
 * in one transaction. If another client has changed what the function depends on, it is run again.
 * Immutable and thread-safe.
 *
 * <pre>{@code
 * long left = Stm.with(client).run(tx -> {
 *   long balance = Long.parseLong(tx.get("account/a").orElse("0"));
 *   tx.put("account/a", "" + (balance - 10));
 *   return balance - 10;
 * });
 * }</pre>
 *
 * <p>The function runs on the calling thread. It must have no side effects, because it may run many
 * times. The number of different keys that it reads or writes is limited by the servers' maximum of
 * operations per transaction (default: 128). It reaches records through {@link Tx}; a map's own
 * reads throw {@link IllegalStateException} there, and so does any other write through a client, or
 * another {@code Stm}.
 *
 * <p>A transaction that has conflicted queues behind the client's others on those keys, and so does
 * one that is about to write a key for which others wait. Its turn lasts for one attempt, which
 * starts from what the one before has committed. So among one client's transactions, a function
 * rarely runs more than twice. A turn ends at the request timeout, and so does a wait during which
 * no commit on those keys is answered. So do not call this while you hold a lock that another
 * transaction's function needs. Transactions that do not compete never wait.
 *
 * <p>After a conflict with another client, the function is run again on the values that the failed
 * commit has read; after many, it backs off for up to a second. If a slow function has kept others
 * waiting in vain, it first leaves the keys to them for several times as long. Each commit takes a
 * round trip, so for one key that many threads change, {@link SharedMap#compute} is far faster.
 */
public final class Stm {

  /** The isolation level: what a successful function can rely on. */
  public enum Isolation {
    /** All reads are from one revision, and no key that was read or written has changed since. */
    SERIALIZABLE_SNAPSHOT,
    /** All reads are from one revision, and no key that was read has changed since. */
    SERIALIZABLE,
    /**
     * No key that was read has changed since it was read; reads may be from different revisions.
     */
    REPEATABLE_READS,
    /** Reads see committed values; the last writer wins. */
    READ_COMMITTED
  }

  /**
   * The result of a function whose writes are committed.
   *
   * @param value what the function returned in the successful attempt
   * @param revision that of the writes, for which a cache can wait
   */
  public record Committed<T extends @Nullable Object>(T value, long revision) {}

  private static final int ATTEMPTS = 1_000;

  private final BalsaClient client;
  private final Isolation isolation;
  private final int maxAttempts;

  private Stm(BalsaClient client, Isolation isolation, int maxAttempts) {
    this.client = client;
    this.isolation = isolation;
    this.maxAttempts = maxAttempts;
  }

  /** Creates an instance that uses a client, with {@link Isolation#SERIALIZABLE_SNAPSHOT}. */
  public static Stm with(BalsaClient client) {
    return new Stm(client, Isolation.SERIALIZABLE_SNAPSHOT, ATTEMPTS);
  }

  /** Returns a copy with another isolation level. */
  public Stm isolation(Isolation other) {
    return new Stm(client, other, maxAttempts);
  }

  /** Returns a copy with another maximum number of attempts. Default: 1,000. */
  public Stm attempts(int most) {
    return new Stm(client, isolation, most);
  }

  /**
   * Runs a function until its writes are committed, and waits for that.
   *
   * @return what the function returned in the successful attempt
   * @throws ConflictException if every attempt conflicted with other writes, or if the thread was
   *     interrupted while it waited for its turn
   * @throws ConditionFailedException if a condition of {@link Tx#require} is false
   * @throws OutcomeUnknownException if the commit may have taken effect
   */
  public <T extends @Nullable Object> T run(Function<Tx, T> body) {
    return commit(body).value();
  }

  /**
   * Like {@link #run}, for a function without a result.
   *
   * @return the revision of the writes, for which a cache can wait
   */
  public long execute(Consumer<Tx> body) {
    return commit(
            tx -> {
              body.accept(tx);
              return true;
            })
        .revision();
  }

  /** Like {@link #run}, and also returns the revision. */
  public <T extends @Nullable Object> Committed<T> commit(Function<Tx, T> body) {
    RetriedFunction.refuseWrite();
    StmScope scope = ClientEnvironment.shared(client, StmScope.class, StmScope::new);
    try (StmTurns turns = new StmTurns(client)) {
      StmSnapshot known = StmSnapshot.NONE;
      for (int attempt = 1; attempt <= maxAttempts; attempt++) {
        AttemptTx tx = new AttemptTx(client.kv(), rules(), known);
        try {
          turns.beforeFunction();
          T result = scope.run(() -> RetriedFunction.run("an Stm", () -> body.apply(tx)));
          known = turns.afterFunction(tx);
          if (!tx.isOutdatedBy(known)) {
            turns.beforeCommit();
            TxnResult committed = client.kv().commit(tx.commit()).await();
            if (committed.succeeded()) {
              tx.committed();
              turns.won(tx, committed.revision());
              return new Committed<>(result, committed.revision());
            } else if (tx.missedCondition(committed)) {
              throw new ConditionFailedException();
            }
            known = tx.readBy(committed);
          }
        } catch (CompactedException tooOld) {
          known = StmSnapshot.NONE; // the next attempt uses a newer snapshot
        }
        known = attempt < maxAttempts ? turns.lost(tx, known) : known;
      }
    }
    throw new ConflictException(
        "the transaction conflicted with concurrent changes in all " + maxAttempts + " attempts");
  }

  private Attempt.Rules rules() {
    boolean snapshot = isolation == Isolation.SERIALIZABLE_SNAPSHOT;
    return new Attempt.Rules(
        isolation != Isolation.READ_COMMITTED,
        snapshot || isolation == Isolation.SERIALIZABLE,
        snapshot);
  }

  /**
   * Reads and writes keys for the function. Use it only while the function runs, and only on its
   * thread.
   */
  public interface Tx {

    /**
     * Returns the value of a key as this transaction sees it, including its own writes. For values
     * that are not UTF-8, use {@link #getBytes}.
     */
    Optional<String> get(String key);

    /** Returns the revision of a key's last change; 0 if the key does not exist. */
    long modRevision(String key);

    /**
     * Puts a key without a lease when the transaction commits. To keep the key's lease, call {@code
     * put(key, value, lease(key))}.
     *
     * @throws IllegalArgumentException if the value comes from reading a binary value as text,
     *     which has corrupted it
     */
    void put(String key, String value);

    /** Puts a key that is attached to a lease when the transaction commits. */
    void put(String key, String value, long lease);

    /** Deletes a key when the transaction commits. */
    void delete(String key);

    /**
     * Returns the lease of a key as this transaction sees it; 0 if it has none. Counts as a read.
     */
    default long lease(String key) {
      return leaseOfBytes(Bytes.of(key));
    }

    /** Like {@link #lease}, for a binary key. */
    long leaseOfBytes(Bytes key);

    /** Like {@link #get}, for binary keys and values. */
    Optional<Bytes> getBytes(Bytes key);

    /** Like {@link #put(String, String)}, for binary keys and values. */
    default void putBytes(Bytes key, Bytes value) {
      putBytes(key, value, 0);
    }

    /** Like {@link #put(String, String, long)}, for binary keys and values. */
    void putBytes(Bytes key, Bytes value, long lease);

    /** Like {@link #delete}, for a binary key. */
    void deleteBytes(Bytes key);

    /** Like {@link #get(String)}, for a record of a map of the same client. */
    default <V> Optional<V> get(SharedMap<V> map, String id) {
      return getBytes(map.key(id)).map(stored -> map.decode(id, stored));
    }

    /**
     * Puts a record when the transaction commits. As with {@link SharedMap#compute}, the record
     * keeps its time to live, unless the map sets one. Counts as a read.
     */
    <V> void put(SharedMap<V> map, String id, V value);

    /** Removes a record when the transaction commits. */
    default void delete(SharedMap<?> map, String id) {
      deleteBytes(map.key(id));
    }

    /**
     * Commits only if a condition is true then, such as a lock's {@code held()}. Otherwise nothing
     * is written, and the caller gets a {@link ConditionFailedException}. Each condition counts as
     * two keys towards the limit of a transaction.
     */
    void require(Compare condition);
  }

  /** An attempt as the function sees it, which also takes text and records. */
  private static final class AttemptTx extends Attempt implements Tx {

    /** What decoding puts in place of bytes that are not UTF-8. */
    private static final char REPLACEMENT = '\ufffd';

    /** A key whose binary value was read as text; null if there is none. */
    private Bytes readLossily;

    AttemptTx(Kv kv, Rules rules, StmSnapshot earlier) {
      super(kv, rules, earlier);
    }

    @Override
    public Optional<String> get(String key) {
      Optional<Bytes> value = getBytes(Bytes.of(key));
      if (value.isPresent() && !value.get().toByteString().isValidUtf8()) {
        readLossily = Bytes.of(key);
      }
      return value.map(Bytes::utf8);
    }

    @Override
    public long modRevision(String key) {
      return read(Bytes.of(key)).map(Version::modRevision).orElse(0L);
    }

    @Override
    public void put(String key, String value) {
      put(key, value, 0);
    }

    @Override
    public void put(String key, String value, long lease) {
      if (readLossily != null && value.indexOf(REPLACEMENT) >= 0) {
        throw new IllegalArgumentException(
            "the value of "
                + readLossily
                + " is not UTF-8, and reading it as text has corrupted it: use getBytes and putBytes");
      }
      putBytes(Bytes.of(key), Bytes.of(value), lease);
    }

    @Override
    public <V> void put(SharedMap<V> map, String id, V value) {
      update(map.key(id), map.ttl(), stored -> map.encode(id, value, stored.orElse(null)));
    }

    @Override
    public void delete(String key) {
      deleteBytes(Bytes.of(key));
    }
  }

  /** Thrown when a condition of {@link Tx#require} is false. Nothing was written. */
  public static final class ConditionFailedException extends InvalidRequestException {

    private static final long serialVersionUID = 1L;

    ConditionFailedException() {
      super(
          "a condition that the transaction requires is false, such as that a lock is held", null);
    }
  }

  /**
   * Thrown when every attempt conflicted with other writes, or when an interrupt ended the wait for
   * other transactions. Nothing was written.
   */
  public static final class ConflictException extends RetryLaterException {

    private static final long serialVersionUID = 1L;

    ConflictException(String message) {
      super(message, null);
    }
  }
}
