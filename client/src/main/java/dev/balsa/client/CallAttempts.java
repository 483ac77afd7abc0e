package dev.balsa.client;

/**
 * The attempts of one request, of which at most two are under way: the oldest, which may only be
 * slow, and the latest. Decides which of them ends the request. Thread-safe.
 */
final class CallAttempts {

  private CallAttempt<?, ?> oldest;
  private CallAttempt<?, ?> latest;
  private int copies = 1;
  private boolean ended;
  private boolean effectPossible;
  private boolean refusedForGood;

  /** Adds an attempt while none is under way; false if the request has ended. */
  synchronized boolean add(CallAttempt<?, ?> attempt) {
    if (!ended) {
      latest = attempt;
    }
    return !ended;
  }

  /** Adds an attempt beside one that is late; false if that is no longer the latest. */
  boolean addCopy(CallAttempt<?, ?> late, CallAttempt<?, ?> copy) {
    boolean displaced;
    synchronized (this) {
      if (!isLatest(late)) {
        return false;
      }
      displaced = oldest != null;
      oldest = displaced ? oldest : late;
      effectPossible |= displaced;
      latest = copy;
      copies++;
    }
    if (displaced) {
      late.abort();
    }
    return true;
  }

  synchronized boolean isLatest(CallAttempt<?, ?> attempt) {
    return !ended && attempt == latest;
  }

  /** Whether the result of this attempt still matters. */
  synchronized boolean isUnderWay(CallAttempt<?, ?> attempt) {
    return !ended && (attempt == latest || attempt == oldest);
  }

  /** One more than the number of attempts that were added beside another. */
  synchronized int copies() {
    return copies;
  }

  /**
   * Removes an attempt that has failed.
   *
   * @return whether it was the last one under way, so that the caller has to retry or give up
   */
  synchronized boolean remove(CallAttempt<?, ?> failed, boolean mayHaveHadEffect) {
    if (!isUnderWay(failed)) {
      return false;
    }
    effectPossible |= mayHaveHadEffect;
    latest = failed == latest ? oldest : latest;
    oldest = null;
    return latest == null;
  }

  /** Whether an attempt that has failed or is still under way may have been executed. */
  synchronized boolean mayHaveHadEffect() {
    return !refusedForGood && (effectPossible || latest != null);
  }

  /** Whether an attempt that has ended may have been executed. */
  synchronized boolean hasUnanswered() {
    return effectPossible;
  }

  /** Notes that the cluster has refused the write for good, whichever attempt reaches it. */
  synchronized void hadNoEffect() {
    refusedForGood = true;
  }

  /**
   * Ends the request, and cancels the attempts under way.
   *
   * @param winner the attempt that was answered; null for none
   * @return false if the request had ended before
   */
  boolean end(CallAttempt<?, ?> winner) {
    CallAttempt<?, ?> first;
    CallAttempt<?, ?> second;
    synchronized (this) {
      if (ended) {
        return false;
      }
      ended = true;
      first = oldest;
      second = latest;
    }
    if (first != null && first != winner) {
      first.abort();
    }
    if (second != null && second != winner) {
      second.abort();
    }
    return true;
  }
}
