/**
 * The other members: {@code discovery} finds them, and {@code peer} exchanges messages with them.
 */
package dev.balsa.server.cluster;
