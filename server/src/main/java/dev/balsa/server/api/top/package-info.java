/**
 * The data behind {@code balsactl top} and the console's view of it: which keys, clients and users
 * cause the load. {@link dev.balsa.server.api.top.UsageMeter} samples calls, and finds the keys in
 * a request in the same way as the audit log.
 *
 * <p>A client's CPU time does not include the work that all clients share: the log, replication and
 * the network. Under high load, members measure only a sample of the requests, and may miss a quiet
 * client.
 */
package dev.balsa.server.api.top;
