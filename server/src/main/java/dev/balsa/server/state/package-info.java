/**
 * The replicated state and the effect of each log entry on it: {@code apply} executes commands,
 * {@code auth} has users and permissions, and {@code history} the time of each revision. All
 * members must reach the same result, so applying an entry is deterministic.
 */
package dev.balsa.server.state;
