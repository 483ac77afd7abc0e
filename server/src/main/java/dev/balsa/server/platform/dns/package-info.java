/** The DNS queries that Go's resolver offers and {@link java.net.InetAddress} does not. */
package dev.balsa.server.platform.dns;
