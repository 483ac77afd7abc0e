package dev.balsa.client.engine.call;

/**
 * The attempts of one call, of which at most two are under way: the oldest, which may only be slow,
 * and the latest.
 */
final class CallAttempts {

  private Attempt<?, ?> oldest;
  private Attempt<?, ?> latest;
  private int copies = 1;
  private boolean begun;
  private boolean effectPossible;
  private boolean refusedForGood;

  boolean hasBegun() {
    return begun;
  }

  /** Null if none is under way. */
  Attempt<?, ?> latest() {
    return latest;
  }

  /** Null unless two are under way. */
  Attempt<?, ?> oldest() {
    return oldest;
  }

  /** Adds an attempt while none is under way. */
  void add(Attempt<?, ?> attempt) {
    begun = true;
    latest = attempt;
  }

  /** Sends an attempt beside one that is late. If two are under way, it displaces the latest. */
  void addCopy(Attempt<?, ?> copy, Step step) {
    boolean displaces = oldest != null;
    if (displaces) {
      step.add(new Effect.Cancel(latest, Attempt.GIVEN_UP));
    }
    step.add(new Effect.Send(copy));
    oldest = displaces ? oldest : latest;
    effectPossible |= displaces;
    latest = copy;
    copies++;
  }

  boolean isUnderWay(Attempt<?, ?> attempt) {
    return attempt == latest || attempt == oldest;
  }

  /** One more than the number of attempts that were added beside another. */
  int copies() {
    return copies;
  }

  /**
   * Removes an attempt that has failed.
   *
   * @return whether it was the last one under way
   */
  boolean remove(Attempt<?, ?> failed, boolean mayHaveHadEffect) {
    effectPossible |= mayHaveHadEffect;
    latest = failed == latest ? oldest : latest;
    oldest = null;
    return latest == null;
  }

  /** Whether an attempt that has failed or is still under way may have been executed. */
  boolean mayHaveHadEffect() {
    return !refusedForGood && (effectPossible || latest != null);
  }

  /** Whether an attempt that has ended may have been executed. */
  boolean hasUnanswered() {
    return effectPossible;
  }

  /** Notes that the cluster has refused the write for good, whichever attempt reaches it. */
  void hadNoEffect() {
    refusedForGood = true;
  }

  /**
   * Cancels the attempts under way.
   *
   * @param spared the attempt that was answered; null for none
   */
  void cancel(Attempt<?, ?> spared, String reason, Step step) {
    if (oldest != null && oldest != spared) {
      step.add(new Effect.Cancel(oldest, reason));
    }
    if (latest != null && latest != spared) {
      step.add(new Effect.Cancel(latest, reason));
    }
  }
}
