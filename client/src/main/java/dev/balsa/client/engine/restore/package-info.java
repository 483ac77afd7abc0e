/**
 * Detects that the cluster was restored from a backup or replaced, from the responses to a client.
 *
 * <p>{@code ClusterRestoredException} lists the corner cases.
 */
package dev.balsa.client.engine.restore;
