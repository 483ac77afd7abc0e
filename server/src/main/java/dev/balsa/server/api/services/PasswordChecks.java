package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.services.PasswordCache.Account;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Checks the passwords of log-ins, with as few bcrypt comparisons as is safe. Thread-safe.
 *
 * <p>The mere lack of a quick answer tells a caller that a guess is wrong. So <b>nothing depends on
 * a password until its log-in has one of the threads for bcrypt</b>, and a miss then runs bcrypt on
 * that thread, even if the call is cancelled. For the same reason, equal log-ins are not grouped
 * while they wait: among thousands of guesses, the right one would be answered together with the
 * real user's log-in. Each finds the other's result when its own turn comes.
 *
 * <p>An account has one turn at a time, which ends with its first miss. Accounts that the cache
 * knows queue for a thread directly. The others wait in a backlog that has only one place per
 * thread in that queue, so its length does not delay cheap log-ins.
 */
final class PasswordChecks {

  /** The memory for open calls is the real limit; this one bounds what remains of ended calls. */
  static final int MAX_WAITING = 65_536;

  /**
   * When callers give up in the backlog, the oldest calls are about to expire, too. This many turns
   * then go to the newest ones, before a caller that is still at the head is served.
   */
  private static final int NEWEST_FIRST_TURNS = 15;

  private static final String HMAC = "HmacSHA256";

  enum Verdict {
    RIGHT,
    WRONG,
    /** Known to be wrong, without a comparison of its own. */
    WRONG_AGAIN
  }

  /** A log-in that needs a check. Its methods must not throw. */
  interface LogIn {
    String password();

    void checked(Verdict verdict);

    void fail(Status status);
  }

  /**
   * @param number counts the arrivals
   * @param open supplies null once the call has ended
   */
  private record Waiter(long number, Supplier<LogIn> open) {}

  private final BackgroundQueue work;
  private final BiPredicate<String, ByteString> comparison;
  private final SecretKeySpec key;

  // Guarded by this, like the contents of each AccountQueue.
  private final PasswordCache cache;
  private final Map<Account, AccountQueue> queues = new LinkedHashMap<>();
  private final Deque<AccountQueue> backlog = new ArrayDeque<>();
  private int backlogTasks;
  private int newestFirstTurns;
  private int waiting;
  private long arrivals;

  /**
   * @param comparison compares a password with its stored hash
   * @param key a secret of this process, for the keyed hashes
   */
  PasswordChecks(
      BackgroundQueue work,
      BiPredicate<String, ByteString> comparison,
      PasswordCache cache,
      byte[] key) {
    this.work = work;
    this.comparison = comparison;
    this.cache = cache;
    this.key = new SecretKeySpec(key, HMAC);
  }

  /**
   * Checks a log-in in the background; false if too many wait already.
   *
   * @param open supplies the log-in, or null if its call has ended
   */
  boolean submit(Account account, RequestSource connection, Supplier<LogIn> open) {
    Runnable start = () -> {};
    synchronized (this) {
      if (waiting == MAX_WAITING) {
        return false;
      }
      boolean isFirst = !queues.containsKey(account);
      AccountQueue queue = queues.computeIfAbsent(account, AccountQueue::new);
      queue.add(connection, new Waiter(++arrivals, open));
      if (isFirst && cache.knows(account)) {
        start = () -> schedule(queue);
      } else if (isFirst) {
        backlog.add(queue);
        if (backlogTasks < work.runningMax()) {
          backlogTasks++;
          start = this::scheduleBacklog;
        }
      }
    }
    start.run();
    return true;
  }

  /** Lets go of ended calls, and of results that have expired or whose account is gone. */
  synchronized void sweep(Predicate<Account> exists) {
    cache.sweep(exists);
    queues.values().forEach(AccountQueue::dropEnded);
  }

  private void schedule(AccountQueue queue) {
    if (!work.submit(() -> () -> takeTurn(queue))) {
      refuse(queue);
    }
  }

  private void scheduleBacklog() {
    if (!work.submit(() -> this::serveBacklog)) {
      for (AccountQueue queue; (queue = pollBacklog()) != null; ) {
        refuse(queue);
      }
    }
  }

  private void serveBacklog() {
    AccountQueue queue = pollBacklog();
    if (queue != null) {
      takeTurn(queue);
      scheduleBacklog();
    }
  }

  /** The next account of the backlog. Null ends the caller's task. */
  private synchronized AccountQueue pollBacklog() {
    while (!backlog.isEmpty() && closeIfIdle(backlog.getFirst())) {
      backlog.removeFirst();
      newestFirstTurns = NEWEST_FIRST_TURNS;
    }
    while (!backlog.isEmpty() && closeIfIdle(backlog.getLast())) {
      backlog.removeLast();
    }
    if (backlog.isEmpty()) {
      backlogTasks--;
      newestFirstTurns = 0;
      return null;
    } else if (newestFirstTurns == 0) {
      return backlog.removeFirst();
    }
    newestFirstTurns--;
    return backlog.removeLast();
  }

  private synchronized boolean closeIfIdle(AccountQueue queue) {
    queue.dropEnded();
    return queue.byConnection.isEmpty() && queues.remove(queue.account, queue);
  }

  /** Checks the log-ins that have arrived so far, up to the first that needs a comparison. */
  private void takeTurn(AccountQueue queue) {
    long lastArrival = arrivals();
    boolean continues = true;
    for (Waiter waiter; continues && (waiter = poll(queue)) != null; ) {
      LogIn logIn = waiter.open().get();
      boolean wasCheap = logIn == null || check(queue, waiter.number(), logIn);
      continues = wasCheap && waiter.number() <= lastArrival;
    }
    if (endTurn(queue)) {
      schedule(queue);
    }
  }

  private synchronized long arrivals() {
    return arrivals;
  }

  private synchronized Waiter poll(AccountQueue queue) {
    return queue.poll();
  }

  /** Returns whether the account needs another turn. */
  private synchronized boolean endTurn(AccountQueue queue) {
    queue.rotate();
    return !closeIfIdle(queue);
  }

  private void refuse(AccountQueue queue) {
    do {
      for (Waiter waiter; (waiter = poll(queue)) != null; ) {
        LogIn logIn = waiter.open().get();
        if (logIn != null) {
          logIn.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS.status());
        }
      }
    } while (endTurn(queue));
  }

  /** Gives a log-in its verdict; returns whether that took no comparison. */
  private boolean check(AccountQueue queue, long number, LogIn logIn) {
    try {
      byte[] digest = digest(queue.account, logIn.password());
      Verdict known = lookUp(queue, number, digest);
      if (known != null) {
        logIn.checked(known);
        return true;
      }
      boolean matches = comparison.test(logIn.password(), queue.account.hash());
      remember(queue, digest, matches);
      logIn.checked(matches ? Verdict.RIGHT : Verdict.WRONG);
    } catch (GeneralSecurityException | RuntimeException e) {
      logIn.fail(StatusMapper.of(e));
    }
    return false;
  }

  /** The stored hash serves as a salt, so equal passwords of two users have different digests. */
  private byte[] digest(Account account, String password) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(HMAC);
    mac.init(key);
    mac.update(account.hash().toByteArray());
    return mac.doFinal(password.getBytes(StandardCharsets.UTF_8));
  }

  /** Null for a miss. */
  private synchronized Verdict lookUp(AccountQueue queue, long number, byte[] digest) {
    if (cache.isRight(queue.account, digest) || queue.lastRight.covers(number, digest)) {
      return Verdict.RIGHT;
    } else if (cache.isWrong(queue.account, digest) || queue.lastWrong.covers(number, digest)) {
      return Verdict.WRONG_AGAIN;
    }
    return null;
  }

  private synchronized void remember(AccountQueue queue, byte[] digest, boolean matches) {
    cache.add(queue.account, digest, matches);
    SharedResult result = new SharedResult(ByteString.copyFrom(digest), arrivals);
    if (matches) {
      queue.lastRight = result;
    } else {
      queue.lastWrong = result;
    }
  }

  /** A comparison for the log-ins that arrived before its end, even if the cache is off or full. */
  private record SharedResult(ByteString digest, long lastArrival) {
    static final SharedResult NONE = new SharedResult(ByteString.EMPTY, 0);

    boolean covers(long number, byte[] other) {
      return number <= lastArrival && MessageDigest.isEqual(digest.toByteArray(), other);
    }
  }

  /** The waiting log-ins of one account. Their connections take turns. */
  private final class AccountQueue {
    final Account account;
    final Map<RequestSource, Queue<Waiter>> byConnection = new LinkedHashMap<>();
    SharedResult lastRight = SharedResult.NONE;
    SharedResult lastWrong = SharedResult.NONE;
    private RequestSource lastServed;

    AccountQueue(Account account) {
      this.account = account;
    }

    void add(RequestSource connection, Waiter waiter) {
      byConnection.computeIfAbsent(connection, first -> new ArrayDeque<>(1)).add(waiter);
      waiting++;
    }

    /** Null if none waits. */
    Waiter poll() {
      if (byConnection.isEmpty()) {
        return null;
      }
      lastServed = byConnection.keySet().iterator().next();
      Queue<Waiter> waiters = byConnection.get(lastServed);
      if (waiters.size() == 1) {
        byConnection.remove(lastServed);
      }
      waiting--;
      return waiters.remove();
    }

    /** Moves the connection that was served last behind the others. */
    void rotate() {
      Queue<Waiter> waiters = byConnection.remove(lastServed);
      if (waiters != null) {
        byConnection.put(lastServed, waiters);
      }
    }

    void dropEnded() {
      for (Queue<Waiter> waiters : byConnection.values()) {
        waiting -= waiters.size();
        waiters.removeIf(waiter -> waiter.open().get() == null);
        waiting += waiters.size();
      }
      byConnection.values().removeIf(Queue::isEmpty);
    }
  }
}
