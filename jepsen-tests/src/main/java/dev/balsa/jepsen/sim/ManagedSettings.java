package dev.balsa.jepsen.sim;

/**
 * The settings that a seed determines for a cluster that manages its own membership.
 *
 * @param machines the number of machines at the start
 * @param zones the number of zones that the machines are spread over
 * @param ephemeralOneIn one in this many machines has temporary data; 0 for none
 * @param eventMillis the mean time between two {@link MembershipFaults}
 * @param onlyDnsFaults whether nothing fails but DNS, so that no member may lose its role
 * @param losesMajority whether the run ends with {@link LostMajority}
 */
record ManagedSettings(
    int voters,
    int machines,
    int zones,
    int ephemeralOneIn,
    boolean hasSecret,
    long voterTimeoutNanos,
    long observerTimeoutNanos,
    long eventMillis,
    boolean onlyDnsFaults,
    boolean losesMajority) {

  /**
   * @param electionNanos the maximum time until an election starts
   */
  static ManagedSettings draw(long seed, long electionNanos) {
    SimRandom random = SimRandom.of(seed, "self-managing");
    int voters = random.oneIn(10) ? 1 : random.oneIn(5) ? 5 : 3;
    int machines = voters + random.nextInt(voters == 3 ? 3 : 2);
    int zones = (int) random.between(1, 3);
    return new ManagedSettings(
        voters,
        machines,
        hasOnlyDnsFaults(seed) ? 1 : zones, // spreading voters over zones demotes healthy ones
        random.oneIn(4) ? (int) random.between(1, 2) : 0,
        random.oneIn(8),
        random.between(electionNanos / 2, 2 * electionNanos),
        random.between(electionNanos, 2 * electionNanos),
        random.logBetween(250, 1_500),
        hasOnlyDnsFaults(seed),
        random.oneIn(5));
  }

  /** The same cluster without the zones and temporary data for which members change roles. */
  ManagedSettings undisturbed() {
    return new ManagedSettings(
        voters,
        machines,
        1,
        0,
        hasSecret,
        voterTimeoutNanos,
        observerTimeoutNanos,
        eventMillis,
        false,
        false);
  }

  /** One machine with lasting data, from which a {@link Resizing} begins; absent members stay. */
  ManagedSettings resizing() {
    return new ManagedSettings(
        3, 1, zones, 0, hasSecret, voterTimeoutNanos, 0, eventMillis, false, false);
  }

  static boolean hasOnlyDnsFaults(long seed) {
    return SimRandom.of(seed, "only DNS fails").oneIn(12);
  }

  /**
   * The value of {@code --balsa-founders}. With fewer than a majority of the machines, two partial
   * answers from DNS could each found a cluster, and no member could know.
   */
  int founders() {
    return Math.max(voters, machines / 2 + 1);
  }
}
