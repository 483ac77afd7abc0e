package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Kv;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.recipes.StmSnapshot.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** One execution of an STM function, with its reads and its pending writes. */
abstract class Attempt {

  /** What an isolation level protects. */
  record Rules(boolean checksReads, boolean oneRevision, boolean checksWrites) {}

  private final Kv kv;
  private final Rules rules;
  private final Map<Bytes, Optional<Version>> reads = new LinkedHashMap<>();
  private final Map<Bytes, Write> writes = new LinkedHashMap<>();
  private final List<Compare> required = new ArrayList<>();

  // For the recipes, which need more than the isolation level may give.
  private final List<Compare> guards = new ArrayList<>();
  private final List<Txn> deleting = new ArrayList<>();
  private final Map<Bytes, Txn> conditional = new LinkedHashMap<>();
  private final List<Runnable> commitActions = new ArrayList<>();

  /** Keys that need no request, from a failed commit or from the transaction before this one. */
  private final StmSnapshot earlier;

  /** The revision of the first read, which all later reads use. */
  private long snapshot;

  /** The pending value of a key, which is empty for a deletion; and its new time to live. */
  private record Write(
      Optional<Bytes> value, long lease, boolean keepsLease, Optional<Duration> ttl, Op op) {}

  Attempt(Kv kv, Rules rules, StmSnapshot earlier) {
    this.kv = kv;
    this.earlier = earlier;
    this.rules = rules;
  }

  public Optional<Bytes> getBytes(Bytes key) {
    Write written = writes.get(key);
    return written != null ? written.value() : read(key).map(Version::value);
  }

  public long leaseOfBytes(Bytes key) {
    Write written = writes.get(key);
    return written != null ? written.lease() : read(key).map(Version::lease).orElse(0L);
  }

  Optional<Version> read(Bytes key) {
    Optional<Version> known = reads.get(key);
    if (known == null
        && earlier.keys().containsKey(key)
        && (snapshot == 0 || snapshot == earlier.revision())) {
      snapshot = rules.oneRevision() ? earlier.revision() : 0;
      known = earlier.keys().get(key);
      reads.put(key, known);
    } else if (known == null || !rules.checksReads()) {
      GetResult result = kv.get(Get.key(key).atRevision(snapshot)).await();
      if (rules.oneRevision() && snapshot == 0) {
        snapshot = result.revision();
      }
      known = Version.of(result);
      reads.put(key, known);
    }
    return known;
  }

  public void putBytes(Bytes key, Bytes value, long lease) {
    Put put = Put.of(key, value);
    // A put that names a lease needs the permission for all of that lease's keys.
    long stored = reads.getOrDefault(key, Optional.empty()).map(Version::lease).orElse(0L);
    boolean keeps = lease != 0 && lease == stored;
    writes.put(
        key,
        new Write(
            Optional.of(value),
            lease,
            keeps,
            Optional.empty(),
            keeps ? put.keepingLease() : put.withLease(lease)));
  }

  /** Puts what a function makes of a key's value. Without a new time to live, it keeps its own. */
  void update(Bytes key, Optional<Duration> newTtl, Function<Optional<Bytes>, Bytes> function) {
    Write written = writes.get(key);
    Optional<Version> stored = written == null ? read(key) : Optional.empty();
    Bytes value = function.apply(written == null ? stored.map(Version::value) : written.value());
    Optional<Duration> ttl = written == null ? newTtl : newTtl.or(written::ttl);
    if (ttl.isPresent()) {
      Put put = Put.of(key, value).withTtl(ttl.get());
      writes.put(key, new Write(Optional.of(value), 0, false, ttl, put));
    } else {
      putBytes(
          key, value, written == null ? stored.map(Version::lease).orElse(0L) : written.lease());
    }
  }

  public void deleteBytes(Bytes key) {
    writes.put(key, new Write(Optional.empty(), 0, false, Optional.empty(), Delete.key(key)));
  }

  public void require(Compare condition) {
    required.add(condition);
  }

  /** Returns the attempt behind a {@code Stm.Tx}. */
  static Attempt of(Object tx, Kv kv) {
    if (tx instanceof Attempt attempt && attempt.kv.equals(kv)) {
      return attempt;
    }
    throw new IllegalArgumentException("the tx must be that of an Stm of the same client");
  }

  /** Reads a key, whose change then repeats the function at every isolation level. */
  Optional<Bytes> getGuarded(Bytes key) {
    Optional<Bytes> value = getBytes(key);
    if (!rules.checksReads() && !writes.containsKey(key)) {
      long revision = reads.get(key).map(Version::modRevision).orElse(0L);
      guards.add(Compare.modRevision(KeyRange.key(key)).equalTo(revision));
    }
    return value;
  }

  /** Adds a transaction that may delete keys. */
  void include(Txn nested) {
    deleting.add(nested);
  }

  /** Adds a transaction that may put a new key, unless the function also writes that key. */
  void includeUnlessWritten(String key, Txn nested) {
    conditional.put(Bytes.of(key), nested);
  }

  /** Adds an action that runs only if this attempt is known to have committed. */
  void afterCommit(Runnable action) {
    commitActions.add(action);
  }

  void committed() {
    commitActions.forEach(Runnable::run);
  }

  /**
   * Returns the transaction that commits the writes. It succeeds only if nothing that the isolation
   * level protects has changed, and the required conditions are true.
   */
  Txn commit() {
    conditional.keySet().removeAll(writes.keySet());
    Txn commit =
        Txn.when(guards.toArray(Compare[]::new))
            .then(writes.values().stream().map(Write::op).toArray(Op[]::new))
            .then(conditional.values().toArray(Op[]::new))
            .then(deleting.toArray(Op[]::new));
    if (rules.checksReads()) {
      for (Map.Entry<Bytes, Optional<Version>> read : reads.entrySet()) {
        long revision = read.getValue().map(Version::modRevision).orElse(0L);
        commit = commit.and(Compare.modRevision(KeyRange.key(read.getKey())).equalTo(revision));
      }
    } else {
      for (Map.Entry<Bytes, Write> write : writes.entrySet()) {
        if (write.getValue().keepsLease()) { // which fails if the key is gone
          commit =
              commit.and(
                  Compare.lease(KeyRange.key(write.getKey())).equalTo(write.getValue().lease()));
        }
      }
    }
    if (rules.checksWrites() && snapshot > 0) {
      for (Bytes key : writes.keySet()) {
        if (!reads.containsKey(key)) { // a second condition would count towards the limit
          commit = commit.and(Compare.modRevision(KeyRange.key(key)).lessThan(snapshot + 1));
        }
      }
    }
    if (needsNoQuorum()) {
      commit = commit.then(Get.key(reads.keySet().iterator().next()).countOnly().serializable());
    }
    commit = commit.orElse(readAgain().stream().map(Get::key).toArray(Op[]::new));
    for (Compare each : required) {
      commit = commit.and(each);
    }
    return required.isEmpty() ? commit : commit.orElse(Txn.when(required.toArray(Compare[]::new)));
  }

  /**
   * Whether the attempt has only read, and its own linearizable reads already show what the
   * isolation level promises. A member that lags can then cause a retry, but no wrong result.
   */
  private boolean needsNoQuorum() {
    return writes.isEmpty()
        && required.isEmpty()
        && !reads.isEmpty()
        && earlier.keys().isEmpty()
        && (rules.oneRevision() || !rules.checksReads() || reads.size() == 1);
  }

  /**
   * The keys that a failed commit reads. One that only checks reads may come from a stale member.
   */
  private List<Bytes> readAgain() {
    return !rules.checksReads() || (writes.isEmpty() && required.isEmpty())
        ? List.of()
        : List.copyOf(reads.keySet());
  }

  /** Returns what a failed commit has read. */
  StmSnapshot readBy(TxnResult failed) {
    return StmSnapshot.of(readAgain(), failed);
  }

  /** Whether a required condition was false, and the function has not chosen it on stale reads. */
  boolean missedCondition(TxnResult failed) {
    return !required.isEmpty()
        && !failed.txn(failed.results().size() - 1).succeeded()
        && !isOutdatedBy(readBy(failed));
  }

  /** Whether a later snapshot shows a change of a key that the commit would compare. */
  boolean isOutdatedBy(StmSnapshot later) {
    return !later.keys().isEmpty()
        && changedReads(later).stream().anyMatch(later.keys()::containsKey);
  }

  /**
   * Returns the keys that the commit compares, except those that a later snapshot shows unchanged.
   */
  List<Bytes> changedReads(StmSnapshot later) {
    return comparedReads().keySet().stream()
        .filter(key -> !reads.get(key).equals(later.keys().get(key)))
        .toList();
  }

  private Map<Bytes, Optional<Version>> comparedReads() {
    return rules.checksReads() ? reads : Map.of();
  }

  Set<Bytes> written() {
    return writes.keySet();
  }

  /** Returns the keys as they are after a successful commit. */
  StmSnapshot after(long revision) {
    if (writes.isEmpty()) { // then a member that lags may have answered
      return StmSnapshot.NONE;
    }
    Map<Bytes, Optional<Version>> after = new LinkedHashMap<>(comparedReads());
    writes.forEach(
        (key, write) -> {
          after.remove(key);
          if (write.ttl().isEmpty()) { // otherwise its lease is unknown
            after.put(key, write.value().map(value -> new Version(value, revision, write.lease())));
          }
        });
    return new StmSnapshot(after, revision);
  }

  /** Returns the previous revisions of the keys that the commit compares and writes. */
  Map<Bytes, Long> replaced() {
    Map<Bytes, Long> replaced = new LinkedHashMap<>();
    comparedReads()
        .forEach((key, read) -> replaced.put(key, read.map(Version::modRevision).orElse(0L)));
    replaced.keySet().retainAll(writes.keySet());
    return replaced;
  }
}
