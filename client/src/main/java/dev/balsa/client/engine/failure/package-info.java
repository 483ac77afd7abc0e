/**
 * What it means that a call or a connection has failed, as values.
 *
 * <p>Only a member's own error, or the fact that no byte of the request has left the client, shows
 * that a write had no effect. No status, page or HTTP/2 frame of a proxy does.
 */
package dev.balsa.client.engine.failure;
