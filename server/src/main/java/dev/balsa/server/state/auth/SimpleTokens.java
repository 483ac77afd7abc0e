package dev.balsa.server.state.auth;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.ByteString;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.auth.TokenHolders.Holder;
import dev.balsa.server.state.command.TokenUsesProto.TokenUse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Tokens that every member keeps in memory: sixteen random letters, a dot, and the index of the log
 * entry of the log-in. They expire when they are not used for some time. Their use is reported to
 * the {@link TokenTable}, from which a member restores those that it lacks.
 *
 * <p>A member that applies a log-in late gives the token a whole TTL, as in etcd: it cannot tell
 * that from a clock that differs. But it reports no use of a token that has expired on the other
 * members, where the report would make it valid again.
 *
 * <p>The index tells a lagging member how far it must catch up before it can verify a token. The
 * letters alone identify the token, because members do not agree on the index: since 3.6 etcd uses
 * that of the previous entry.
 */
final class SimpleTokens implements TokenProvider {

  /** Maximum number of tokens in memory, however large the heap is. */
  static final int MAX_TOKENS = 250_000;

  /** Tokens may take the heap divided by this. */
  private static final int HEAP_DIVISOR = 5;

  private static final int LETTERS = 16;
  private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final long SWEEP_NANOS = 1_000_000_000L;

  /** A token in constant use is reported this often within its TTL. */
  private static final int REPORTS_PER_TTL = 10;

  private static final int REPORT_BYTES = 32 << 10;

  private final Clock clock;
  private final RandomGenerator secrets;
  private final long ttlNanos;
  private final TokenHolders holders;
  private final EndedTokens ended = new EndedTokens();

  /** The letters of the tokens whose report is due. */
  private final NavigableSet<String> unreported = new ConcurrentSkipListSet<>();

  private final AtomicLong nextSweepNanos;

  /**
   * @param ttlNanos the TTL of a token since its last use
   * @param heapBytes the member's heap, which limits the number of tokens
   */
  SimpleTokens(Clock clock, RandomGenerator secrets, long ttlNanos, long heapBytes) {
    long fitting = Math.min(MAX_TOKENS, heapBytes / HEAP_DIVISOR / TokenHolders.TOKEN_BYTES);
    this.holders =
        new TokenHolders(Math.max(TokenTable.MAX_TOKENS, (int) fitting), clock.nanoTime());
    this.clock = clock;
    this.secrets = secrets;
    this.ttlNanos = ttlNanos;
    this.nextSweepNanos = new AtomicLong(clock.nanoTime() + SWEEP_NANOS);
  }

  @Override
  public String newPrefix() {
    StringBuilder prefix = new StringBuilder(LETTERS);
    synchronized (secrets) {
      for (int i = 0; i < LETTERS; i++) {
        prefix.append(ALPHABET.charAt(secrets.nextInt(ALPHABET.length())));
      }
    }
    return prefix.toString();
  }

  @Override
  public String issue(String user, long authRevision, String kept) {
    return kept;
  }

  @Override
  public void assign(String user, String token) {
    assign(user, token, clock.wallMillis() + NANOSECONDS.toMillis(ttlNanos));
  }

  @Override
  public void assign(String user, String token, long expiresMillis) {
    long now = clock.nanoTime();
    Holder holder = new Holder(lettersOf(token), user, now + ttlNanos, expiresMillis);
    long leftNanos = MILLISECONDS.toNanos(Math.max(0, expiresMillis - clock.wallMillis()));
    holder.reportedEndNanos = now + Math.min(ttlNanos, leftNanos);
    sweep(now);
    holders.add(holder, now);
  }

  /** Removes expired tokens, if the last sweep was some time ago. */
  private void sweep(long now) {
    long next = nextSweepNanos.get();
    if (now - next >= 0 && nextSweepNanos.compareAndSet(next, now + SWEEP_NANOS)) {
      holders.removeExpired(now);
    }
  }

  @Override
  public void revoke(String user) {
    holders.removeUser(user);
  }

  @Override
  public boolean endHere(String token) {
    String letters = lettersOf(token);
    if (holders.get(letters) == null) {
      return false;
    }
    ended.add(letters);
    return true;
  }

  @Override
  public void clear() {
    holders.clear();
  }

  @Override
  public Caller callerOf(String token, long authRevision) {
    Holder holder = use(token);
    return holder == null ? null : new Caller(holder.user, authRevision);
  }

  @Override
  public void prolong(String token) {
    use(token);
  }

  /** Returns null if the token is not valid. */
  private Holder use(String token) {
    String letters = lettersOf(token);
    Holder holder = holders.get(letters);
    if (holder == null || ended.contains(letters)) {
      return null;
    }
    long now = clock.nanoTime();
    if (holder.endNanos - now < 0) {
      return null;
    }
    holder.endNanos = now + ttlNanos;
    long nowMillis = clock.wallMillis();
    if (nowMillis <= holder.sharedEndMillis) {
      holder.sharedEndMillis = nowMillis + NANOSECONDS.toMillis(ttlNanos);
    }
    if (holder.endNanos - holder.reportedEndNanos > ttlNanos / REPORTS_PER_TTL) {
      holder.reportedEndNanos = holder.endNanos;
      unreported.add(letters);
    }
    return holder;
  }

  @Override
  public List<TokenUse> usesOfLogIn(String user, String prefix) {
    return List.of(useOf(prefix, user, ttlNanos));
  }

  @Override
  public List<TokenUse> takeUses(Function<ByteString, TokenUse> table) {
    sweep(clock.nanoTime());
    List<TokenUse> uses = new ArrayList<>();
    int bytes = 0;
    for (String letters; bytes < REPORT_BYTES && (letters = unreported.pollFirst()) != null; ) {
      Holder holder = holders.get(letters);
      if (holder != null && isValidElsewhere(holder, table.apply(digestOf(letters)))) {
        TokenUse use = useOf(letters, holder.user, holder.endNanos - clock.nanoTime());
        holder.sharedEndMillis = use.getExpiresMillis();
        uses.add(use);
        bytes += use.getSerializedSize();
      }
    }
    return uses;
  }

  private boolean isValidElsewhere(Holder holder, TokenUse stored) {
    long now = clock.wallMillis();
    return now <= holder.sharedEndMillis || (stored != null && now <= stored.getExpiresMillis());
  }

  private TokenUse useOf(String letters, String user, long remainingNanos) {
    long expires = clock.wallMillis() + NANOSECONDS.toMillis(remainingNanos);
    return TokenUse.newBuilder()
        .setDigest(digestOf(letters))
        .setUser(user)
        .setUsedMillis(expires - NANOSECONDS.toMillis(ttlNanos))
        .setExpiresMillis(expires)
        .build();
  }

  @Override
  public void restore(String token, TokenUse last) {
    long now = clock.wallMillis();
    // A clock that was far ahead must not make a token last.
    long idleNanos = MILLISECONDS.toNanos(Math.abs(now - last.getUsedMillis()));
    if (now <= last.getExpiresMillis()
        && idleNanos <= ttlNanos
        && !ended.contains(lettersOf(token))) {
      long nanos = clock.nanoTime();
      long end = nanos + ttlNanos - idleNanos;
      holders.add(
          new Holder(lettersOf(token), last.getUser(), end, last.getExpiresMillis()), nanos);
    }
  }

  /** What stands for a token in the table. */
  static ByteString digestOf(String token) {
    try {
      return ByteString.copyFrom(
          MessageDigest.getInstance("SHA-256")
              .digest(lettersOf(token).getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static String lettersOf(String token) {
    int dot = token.indexOf('.');
    return dot < 0 ? token : token.substring(0, dot);
  }

  @Override
  public long knownFrom(String token) {
    int dot = token.indexOf('.');
    if (dot != LETTERS || holders.get(lettersOf(token)) != null) {
      return 0;
    }
    try {
      long index = Long.parseLong(token, dot + 1, token.length(), 10);
      return index < 0 || index == Long.MAX_VALUE
          ? 0
          : index + 1; // etcd names the entry before the log-in
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  @Override
  public long heapBytes() {
    return (long) size() * TokenHolders.TOKEN_BYTES;
  }

  /** The number of tokens in memory. */
  int size() {
    return holders.size();
  }
}
