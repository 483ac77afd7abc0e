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
 *
 * <p>A fault never destroys what recovery needs; {@code Fault} lists them.
 *
 * <p>A clean run shows that:
 *
 * <ul>
 *   <li>Raft's invariants held after every event, and members that had applied the same entries
 *       were in the same state.
 *   <li>No lease ended early, or later than guaranteed.
 *   <li>After the faults, the cluster elected a leader, accepted a write and delivered all events
 *       within a bounded time.
 *   <li>The checkers accept what the clients observed.
 * </ul>
 *
 * <p>{@code --self-managing} adds wiped disks, new addresses, scaling, wrong DNS answers and misuse
 * of {@code --force-new-cluster}. {@code MembershipChecks} lists what must hold there.
 *
 * <p>{@code --slow} checks that a slow cluster makes progress; you can combine it with {@code
 * --self-managing}. Round trips between members take up to 1.4 s. Syncs take up to 4 s on the
 * leader, a follower or all members. DNS takes 5 s, and processes get a fifth of a core. The
 * election timeout is four round trips plus two and a half syncs, and at least 1 s. A clean run
 * shows that:
 *
 * <ul>
 *   <li>Every request succeeded at its first attempt.
 *   <li>A client that renews like etcd's Go client lost no lease.
 *   <li>In a self-managing cluster a new member joined, and no member lost its role unless it was
 *       the only one with a slow disk.
 * </ul>
 */
package dev.balsa.jepsen.sim;
