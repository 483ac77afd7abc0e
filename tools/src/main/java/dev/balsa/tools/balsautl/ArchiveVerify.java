package dev.balsa.tools.balsautl;

import dev.balsa.server.storage.archive.Archive;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Chunk;
import dev.balsa.server.storage.archive.ChunkHeader;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.LogSegmentName;
import dev.balsa.server.storage.restore.BackupFile;
import dev.balsa.server.storage.restore.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Verifies a directory of backups: the checksum of each file, and its content as far as it can be
 * read.
 */
final class ArchiveVerify {

  /** The result for an encrypted file without its key. */
  private static final String SEALED = "whole, encrypted";

  private final ArchiveDirectory directory;
  private final Identities identities;
  private final PrintWriter err;
  private final List<OutputFlags.Row> rows = new ArrayList<>();
  private final Set<String> checked = new HashSet<>();
  private boolean intact = true;

  /** Whether a running member has merged or deleted a file since it was listed. */
  private boolean removed;

  ArchiveVerify(BackupStore store, Identities identities, PrintWriter err) {
    this.directory = new ArchiveDirectory(store, identities);
    this.identities = identities;
    this.err = err;
  }

  List<OutputFlags.Row> run() throws IOException {
    if (directory.backups().isEmpty()) {
      throw new UtlException(directory.store() + " contains no backups (balsa-….db)");
    }
    Map<String, String> sealed = new TreeMap<>();
    do { // the files that have replaced the removed ones need a check, too
      removed = false;
      for (LogSegmentName name : directory.segments()) {
        note(name.text(), () -> check(name, sealed));
      }
      for (BackupName name : directory.backups()) {
        note(name.text(), () -> check(name, sealed.get(name.text())));
      }
    } while (removed);
    for (Archive.RestorePath restorePath : Archive.of(directory).restorePaths()) {
      if (!restorePath.obstacle().isEmpty()) {
        row(
            restorePath.backup().text(),
            "the log after this backup ends early: " + restorePath.obstacle());
        intact = false;
      }
    }
    return rows;
  }

  /** Whether no file is damaged or missing. */
  boolean isIntact() {
    return intact;
  }

  private interface Check {
    String run() throws IOException;
  }

  private void note(String file, Check check) throws IOException {
    if (!checked.add(file)) {
      return;
    }
    try {
      row(file, check.run());
    } catch (IOException | RuntimeException e) {
      if (directory.store().list().contains(file)) {
        row(file, e.getMessage());
        intact = false;
      } else {
        removed = true;
      }
    }
  }

  private void row(String file, String found) {
    rows.add(new OutputFlags.Row().put("FILE", "file", file).put("FOUND", "found", found));
  }

  private String check(LogSegmentName name, Map<String, String> sealed) throws IOException {
    long entries = 0;
    boolean opened = true;
    for (Chunk chunk : directory.read(name)) {
      ChunkHeader header = chunk.header();
      for (ChunkHeader.Backup backup : header.backups()) {
        sealed.put(backup.name(), backup.sha256());
      }
      opened &= !header.sealed() || !identities.isEmpty();
      entries += opened ? directory.entries(chunk).size() : header.entries();
    }
    return (opened ? "ok" : SEALED) + ", " + entries + " entries";
  }

  private String check(BackupName name, String sha256) throws IOException {
    Path file = directory.file(name);
    if (name.sealed() && identities.isEmpty()) {
      if (sha256 == null) {
        return "encrypted, and the log has no checksum for it: use --identity FILE to verify it";
      } else if (!sha256.equals(sha256(name.text()))) {
        throw new UtlException(file + " is damaged: its SHA-256 does not match the recorded one");
      }
      return SEALED;
    }
    try (BackupFile backup =
        BackupFile.open(directory.store(), name, identities, Path.of("").toAbsolutePath())) {
      backup.verifyChecksum(ProgressReporter.on(err));
      return "ok, "
          + backup.checkPages(ProgressReporter.on(err)).getOrDefault("key", 0L)
          + " revisions";
    }
  }

  private String sha256(String name) throws IOException {
    try (InputStream in = directory.store().open(name)) {
      return HexFormat.of()
          .formatHex(Sha256.of(in, directory.store().sizeBytes(name), ProgressReporter.on(err)));
    }
  }
}
