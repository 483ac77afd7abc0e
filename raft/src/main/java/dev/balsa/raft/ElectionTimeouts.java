package dev.balsa.raft;

import java.util.random.RandomGenerator;

/**
 * Randomized election timeouts in ticks. Each is drawn anew, so that members rarely campaign at the
 * same time.
 */
final class ElectionTimeouts {

  private final RaftConfig config;
  private final RandomGenerator random;
  private int campaignDelayTicks;

  ElectionTimeouts(RaftConfig config, RandomGenerator random) {
    this.config = config;
    this.random = random;
    this.campaignDelayTicks = config.patienceTicks();
  }

  /**
   * Sets whether {@code campaignDelayTicks} are added.
   *
   * @return whether that has changed
   */
  boolean setDelayed(boolean delayed) {
    int before = campaignDelayTicks;
    campaignDelayTicks = delayed ? config.patienceTicks() : 0;
    return campaignDelayTicks != before;
  }

  /** The time to wait for a leader, or for votes (Raft paper, section 5.2). */
  int election() {
    return config.electionTicks()
        + campaignDelayTicks
        + random.nextInt(config.electionSpreadTicks());
  }

  /**
   * For a follower that knows that the leader has exited. Only {@code campaignDelayTicks} and the
   * random part remain, which keeps the followers from campaigning at the same time.
   */
  int afterLeaderExit() {
    return 1 + campaignDelayTicks + random.nextInt(config.electionSpreadTicks());
  }

  /**
   * For a member that has rejected a candidate with an older log. That candidate cannot win, and
   * without this shorter timeout its next request could come first again.
   */
  int afterRejectedCandidate() {
    return shortTimeout();
  }

  /**
   * The time until a pre-vote is repeated: one or two heartbeats. A pre-vote is cheap, and a voter
   * that still trusted the failed leader may grant the next one.
   */
  int preVoteRetry() {
    int shortest = Math.max(1, config.electionTicks() / 10);
    return shortest + random.nextInt(shortest);
  }

  /**
   * For a member that has lost or abandoned an election while there is no leader: the full timeout
   * has already passed. Without pre-vote the full timeout applies again, because a member that
   * cannot win would otherwise keep the others from campaigning.
   */
  int afterLostElection() {
    return config.preVote() ? shortTimeout() : election();
  }

  private int shortTimeout() {
    int shortest = Math.max(1, config.electionTicks() / 4);
    return shortest + random.nextInt(2 * shortest);
  }
}
