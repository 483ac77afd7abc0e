package dev.balsa.server.storage.directory;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.storage.directory.DirectoryEntry.Place;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The data directory of a member and the directory of its log, neither of which need exist. Both,
 * and {@code member} between them, may be mount points or links.
 */
public record MemberFiles(Disk disk, Path dataDir, Path walDir) {

  public static MemberFiles of(Disk disk, BalsaConfig config) {
    return new MemberFiles(disk, config.dataDir(), config.walDir());
  }

  /** For a log in its default place. */
  public static MemberFiles of(Disk disk, Path dataDir) {
    return new MemberFiles(disk, dataDir, DirectoryEntry.LOG.in(DirectoryEntry.MEMBER.in(dataDir)));
  }

  /** For a member whose store has no directory. */
  public static MemberFiles ofLog(Disk disk, Path walDir) {
    return new MemberFiles(disk, walDir.resolve(Path.of("..", "..")).normalize(), walDir);
  }

  public Path memberDir() {
    return DirectoryEntry.MEMBER.in(dataDir);
  }

  public MemberFiles absolute() {
    return new MemberFiles(
        disk, dataDir.toAbsolutePath().normalize(), walDir.toAbsolutePath().normalize());
  }

  /** Whether the log is outside {@code member}, so that either may be there without the other. */
  public boolean hasSeparateLog() {
    return !absolute().walDir.startsWith(absolute().memberDir());
  }

  /** The directories of stores: that of the last start, then received ones by their index. */
  public List<Path> stores() throws IOException {
    return Directories.names(disk, memberDir()).stream()
        .filter(DirectoryEntry::isStore)
        .map(memberDir()::resolve)
        .toList();
  }

  /** The member's entries in {@code member}, without the locks and the log. */
  public List<Path> memberFiles() throws IOException {
    return files(memberDir(), Place.MEMBER).stream()
        .filter(file -> !absolute().walDir.startsWith(file.toAbsolutePath().normalize()))
        .toList();
  }

  /** The member's entries in the directory of its log, without the locks. */
  public List<Path> logFiles() throws IOException {
    return files(walDir, Place.LOG);
  }

  private List<Path> files(Path directory, Place place) throws IOException {
    return Directories.names(disk, directory).stream()
        .filter(
            name -> DirectoryEntry.isKnown(place, name) || DirectoryEntry.isKnown(Place.BOTH, name))
        .filter(name -> !DirectoryEntry.isLock(name))
        .map(directory::resolve)
        .toList();
  }

  /** The directories with data that {@link DataMoves} has set aside. */
  public List<Path> setAside() throws IOException {
    Set<Path> copies = new TreeSet<>();
    for (Path directory : List.of(absolute().dataDir, absolute().memberDir(), absolute().walDir)) {
      copies.addAll(DirectoryEntry.SET_ASIDE.listIn(disk, directory));
    }
    return List.copyOf(copies);
  }

  /** The same without the unused stores, which hold nothing. */
  public List<Path> formerData() throws IOException {
    String unused = DirectoryEntry.SET_ASIDE.with(DataMoves.UNUSED);
    return setAside().stream()
        .filter(copy -> !copy.getFileName().toString().startsWith(unused))
        .toList();
  }

  /**
   * Records that another process runs under this member's ID. That outlasts the process: restarted
   * during a partition, a copy could otherwise complete a second quorum.
   */
  public void markDuplicate(boolean isSo) throws IOException {
    DirectoryEntry.DUPLICATE.marker(disk, walDir).setNumber(isSo ? 1 : 0);
  }

  /** Names directories in a sentence. */
  public static String text(List<Path> directories) {
    return directories.stream().map(Path::toString).collect(Collectors.joining(" and "));
  }
}
