package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * What a member remembers about founding and joining: a CRC-32C, then a {@link Stored}. The file
 * lies beside the log, so that both are lost together. Written by the joiner's agent only.
 */
final class JoinFile {

  private static final String NAME = DirectoryEntry.JOIN.label();

  private final Disk disk;
  private final Path directory;
  private volatile Stored content;

  private JoinFile(Disk disk, Path directory, Stored content) {
    this.disk = disk;
    this.directory = directory;
    this.content = content;
  }

  /**
   * Reads the file, if there is one.
   *
   * @param hasLog without a log, the IDs of a member that has run are not used again
   */
  static JoinFile open(Disk disk, Path directory, boolean hasLog) throws IOException {
    Path path = directory.resolve(NAME);
    Stored stored = disk.exists(path) ? read(disk, path) : Stored.getDefaultInstance();
    boolean lostLog = !hasLog && stored.getMemberId() != 0;
    return new JoinFile(disk, directory, lostLog ? Stored.getDefaultInstance() : stored);
  }

  /** Reads the file of a damaged member, which may be the damaged one. */
  static JoinFile openDamaged(Disk disk, Path directory) throws IOException {
    try {
      return open(disk, directory, true);
    } catch (StartException | DamagedBlockException unreadable) {
      return new JoinFile(disk, directory, Stored.newBuilder().setRequiresProof(true).build());
    }
  }

  /** The members that the data which were set aside here have known. */
  static List<Peer> formerPeers(MemberFiles files) throws IOException {
    List<Peer> peers = new ArrayList<>();
    for (Path copy : files.setAside()) {
      for (Path log :
          List.of(copy, DirectoryEntry.LOG.in(copy), MemberFiles.of(files.disk(), copy).walDir())) {
        peers.addAll(openDamaged(files.disk(), log).content().getPeersList());
      }
    }
    return peers;
  }

  /** The URLs of the other members when this one last ran. */
  Set<String> peerUrls() {
    Set<String> urls = new TreeSet<>();
    content.getPeersList().forEach(peer -> urls.addAll(peer.getUrlsList()));
    return urls;
  }

  private static Stored read(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Access.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.sizeBytes()));
      int count = 1;
      while (bytes.hasRemaining() && count > 0) {
        count = file.read(bytes, bytes.position());
      }
      if (bytes.capacity() >= Integer.BYTES) {
        byte[] body = Arrays.copyOfRange(bytes.array(), Integer.BYTES, bytes.capacity());
        if (bytes.getInt(0) == checksum(body)) {
          return Stored.parseFrom(body);
        }
      }
      throw new StartException(
          path + " is damaged: delete it, and start the member again",
          new DataDamagedException("its file \"join\" is damaged"));
    }
  }

  private static int checksum(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body);
    return (int) crc.getValue();
  }

  Stored content() {
    return content;
  }

  /** Replaces the content atomically and durably. */
  void write(Stored.Builder changed) throws IOException {
    Stored next = changed.build();
    if (next.equals(content)) {
      return;
    }
    Directories.createDurably(disk, directory);
    byte[] body = next.toByteArray();
    ByteBuffer bytes =
        ByteBuffer.allocate(Integer.BYTES + body.length).putInt(checksum(body)).put(body);
    Directories.replaceFile(
        disk, directory.resolve(NAME), directory.resolve(NAME + ".new"), bytes.array());
    content = next;
  }
}
