/**
 * Detects that the cluster was restored from a backup or replaced, from the responses to a client.
 */
package dev.balsa.client.engine.restore;
