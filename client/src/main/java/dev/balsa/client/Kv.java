package dev.balsa.client;

import dev.balsa.api.CompactionRequest;
import dev.balsa.api.GrpcError;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.client.engine.call.RetrySafety;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.RetriedFunction;
import dev.balsa.client.env.StmScope;
import dev.balsa.client.env.TestControl;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads and writes keys and values. Thread-safe; a request returns a {@link Reply} without waiting
 * for the response.
 *
 * <pre>{@code
 * long revision = client.kv().put("greeting", "hello").await().revision();
 * client.kv().put(Put.of("greeting", "hi").returningPrevious()).await();
 * String now = client.kv().get("greeting").await().orElseThrow().valueText();
 * GetResult then = client.kv().get(Get.prefix("greet").atRevision(revision)).await();
 * }</pre>
 *
 * <p>The client retries reads on other servers until one succeeds or the request times out. It does
 * the same with writes, which take effect exactly once. With etcd, and with a cluster whose move
 * from etcd is unfinished, it retries a write only if the previous attempt certainly had no effect,
 * or if the write is marked {@code idempotent()}; otherwise a lost response leads to an {@link
 * OutcomeUnknownException}.
 *
 * <p>An embedded member answers a get of one key, or with a limit of up to 16, and a transaction of
 * up to 16 gets and conditions, on the calling thread if it need not ask other members. The thread
 * reads from the disk if the value is not cached.
 */
public final class Kv {

  /** No limit of bytes applies to the response of an embedded member. */
  private static final int MAX_EMBEDDED_PAGE_KEYS = 500;

  final Calls calls;
  private final KeyPrefix keys;
  private final ProtoConverter wire;
  private final ExpiryLeasePool expiring;
  final Watches watches;
  final KeyWrites writes;
  final KeyClaims claims;
  final TestControl tests;
  final CacheMonitor caches = new CacheMonitor();

  private record Creation(int keyHash, long nanos) {}

  /** Recent calls of {@code putIfAbsent}. This is only a hint, so it needs no monitor. */
  private final Creation[] recentCreations = new Creation[256];

  Kv(
      Calls calls,
      KeyPrefix keys,
      Watches watches,
      StmScope stm,
      KeyClaims claims,
      TestControl tests) {
    this.tests = tests;
    this.claims = claims;
    this.calls = calls;
    this.keys = keys;
    wire = new ProtoConverter(keys);
    expiring = new ExpiryLeasePool(calls);
    this.watches = watches;
    writes = new KeyWrites(calls, this, stm);
  }

  /**
   * Returns the records under a prefix as a typed map that stores JSON in Balsa's own format. The
   * prefix is as in {@link #map(String, ValueCodec)}, and classes may change as {@link
   * ValueCodec#ofJson} describes.
   *
   * <p><b>Types.</b> A record or plain class is stored by its fields, except the transient and
   * Kotlin's lazy ones. A field may be a primitive or its box, a string, an enum, an array, a
   * collection or map of the JDK, any of the optionals, {@code BigDecimal}, {@code BigInteger},
   * {@code UUID}, {@code URI}, {@code Currency}, {@code Locale}, {@code Date}, {@code Path}, {@code
   * InetAddress}, a value of {@code java.time}, or another such class. {@link Bytes} is stored in
   * base64. A {@code byte[]} is also read from that, but written as numbers, which take over three
   * times its size. Gson's {@code SerializedName} gives a field or constant its stored name and its
   * aliases. The map also reads what a default {@code Gson} has written, except its dates. On the
   * module path, open the package of your classes to {@code balsa.client}.
   *
   * <p><b>Sealed types.</b> An object names its subtype in the field {@code "@type"}, by its simple
   * name or its {@link SubtypeName}. A record with an unknown subtype is unreadable.
   *
   * <p><b>A free payload</b> is Gson's {@code JsonElement}, or a {@code Map<String, Object>} of
   * strings, booleans, numbers, nulls, lists and such maps. A whole number reads as the smallest of
   * {@code Integer}, {@code Long} and {@code BigInteger}. Any other reads as a {@code Double}, or
   * as a {@code BigDecimal} if that would round it.
   *
   * <p><b>A missing field</b> gets the default that its class declares: an initializer, a default
   * value of Kotlin, or Lombok's {@code Builder.Default}. For that, a read runs a constructor that
   * has no parameters, or takes only fields; if none can give the default, the read fails. Without
   * a default, the field is null or zero, or an empty collection if the constructor refuses null.
   *
   * <p>A write fails if its value would not read back equal: with a subclass that no sealed type
   * permits, a cycle, a comparator or a kind of collection that the field does not restore, a small
   * {@code Long} in a free payload, or null for an {@code Optional} or the key of a map.
   *
   * @throws IllegalArgumentException if the class would not read back, as with a field whose type
   *     is {@code Object} or an interface that is not sealed, or that only Jackson renames; the
   *     message names the field
   */
  public <V> SharedMap<V> map(String prefix, Class<V> type) {
    return map(prefix, ValueCodec.of(type), type);
  }

  /**
   * Returns the records under a prefix, such as {@code "items/"}, as a typed map. Every key with
   * the prefix is a record, so the client refuses a lock, election, counter, job, group or service
   * whose keys would have it. One map may lie inside another only if both have the same class, or
   * the same codec object; the same prefix may have several. For that, the client remembers its
   * first 10,000 maps, and as many of the others.
   *
   * @throws IllegalArgumentException if the prefix ends in a letter or digit, or overlaps with
   *     another of this client in such a way
   */
  public <V> SharedMap<V> map(String prefix, ValueCodec<V> codec) {
    return map(prefix, codec, codec);
  }

  private <V> SharedMap<V> map(String prefix, ValueCodec<V> codec, Object format) {
    KeyClaims.requireSeparator(
        "map",
        prefix,
        "keep records that are stored already with kv().mapWithoutSeparator(\"%s\", codec)"
            .formatted(prefix));
    return claim(prefix, codec, format);
  }

  /**
   * Like {@link #map(String, ValueCodec)}, for a prefix that may end in a letter or digit. The map
   * {@code "user"} also has the key {@code users/1}, as the record {@code s/1}.
   */
  public <V> SharedMap<V> mapWithoutSeparator(String prefix, ValueCodec<V> codec) {
    return claim(prefix, codec, codec);
  }

  private <V> SharedMap<V> claim(String prefix, ValueCodec<V> codec, Object format) {
    SharedMap<V> map = new SharedMap<>(this, Bytes.of(prefix), codec, 0);
    claims.addMap(prefix, format);
    return map;
  }

  /** Returns the current value of a key; empty if the key does not exist. */
  public Reply<Optional<KeyValue>> get(String key) {
    return get(Bytes.of(key));
  }

  /** Returns the current value of a key; empty if the key does not exist. */
  public Reply<Optional<KeyValue>> get(Bytes key) {
    return read(Get.key(key), GetResult::first);
  }

  /** Reads keys with options. */
  public Reply<GetResult> get(Get get) {
    return read(get, Function.identity());
  }

  <R> Reply<R> read(Get get, Function<GetResult, R> result) {
    return calls.unary(
        KVGrpc.getRangeMethod(),
        keys.stored(get.request()),
        RetrySafety.READ,
        response -> result.apply(wire.result(response)));
  }

  /** Like {@link #get(Get)}; see {@link Calls#unaryInline}. */
  Reply<GetResult> readInline(Get get, Duration timeout) {
    return calls.unaryInline(
        KVGrpc.getRangeMethod(),
        keys.stored(get.request()),
        RetrySafety.READ,
        wire::result,
        timeout);
  }

  /** Reads a page for a {@link Pager}, with fewer keys if they turn out far too large. */
  <R> Reply<R> readPage(RangeRequest get, Function<GetResult, R> result) {
    ReplyChain<R> chain = new ReplyChain<>();
    chain.reply().readsOnly();
    chain.reply().completesIn(calls.context());
    readPage(get, get.getLimit(), result, chain);
    return chain.reply();
  }

  private <R> void readPage(
      RangeRequest get, long limit, Function<GetResult, R> result, ReplyChain<R> chain) {
    boolean embedded = calls.context().settings().channels().isPresent();
    long count = embedded ? Math.min(limit, MAX_EMBEDDED_PAGE_KEYS) : limit;
    RangeRequest page = keys.stored(get.toBuilder().setLimit(count).build());
    int maxBytes = embedded || limit == 1 ? 0 : 3 * Pager.PAGE_BYTES;
    chain.step(
        () -> calls.readUpTo(maxBytes, KVGrpc.getRangeMethod(), page, wire::result),
        read -> chain.complete(result.apply(read)),
        failure -> {
          if (limit > 1 && GrpcError.RESPONSE_TOO_LARGE.is(Status.fromThrowable(failure))) {
            readPage(get, Math.max(1, limit / 8), result, chain);
          } else {
            chain.fail(failure);
          }
        });
  }

  /** Returns a follower that has not started. */
  <V extends CacheEntry<?>> RangeFollower<V> follower(KeyRange range, FollowerCore.Form<V> form) {
    return new RangeFollower<>(calls.context(), this, watches, range, form);
  }

  /**
   * Reads a range of any size at one revision, in pages of a few megabytes. The reply completes
   * with the first page. A {@link Get#limit} applies to all pages together.
   *
   * @throws IllegalArgumentException if the read only counts, or is not in ascending key order
   */
  public Reply<RangeScan> scan(Get get) {
    return scan(get, Integer.MAX_VALUE);
  }

  /** Like {@link #scan(Get)}, with at most this many keys in a page. */
  public Reply<RangeScan> scan(Get get, int pageSize) {
    Pager start = RangeScan.pager(get, pageSize);
    return readPage(start.request(), first -> new RangeScan(this, start, first));
  }

  /** Stores a value under a key. */
  public Reply<PutResult> put(String key, String value) {
    return put(Put.of(key, value));
  }

  /** Stores a value under a key. */
  public Reply<PutResult> put(Bytes key, Bytes value) {
    return put(Put.of(key, value));
  }

  /** Stores a value with options. */
  public Reply<PutResult> put(Put put) {
    if (put.ttlSeconds() > 0) {
      return new ExpiringWrite<>(
              calls,
              expiring,
              List.of(put),
              put.request().getSerializedSize(),
              leases -> putAtOnce(put.expiringWith(leases.get(0))))
          .send();
    }
    return calls.unary(
        KVGrpc.getPutMethod(),
        keys.stored(put.request()),
        RetrySafety.ofWrite(put.isIdempotent()),
        wire::result);
  }

  private Reply<PutResult> putAtOnce(Put put) {
    return calls.unary(
        KVGrpc.getPutMethod(),
        keys.stored(put.request()),
        RetrySafety.ofWrite(put.isIdempotent()),
        wire::result,
        discarded -> {});
  }

  /** Stores a value that expires; see {@link Put#withTtl}. */
  public Reply<PutResult> put(String key, String value, Duration ttl) {
    return put(Put.of(key, value), ttl);
  }

  /** Stores a value that expires; see {@link Put#withTtl}. */
  public Reply<PutResult> put(Put put, Duration ttl) {
    return put(put.withTtl(ttl));
  }

  /** Creates a key unless it exists; see {@link #putIfAbsent(Bytes, Bytes)}. */
  public Reply<Boolean> putIfAbsent(String key, String value) {
    return putIfAbsent(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Creates a key unless it exists, and returns whether this call created it. That takes one
   * commit. A call that repeats a recent one reads first, so polling usually costs none.
   *
   * <p>The client retries if a response is lost, and the result is right even then. Where writes do
   * not take effect exactly once, as with etcd, the call fails with {@link OutcomeUnknownException}
   * instead, and may yet win. If each caller has its own value, a retry and a read tell who won.
   */
  public Reply<Boolean> putIfAbsent(Bytes key, Bytes value) {
    return create(key, Put.of(key, value), Long.MAX_VALUE);
  }

  /** Creates a key that expires; see {@link #putIfAbsent(Bytes, Bytes, Duration)}. */
  public Reply<Boolean> putIfAbsent(String key, String value, Duration ttl) {
    return putIfAbsent(Bytes.of(key), Bytes.of(value), ttl);
  }

  /**
   * Like {@link #putIfAbsent(Bytes, Bytes)}, for a key that expires. An existing key keeps its
   * value and its deadline. Polling for it usually costs two commits in each time to live.
   *
   * @param ttl as in {@link Put#withTtl}
   * @throws IllegalArgumentException if the time is not positive
   */
  public Reply<Boolean> putIfAbsent(Bytes key, Bytes value, Duration ttl) {
    // Later the key has probably expired, and a read would only add a round trip.
    return create(key, Put.of(key, value).withTtl(ttl), ExpiryLeasePool.seconds(ttl));
  }

  /**
   * @param recentSeconds for how long a call that repeats this one will probably find the key
   */
  private Reply<Boolean> create(Bytes key, Put put, long recentSeconds) {
    RetriedFunction.refuseWrite();
    ReplyChain<Boolean> chain = new ReplyChain<>();
    Reply<Boolean> reply = chain.reply();
    reply.completesIn(calls.context());
    reply.logIfIgnored(calls.ignoredFailures(), key);
    reply.direct(calls.immediateReplies());
    calls.pendingWrites().add(reply);
    int place = Math.floorMod(key.hashCode(), recentCreations.length);
    Creation last = recentCreations[place];
    long now = calls.context().nanoTime();
    if (last != null
        && last.keyHash() == key.hashCode()
        && TimeUnit.NANOSECONDS.toSeconds(now - last.nanos()) < recentSeconds) {
      unlessFound(key, chain, () -> commitCreation(key, put, chain));
    } else {
      recentCreations[place] = new Creation(key.hashCode(), now);
      commitCreation(key, put, chain);
    }
    return reply;
  }

  private void commitCreation(Bytes key, Put put, ReplyChain<Boolean> chain) {
    chain.step(
        () -> commitInline(put.ifAbsent()),
        result -> chain.reply().handOver(() -> chain.complete(result.succeeded()), calls.context()),
        failure -> {
          if (Failures.isRefusal(failure)) {
            // An existing key needs neither the permission to write nor space.
            unlessFound(key, chain, () -> chain.fail(failure));
          } else {
            chain.fail(failure);
          }
        });
  }

  private void unlessFound(Bytes key, ReplyChain<Boolean> chain, Runnable next) {
    chain.step(
        () -> get(Get.key(key).keysOnly()),
        found -> found.first().ifPresentOrElse(existing -> chain.complete(false), next));
  }

  /**
   * Returns the counter with this name. It needs no setup and no closing.
   *
   * @throws IllegalArgumentException if the name contains {@code #/}, or lies inside a {@linkplain
   *     #map(String, ValueCodec) map}
   */
  public SharedCounter counter(String name) {
    return new SharedCounter(this, name, 0);
  }

  /**
   * Returns a counter that is deleted a time to live after its first addition, and then starts at 0
   * again. Later additions do not extend the time.
   *
   * <p>The client that began it ends a counter of up to 10 s on time. Otherwise it may expire a few
   * seconds late, like every key. For a rate limit with exact windows, put the window into the
   * name: {@code counter("calls/ada/" + minute, Duration.ofMinutes(2))}.
   *
   * @param ttl as in {@link Put#withTtl}
   * @throws IllegalArgumentException as for {@link #counter(String)}, or if the time is not
   *     positive
   */
  public SharedCounter counter(String name, Duration ttl) {
    return new SharedCounter(this, name, ExpiryLeasePool.seconds(ttl));
  }

  /** Deletes a key. */
  public Reply<DeleteResult> delete(String key) {
    return delete(Delete.key(key));
  }

  /** Deletes keys with options. */
  public Reply<DeleteResult> delete(Delete delete) {
    return calls.unary(
        KVGrpc.getDeleteRangeMethod(),
        keys.stored(delete.request()),
        RetrySafety.ofWrite(delete.isIdempotent()),
        wire::result);
  }

  /** Executes a transaction. */
  public Reply<TxnResult> commit(Txn txn) {
    if (!txn.readsOnly()) {
      RetriedFunction.refuseWrite();
    }
    List<Compare> locks = txn.deletedLocks();
    return locks.isEmpty() ? update(txn) : sendAndTell(txn, locks);
  }

  /** The owners learn the outcome before the caller, who may then release their locks. */
  private Reply<TxnResult> sendAndTell(Txn txn, List<Compare> locks) {
    CompletableFuture<Optional<TxnResult>> outcome = new CompletableFuture<>();
    ReplyChain<TxnResult> chain = new ReplyChain<>();
    chain.reply().completesIn(calls.context());
    chain.reply().logIfIgnored(calls.ignoredFailures(), wire.request(txn));
    chain.reply().onEnd(() -> outcome.complete(Optional.empty()));
    chain.step(
        () -> {
          for (Compare held : locks) {
            held.holder()
                .deleting(
                    outcome.thenApply(
                        it -> it.filter(result -> txn.hasDeleted(held, result)).isPresent()));
          }
          return update(txn);
        },
        result -> {
          outcome.complete(Optional.of(result));
          chain.complete(result);
        });
    return chain.reply();
  }

  /** Lets the puts of records keep what an update keeps. */
  private Reply<TxnResult> update(Txn txn) {
    Set<Bytes> toMerge = new LinkedHashSet<>();
    Txn updating =
        txn.withUpdates(
            (put, _) -> {
              if (put.merges()) {
                toMerge.add(put.key());
              }
              return put.asUpdate();
            });
    return toMerge.isEmpty()
        ? send(updating)
        : writes.functions.call(
            call -> new MergingCommit(calls, updating, toMerge, this::send, call).start());
  }

  private Reply<TxnResult> send(Txn txn) {
    TxnRequest request = wire.request(txn);
    List<Put> expiringPuts = txn.expiringPuts();
    return expiringPuts.isEmpty()
        ? calls.unary(KVGrpc.getTxnMethod(), request, safety(txn), wire.resultOf(txn))
        : new ExpiringWrite<>(
                calls,
                expiring,
                expiringPuts,
                request.getSerializedSize(),
                leases -> commitAtOnce(txn.expiringWith(leases.iterator())))
            .send();
  }

  /** Like {@link #commit} without times to live, but does not wait for room in the queue. */
  private Reply<TxnResult> commitAtOnce(Txn txn) {
    return calls.unary(
        KVGrpc.getTxnMethod(), wire.request(txn), safety(txn), wire.resultOf(txn), discarded -> {});
  }

  /** Like {@link #commit} without times to live; see {@link Calls#unaryNotingRepeats}. */
  Reply<TxnResult> commit(Txn txn, boolean inline, Runnable onRepeat) {
    return calls.unaryNotingRepeats(
        KVGrpc.getTxnMethod(),
        wire.request(txn),
        safety(txn),
        wire.resultOf(txn),
        inline,
        onRepeat);
  }

  /** Like {@link #commit}; see {@link Calls#unaryInline}. */
  Reply<TxnResult> commitInline(Txn txn) {
    return commitInline(txn, calls.context().settings().requestTimeout());
  }

  /** The same with another timeout, which does not apply if a put has a time to live. */
  Reply<TxnResult> commitInline(Txn txn, Duration timeout) {
    return txn.expiringPuts().isEmpty()
        ? calls.unaryInline(
            KVGrpc.getTxnMethod(), wire.request(txn), safety(txn), wire.resultOf(txn), timeout)
        : commit(txn);
  }

  void clientClosed() {
    writes.clientClosed();
    calls.ignoredFailures().clientClosed();
  }

  private static RetrySafety safety(Txn txn) {
    return txn.readsOnly() ? RetrySafety.READ : RetrySafety.ofWrite(txn.isIdempotent());
  }

  /** Compacts the history before a revision. The server frees the space in the background. */
  public Reply<Header> compact(long revision) {
    return compact(revision, false);
  }

  /**
   * Compacts the history before a revision.
   *
   * @param physical whether the reply completes only when the server has removed the data
   */
  public Reply<Header> compact(long revision, boolean physical) {
    return calls.unary(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build(),
        RetrySafety.ONCE,
        response -> Header.of(response.getHeader()));
  }
}
