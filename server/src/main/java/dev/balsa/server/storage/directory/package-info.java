/**
 * A member's directories: {@code DirectoryEntry} lists what they hold, {@code StartPolicy} decides
 * what a start does with that, and {@code DataMoves} sets data aside.
 *
 * <p>Data that are set aside move to {@code removed-…} in the data directory. Files on another file
 * system, such as a separate disk for the log, go to a {@code removed-…} inside their own
 * directory.
 */
package dev.balsa.server.storage.directory;
