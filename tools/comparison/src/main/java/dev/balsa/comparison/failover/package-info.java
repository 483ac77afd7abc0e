/**
 * Measures what an application sees while another of its instances, with a member of Balsa inside,
 * is killed or frozen. {@code bench failover} does the same for the clients of servers.
 */
package dev.balsa.comparison.failover;
