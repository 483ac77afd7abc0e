/**
 * Compares Balsa's Java client with jetcd on the same server: {@code tools/bin/client-bench}.
 *
 * <p>It belongs to the tests so that jetcd does not become a published dependency. {@link
 * dev.balsa.tools.clients.ClientBench} starts a server and one JVM per client, and runs them in
 * turn, A B A B; {@link dev.balsa.tools.clients.ClientProcess} is the program in these JVMs. Each
 * client has its own JVM because a JIT compiler that has seen both would specialize for neither.
 *
 * <p>{@link dev.balsa.tools.clients.FailoverBench} is {@code bench failover}, which compares them
 * while a member fails.
 */
package dev.balsa.tools.clients;
