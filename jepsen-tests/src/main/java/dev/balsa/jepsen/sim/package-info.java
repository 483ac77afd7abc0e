/**
 * Simulates a whole cluster on one thread, in virtual time, from one seed.
 *
 * <pre>
 *   Schedule      virtual time: jumps to the next event
 *     Machine     disk, clock, process: production code of a member between SimEnvironment and SimNetwork
 *     Client      sends requests to the member's services and records the responses
 *     SimNemesis  starts and ends faults
 *   ManagedCluster    with --self-managing: addresses, DNS, MembershipFaults and MembershipChecks
 *   Invariants        check a member after every event that concerned it
 *   SeedRun           faults, then healing: the cluster must recover in time
 *   SimMain           seed after seed
 * </pre>
 *
 * <p>Nothing here may depend on anything but the seed: no clock, no hash order, no thread.
 * Randomness comes from {@link dev.balsa.jepsen.sim.SimRandom}, with a separate source for each
 * purpose. All events go into a hash, which must be the same for a seed on every machine.
 *
 * <p>To investigate a failure, look at its faults and state changes first, then at everything
 * around the event:
 *
 * <pre>
 *   jepsen-tests/bin/sim --seed 7 --trace --kinds fault,member,state
 *   jepsen-tests/bin/sim --seed 7 --trace --from 41200 --until 41277
 * </pre>
 */
package dev.balsa.jepsen.sim;
