/**
 * The data behind {@code balsactl top} and the console's view of it: which keys, clients and users
 * cause the load. {@link dev.balsa.server.api.top.UsageMeter} samples calls, and finds the keys in
 * a request in the same way as the audit log.
 */
package dev.balsa.server.api.top;
