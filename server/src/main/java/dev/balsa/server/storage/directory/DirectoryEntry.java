package dev.balsa.server.storage.directory;

import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Every entry of a member's directories; the manual shows those of the data directory. Other files
 * belong to the operator, and are never moved or deleted. A crash may leave any of these, and older
 * releases read them, so no name may change.
 */
public enum DirectoryEntry {
  MEMBER(Place.DATA, "member", "the member's files"),
  UNFINISHED(Place.DATA, "member.unfinished", "a member that `balsautl` is creating"),
  UNFINISHED_OLD(Place.DATA, "THIS-DIRECTORY-IS-INCOMPLETE", "marks an unfinished directory"),
  FIXTURES(Place.DATA, "fixtures", "the certificates of `--auto-tls`"),
  SET_ASIDE(
      Place.DATA,
      "removed-ID",
      "(damaged|unused|[0-9a-f]{1,16})\\+*",
      "former data; of `removed-damaged`, only the latest is kept"),
  SET_ASIDE_ORDER(Place.DATA, ".removing-ID", ".+", "tells the next start to set the data aside"),
  BEFORE_RECOVERY(
      Place.DATA,
      "before-recovery-REVISION",
      "[0-9]+\\.db(\\.age)?",
      "a backup with the history that `--force-new-cluster` has compacted; you may delete it"),
  RESTORING(Place.DATA, ".restoring", "an automatic restore that is under way"),
  RESTORED(Place.DATA, ".restored", "its result, which the next start moves in"),
  REBUILT(Place.DATA, ".rebuilt-MILLIS", "[0-9]{1,18}", "the time of a recent rebuild"),
  BACKUP_MOUNT(Place.DATA, ".balsa-backup-mount", "the mount point of the backups"),
  LOG(Place.MEMBER, "wal", "the log, unless `--wal-dir` is set"),
  STORE(Place.MEMBER, "store", "the keys in RocksDB, with the applied index"),
  RECEIVED_STORE(
      Place.MEMBER,
      "store-INDEX",
      "[0-9a-f]{16}",
      "a store that came as a snapshot, until the next start"),
  INCOMING_STORE(
      Place.MEMBER, "incoming-INDEX", "[0-9a-f]{16}", "a snapshot that is being received"),
  OUTGOING_STORE(Place.MEMBER, "copy-N", "[0-9]+", "a snapshot that is being sent"),
  DELETED_STORE(
      Place.MEMBER,
      "removed-NAME",
      "store(-[0-9a-f]{16})?|incoming-[0-9a-f]{16}|copy-[0-9]+",
      "one of these four that is being deleted"),
  DAMAGED(Place.MEMBER, "damaged", "damage that the running member has found"),
  DAMAGED_AT_START(Place.MEMBER, "damaged-at-start", "damage that the last start has found"),
  ADDRESS(Place.MEMBER, "address", "the last address, for a start without DNS"),
  UPLOADED_BACKUPS(Place.MEMBER, "uploaded-backups", "the backups that were uploaded"),
  ETCD_SNAP(Place.MEMBER, "snap", "etcd's store, or a note that Balsa has taken over"),
  ETCD_SNAP_IN_TRANSIT(Place.MEMBER, "snap.balsa", "that note during the takeover"),
  ETCD_KEPT(Place.MEMBER, "snap.etcd", "your own files from etcd's `snap`"),
  KEY_INDEX(Place.STORE, "key-index", "the saved key index; you may delete it"),
  HAS_LOG(Place.STORE, "has-log-N", "1", "a member has run with this store"),
  INDEPENDENT(
      Place.STORE, "independent-ID", "[0-9a-f]{16}", "this member counts when hashes are compared"),
  ETCD_SNAPSHOT(Place.STORE, "etcd.db", "a snapshot that etcd is sending"),
  SEGMENT(
      Place.LOG,
      "NAME",
      "[0-9a-f]{16}-[0-9a-f]{16}\\.wal(\\.broken)?",
      "`*.wal`: a segment, or the guard of an encrypted log; `*.wal.broken`: a copy from before a repair"),
  NEWEST_SEGMENT(Place.LOG, "newest-segment-N", "[0-9a-f]{16}", "shows the loss of that segment"),
  HISTORY(Place.LOG, "history-ID", "[0-9a-f]{14}", "identifies this founding of the cluster"),
  HISTORY_COPY(Place.LOG, "copy-of-history-ID", "[0-9a-f]{14}", "the same"),
  DUPLICATE(Place.LOG, "duplicate-N", "1", "another process has had this member's ID"),
  FORCE_USED(Place.LOG, "force-used-N", "1", "`--force-new-cluster` has acted, and is still set"),
  CLUSTER_FORMAT(
      Place.LOG, "cluster-format-N", "[1-9][0-9]{0,8}", "keeps out releases that are too old"),
  FOUNDING_FORMAT(
      Place.LOG, "founding-format-N", "[1-9][0-9]{0,8}", "the format that a founder asks for"),
  HEAP_SHARE(
      Place.LOG,
      "heap-share-BYTES",
      "[0-9]{1,19}(-light)?",
      "the last heap share; `-light` while little of it was used"),
  RETENTION(
      Place.LOG,
      "retention-ID",
      "([0-9a-f]{1,16}-){3}[01]",
      "a voter's retention that differs from this member's"),
  ARCHIVED(
      Place.LOG,
      "archived-POSITION",
      "[0-9a-f]{1,16}-[0-9a-f]{1,15}",
      "the archived log that this one continues, and up to which entry"),
  JOIN(Place.LOG, "join", "what `--balsa-join` remembers"),
  LOG_FROM_ETCD(Place.LOG, "balsa-log", "the new log during a takeover"),
  JVM_LOCK(Place.BOTH, "balsa.jvm.lock", "keeps out other members of the same JVM"),
  LOCK(Place.BOTH, "balsa.lock", "keeps out other servers and tools"),
  ENCRYPTION_KEYS(Place.BOTH, "encryption-keys", "the wrapped data keys"),
  TEMPORARY(
      Place.BOTH,
      "NAME",
      "(0|1|guard|rewriting|snap)\\.tmp|(join|encryption-keys|key-index)\\.new",
      "`*.tmp`, `*.new`: a file that is being written");

  /** The directory that holds an entry. */
  public enum Place {
    DATA,
    MEMBER,
    STORE,
    LOG,
    /** That of the member and that of the log. */
    BOTH
  }

  private final Place place;
  private final String label;
  private final String prefix;
  private final String pattern;
  private final String meaning;

  DirectoryEntry(Place place, String name, String meaning) {
    this(place, name, "", meaning);
  }

  /** The capitals at the end of the label stand for a value with this pattern. */
  DirectoryEntry(Place place, String label, String pattern, String meaning) {
    this.place = place;
    this.label = label;
    this.prefix = pattern.isEmpty() ? label : label.replaceFirst("[A-Z]+$", "");
    this.pattern = pattern;
    this.meaning = meaning;
  }

  public Place place() {
    return place;
  }

  /** The name, with capitals for its variable part. */
  public String label() {
    return label;
  }

  public String meaning() {
    return meaning;
  }

  /** The name with this variable part. */
  public String with(Object value) {
    return prefix + value;
  }

  /** The path of an entry with a fixed name. */
  public Path in(Path directory) {
    return directory.resolve(label);
  }

  public boolean matches(String name) {
    return name.startsWith(prefix) && name.substring(prefix.length()).matches(pattern);
  }

  /** The entries of this kind in a directory, which need not exist. */
  public List<Path> listIn(Disk disk, Path directory) throws IOException {
    return Directories.names(disk, directory).stream()
        .filter(this::matches)
        .map(directory::resolve)
        .toList();
  }

  /** Reads and writes an entry that is an empty file. */
  public MarkerFile marker(Disk disk, Path directory) {
    return new MarkerFile(disk, directory, prefix, pattern);
  }

  public static boolean isStore(String name) {
    return STORE.matches(name) || RECEIVED_STORE.matches(name);
  }

  /** Whether a name is that of a lock file, which stays where it is. */
  public static boolean isLock(String name) {
    return LOCK.matches(name) || JVM_LOCK.matches(name);
  }

  /** Whether a name is that of an entry in this place. */
  public static boolean isKnown(Place place, String name) {
    return Stream.of(values()).anyMatch(entry -> entry.place == place && entry.matches(name));
  }
}
