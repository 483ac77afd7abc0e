/** Builds gRPC's channels, and owns their event loops and sockets. */
package dev.balsa.client.engine.transport;
