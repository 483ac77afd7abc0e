/**
 * A member's files: the {@code store}, its {@code backup}s, the {@code archive} of the log, and
 * their {@code encryption}.
 */
package dev.balsa.server.storage;
