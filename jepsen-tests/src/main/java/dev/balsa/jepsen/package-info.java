/**
 * Tests Balsa's guarantees: faults on real processes, and checkers that judge what clients saw.
 *
 * <p>{@code live} starts the server through its launcher, as users do, and kills it while clients
 * write. See the README of this module for the commands.
 *
 * <h2>Features and mistakes</h2>
 *
 * <p>Each seed of {@code sim}, and of {@code live} with random faults, selects the features of its
 * cluster: users, encryption, an audit log, backups, observers, or data from etcd. To choose them
 * yourself, use {@code --features all}, {@code --features none}, or a list such as {@code
 * --features users,audit}. In {@code sim}, the seed alone decides on observers.
 *
 * <p>The mistakes of operators are faults like the others, for example a {@code second-process} on
 * a member's directory, or a restart with {@code changed-flags}. Select them with {@code live
 * --nemesis} or {@code sim --mistakes}. A third of the self-managing seeds end with twins: servers
 * that began alone with the same flags, may share a backup directory, and then get one join list.
 *
 * <h2>The checkers</h2>
 *
 * <p>What clients observe is recorded as a history ({@code history}); {@code sim --history FILE}
 * saves one. {@code jepsen-tests/bin/check FILE} searches for one order of all operations that
 * explains every answer and every revision ({@code check}). It then checks watches, leases and the
 * members' final states against that order. If no order fits, it prints a minimal history that
 * shows why. Its exit code is 0 without a violation, 1 with one, 2 for bad input, and 3 if it
 * cannot decide.
 *
 * <p>In a new workload, let one client watch all keys. Otherwise unknown outcomes and unobserved
 * expiries of leases can leave the search undecided.
 *
 * <h2>Mutation testing</h2>
 *
 * <p>The profile {@code mutation} uses PIT's default mutators and only quick tests, so neither the
 * simulator nor the log's exhaustive crash and bit-flip tests. A mutant that no test reaches counts
 * as a survivor. On a busy machine a slow test also times out, so only a failed test proves that a
 * mutant is detected.
 */
package dev.balsa.jepsen;
