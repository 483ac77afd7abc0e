/**
 * Deprecated types that {@code BalsaServer.replica()} returns. The server itself does not use them.
 */
package dev.balsa.server.node;
