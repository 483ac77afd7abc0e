package dev.balsa.server.state.auth;

import dev.balsa.server.platform.env.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Tokens that every member keeps in memory: sixteen random letters, a dot, and the index of the log
 * entry of the log-in. They expire when they are not used for some time, and are lost when a member
 * restarts.
 *
 * <p>The index tells a lagging member how far it must catch up before it can verify a token. The
 * letters alone identify the token, because members do not agree on the index: since 3.6 etcd uses
 * that of the previous entry.
 */
final class SimpleTokens implements TokenProvider {

  /** Maximum number of tokens in memory; further log-ins are rejected. */
  static final int MAX_TOKENS = 250_000;

  private static final int LETTERS = 16;
  private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final long SWEEP_NANOS = 1_000_000_000L;

  private static final class Holder {
    final String user;
    volatile long endNanos;

    Holder(String user, long endNanos) {
      this.user = user;
      this.endNanos = endNanos;
    }
  }

  private final Clock clock;
  private final RandomGenerator secrets;
  private final long ttlNanos;

  /** By the letters of the tokens. The iteration order has no visible effect. */
  private final Map<String, Holder> holders = new ConcurrentHashMap<>();

  private final AtomicLong nextSweepNanos;

  /**
   * @param ttlNanos the TTL of a token since its last use
   */
  SimpleTokens(Clock clock, RandomGenerator secrets, long ttlNanos) {
    this.clock = clock;
    this.secrets = secrets;
    this.ttlNanos = ttlNanos;
    this.nextSweepNanos = new AtomicLong(clock.nanoTime() + SWEEP_NANOS);
  }

  @Override
  public String newPrefix() {
    if (holders.size() >= MAX_TOKENS) {
      sweep(clock.nanoTime()); // log-ins rejected here do not reach assign(), which also sweeps
      if (holders.size() >= MAX_TOKENS) {
        return null;
      }
    }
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
    long now = clock.nanoTime();
    holders.put(lettersOf(token), new Holder(user, now + ttlNanos));
    sweep(now);
  }

  /** Removes expired tokens, if the last sweep was some time ago. */
  private void sweep(long now) {
    long next = nextSweepNanos.get();
    if (now - next >= 0 && nextSweepNanos.compareAndSet(next, now + SWEEP_NANOS)) {
      // The order of removal has no visible effect.
      holders.values().removeIf(holder -> holder.endNanos - now < 0);
    }
  }

  @Override
  public void revoke(String user) {
    // The order of removal has no visible effect.
    holders.values().removeIf(holder -> holder.user.equals(user));
  }

  @Override
  public void clear() {
    holders.clear();
  }

  @Override
  public Caller callerOf(String token, long authRevision) {
    String letters = lettersOf(token);
    Holder holder = holders.get(letters);
    if (holder == null) {
      return null;
    }
    long now = clock.nanoTime();
    if (holder.endNanos - now < 0) {
      holders.remove(letters, holder);
      return null;
    }
    holder.endNanos = now + ttlNanos;
    return new Caller(holder.user, authRevision);
  }

  private static String lettersOf(String token) {
    int dot = token.indexOf('.');
    return dot < 0 ? token : token.substring(0, dot);
  }

  @Override
  public long knownFrom(String token) {
    int dot = token.indexOf('.');
    if (dot != LETTERS || holders.containsKey(lettersOf(token))) {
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

  /** The number of tokens in memory. */
  int size() {
    return holders.size();
  }
}
