/**
 * A cluster of real server processes, whose network and clocks can be changed from outside.
 *
 * <p>{@link dev.balsa.programs.ServerProcess} is one server: it can be started, killed, paused and
 * asked to stop. {@link dev.balsa.programs.cluster.LiveCluster} is a cluster in which each member
 * advertises the address of a proxy, so that {@link dev.balsa.programs.cluster.Links} can cut, hold
 * or delay the traffic between two members, separately for each direction:
 *
 * <pre>
 *   m0 ─┐                           ┌─▶ proxy of m2 ─▶ m2 listens
 *       ├─▶ proxy of m1 ─▶ m1 listens
 *   m2 ─┘
 *
 *   who connected to a proxy?   the kernel's tables name the process behind a source port
 *   link m0 → m1                what m0 sends on connections it opened to m1's proxy,
 *                               and what m0 answers on connections m1 opened to m0's proxy
 * </pre>
 *
 * <p>The proxies do not interpret the bytes, so this harness works with any server that accepts
 * etcd's flags.
 */
package dev.balsa.programs.cluster;
