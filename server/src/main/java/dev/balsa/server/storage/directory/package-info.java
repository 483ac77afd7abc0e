/**
 * A member's directories: what they hold ({@link
 * dev.balsa.server.storage.directory.DirectoryEntry}), and how data are set aside ({@link
 * dev.balsa.server.storage.directory.DataMoves}).
 */
package dev.balsa.server.storage.directory;
