/**
 * Times the calls that applications make on each request, to find those that cost more than their
 * round trips or grow with the data.
 *
 * <p>One member with a synced log has a map of 1,000 records, and another one of a million. Each has
 * an embedded client, and a remote one that is in the same JVM but uses TCP on the loopback address.
 * The four take turns with each call, on one thread and with random IDs. A cell is the median of
 * five turns, each of which gives the median of its calls.
 */
package dev.balsa.comparison.calls;
