/**
 * Runs applications with the real Java client against the simulated cluster, and checks what they
 * believe.
 *
 * <pre>
 *   ApplicationsMain    seed after seed
 *   AppRun              one seed: faults, then healing, then the final checks
 *     Application       a client in an AppProcess, with ProcessEnvironment and SimChannel
 *       Actor           one of its threads, which runs the code of a Workload
 *     AppNemesis        starts and ends the faults of AppFault
 *     Outages           in a failover run, fails one member at a time; Delays has the limits
 *     StoreMirror       what the store really holds
 *     Holders           who believes that it holds which lock
 * </pre>
 *
 * <p>Applications block as real ones do. Their threads are real, but only one runs at a time, and
 * the schedule decides which. So a run depends on its seed alone.
 *
 * <p>To add a workload, implement {@link dev.balsa.jepsen.apps.Workload} and name it in {@link
 * dev.balsa.jepsen.apps.WorkloadKind}; {@code CounterWorkload} is a short example.
 */
package dev.balsa.jepsen.apps;
