package dev.balsa.server.etcdcompat.takeover;

import dev.balsa.mvcc.bolt.BoltCursor;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.wal.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/** Reads the store of a stopped etcd. */
final class EtcdStore implements Closeable {

  private static final String UNDECIDED_VERSION = "3.0.0";
  private static final int OLDEST_MINOR = 4;

  /** Progress is reported in steps of this many pages. */
  private static final long PAGES_PER_STEP = 1 << 14;

  private final Path path;
  private final BoltFile file;

  private EtcdStore(Path path, BoltFile file) {
    this.path = path;
    this.file = file;
  }

  /**
   * Opens the store that etcd would use at its next start.
   *
   * @param markIndex the log index up to which the store must have applied the log
   * @param received the path of the last store received from the leader
   * @throws StartException if neither store has applied the log that far
   */
  static EtcdStore open(Disk disk, Path path, Path received, long markIndex) throws IOException {
    EtcdStore store = new EtcdStore(path, BoltFile.open(path));
    if (store.appliedIndex() >= markIndex) {
      return store;
    }
    long applied = store.appliedIndex();
    store.close();
    if (!disk.exists(received)) {
      throw new StartException(
          "etcd's store in %s has applied the log up to index %d, but the log starts at %d: they do not belong together"
              .formatted(path, applied, markIndex));
    }
    return new EtcdStore(received, BoltFile.open(received));
  }

  BoltFile file() {
    return file;
  }

  /** The store's applied index. */
  long appliedIndex() throws IOException {
    byte[] index = get("meta", "consistent_index");
    return index == null || index.length != Long.BYTES ? 0 : ByteBuffer.wrap(index).getLong();
  }

  /**
   * The minor version of the etcd that wrote the store last: 4 for 3.4. In a restored file other
   * fields may come from the original etcd, so the cluster version is preferred.
   *
   * @param clusterVersion the cluster version according to the log; null if the log has none
   * @throws StartException if this version is not supported
   */
  int minor(String clusterVersion) throws IOException {
    String version = clusterVersion == null ? text("cluster", "clusterVersion") : clusterVersion;
    version = version == null ? text("meta", "storageVersion") : version;
    if (version == null) {
      return get("meta", "confState") == null ? OLDEST_MINOR : OLDEST_MINOR + 1;
    }
    if (version.equals(UNDECIDED_VERSION)) {
      throw new StartException(
          path
              + " has the cluster version 3.0.0, which etcd uses until all members have been up"
              + " together: start etcd again, and wait until /version shows a newer \"etcdcluster\";"
              + " if that etcd is older than 3.4, upgrade it first");
    }
    if (!EtcdRelease.isSupported(version)) {
      boolean isOlder = version.matches("[0-2]\\..*|3\\.[0-3]\\..*");
      throw new StartException(
          path
              + " belongs to a cluster of etcd "
              + version
              + "; only 3.4 to 3.7 are supported: "
              + (isOlder
                  ? "upgrade that etcd first"
                  : "use a newer release of Balsa, or downgrade that etcd first"));
    }
    return Integer.parseInt(version.split("\\.", -1)[1]);
  }

  private String text(String bucket, String name) throws IOException {
    byte[] value = get(bucket, name);
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  /** Whether permissions or alarms are in force, so that they affect how entries are applied. */
  boolean hasAuthOrAlarms() throws IOException {
    byte[] enabled = get("auth", "authEnabled");
    return (enabled != null && enabled.length == 1 && enabled[0] == 1)
        || file.cursor("alarm", null).next();
  }

  private byte[] get(String bucket, String name) throws IOException {
    byte[] key = name.getBytes(StandardCharsets.US_ASCII);
    BoltCursor cursor = file.cursor(bucket, key);
    return cursor.next() && Arrays.equals(cursor.key(), key) ? cursor.value() : null;
  }

  /** The members, the removed members and the cluster version. */
  ClusterSnapshot members() throws IOException {
    List<MemberInfo> members = new ArrayList<>();
    BoltCursor cursor = file.cursor("members", null);
    while (cursor.next()) {
      members.add(MemberJson.decode(cursor.value()).member());
    }
    List<Long> removed = new ArrayList<>();
    cursor = file.cursor("members_removed", null);
    while (cursor.next()) {
      removed.add(Long.parseUnsignedLong(new String(cursor.key(), StandardCharsets.UTF_8), 16));
    }
    return new ClusterSnapshot(members, removed, List.of(), text("cluster", "clusterVersion"));
  }

  /**
   * The size of the store.
   *
   * @param bytes bytes of the pages in use; the file also has unused pages
   */
  record Size(long records, long bytes) {}

  /** Checks every page. */
  Size check(LongConsumer progress) throws IOException {
    long[] pages = {0};
    long records =
        file
            .check(
                seen -> {
                  pages[0] = seen;
                  progress.accept(seen);
                })
            .values()
            .stream()
            .mapToLong(Long::longValue)
            .sum();
    long pageBytes = file.sizeBytes() / file.pages();
    return new Size(records, Math.min(file.pages(), pages[0] + PAGES_PER_STEP) * pageBytes);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
