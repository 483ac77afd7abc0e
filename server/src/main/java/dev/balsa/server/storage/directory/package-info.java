/**
 * A member's directories: {@code DirectoryEntry} lists what they hold, {@code StartPolicy} decides
 * what a start does with that, and {@code DataMoves} sets data aside.
 */
package dev.balsa.server.storage.directory;
