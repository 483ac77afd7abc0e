package dev.balsa.server.storage.encryption;

import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds data that a member has set aside, and that are in plain text or can be read with a replaced
 * key. They are never rewritten, because they may be damaged.
 */
record ExposedCopies(Disk plainDisk, Path dataDir, Path walDir) {

  /** The copies that are not fully encrypted under this key of the operator. */
  List<Path> notUnder(String operatorKey) throws IOException {
    List<Path> exposed = new ArrayList<>();
    for (Path copy : new MemberFiles(plainDisk, dataDir, walDir).formerData()) {
      if (!isUnder(operatorKey, DirectoryEntry.MEMBER.in(copy)) && !isUnder(operatorKey, copy)) {
        exposed.add(copy);
      }
    }
    DirectoryEntry.BEFORE_RECOVERY.listIn(plainDisk, dataDir).stream()
        .filter(backup -> backup.toString().endsWith(".db"))
        .forEach(exposed::add);
    return exposed;
  }

  private boolean isUnder(String operatorKey, Path directory) throws IOException {
    KeyRing ring = KeyRing.readIntact(plainDisk, directory);
    return ring != null && ring.isSettled() && ring.keys().get(0).wrappedBy().equals(operatorKey);
  }
}
