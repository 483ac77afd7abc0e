package dev.balsa.server.storage.backup;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.retry.RetryCodec;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Creates the two buckets that are not copied unchanged: {@code meta} and {@code cluster}. */
final class EtcdMeta {

  /**
   * The records that have the same name and content in etcd, and some that etcd ignores: they
   * decide by which rules the archived log after a backup is applied, and have the number of
   * voters.
   */
  private static final List<String> COPIED =
      List.of(
          "consistent_index",
          "term",
          "scheduledCompactRev",
          "finishedCompactRev",
          ClusterFormat.RECORD,
          ClusterState.MOVE_FINISHED,
          ClusterState.AUTOPILOT);

  private static final String CLUSTER_VERSION = "clusterVersion";
  private static final int FIRST_MINOR_WITH_STORAGE_VERSION = 6;

  private EtcdMeta() {}

  /** The records of {@code meta}. */
  static SortedMap<byte[], byte[]> meta(BackendSnapshot snapshot, String version) {
    SortedMap<byte[], byte[]> records = new TreeMap<>(Arrays::compareUnsigned);
    for (String name : COPIED) {
      byte[] value = snapshot.get(Space.META, bytes(name));
      if (value != null) {
        records.put(bytes(name), value);
      }
    }
    try (BackendSnapshot.Cursor cursor = snapshot.cursor(Space.META)) {
      while (cursor.next()) {
        if (RetryCodec.ownsKey(cursor.key())) { // the archived log may repeat a write of the backup
          records.put(cursor.key(), cursor.value());
        }
      }
    }
    records.put(bytes("confState"), bytes(confState(members(snapshot))));
    if (minor(version) >= FIRST_MINOR_WITH_STORAGE_VERSION || major(version) > 3) {
      records.put(bytes("storageVersion"), bytes(minorRelease(version)));
    }
    return records;
  }

  /** The records of {@code cluster}. */
  static SortedMap<byte[], byte[]> cluster(BackendSnapshot snapshot, String version) {
    SortedMap<byte[], byte[]> records = new TreeMap<>(Arrays::compareUnsigned);
    try (BackendSnapshot.Cursor cursor = snapshot.cursor(Space.CLUSTER)) {
      while (cursor.next()) {
        records.put(cursor.key(), cursor.value());
      }
    }
    // An etcd that finds a cluster version above its own refuses to start.
    records.computeIfPresent(
        bytes(CLUSTER_VERSION),
        (name, stored) -> {
          String text = new String(stored, StandardCharsets.UTF_8);
          return isNewer(text, version) ? bytes(minorRelease(version)) : stored;
        });
    return records;
  }

  private static List<MemberInfo> members(BackendSnapshot snapshot) {
    List<MemberInfo> members = new ArrayList<>();
    try (BackendSnapshot.Cursor cursor = snapshot.cursor(Space.MEMBERS)) {
      while (cursor.next()) {
        members.add(MemberJson.decode(cursor.value()).member());
      }
    }
    return members;
  }

  /** {@code raftpb.ConfState} in etcd's JSON format. */
  private static String confState(List<MemberInfo> members) {
    JsonArray voters = new JsonArray();
    JsonArray learners = new JsonArray();
    for (MemberInfo member : members) {
      BigInteger id = new BigInteger(Long.toUnsignedString(member.id()));
      (member.learner() ? learners : voters).add(id);
    }
    JsonObject state = new JsonObject();
    state.add("voters", voters);
    if (!learners.isEmpty()) {
      state.add("learners", learners);
    }
    state.addProperty("auto_leave", false);
    return state.toString();
  }

  private static boolean isNewer(String version, String than) {
    return major(version) > major(than)
        || (major(version) == major(than) && minor(version) > minor(than));
  }

  /** The first release of the same minor version, such as 3.7.0 for 3.7.2. */
  static String minorRelease(String version) {
    return major(version) + "." + minor(version) + ".0";
  }

  private static int major(String version) {
    return Integer.parseInt(version.split("\\.", -1)[0]);
  }

  private static int minor(String version) {
    return Integer.parseInt(version.split("\\.", -1)[1]);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
