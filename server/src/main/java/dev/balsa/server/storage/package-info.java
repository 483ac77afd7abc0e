/**
 * A member's files: the {@code store}, its {@code backup}s, the {@code archive} of the log, their
 * {@code encryption}, and the {@code directory} that holds them.
 */
package dev.balsa.server.storage;
