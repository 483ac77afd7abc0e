package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.RequestOp;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a release of etcd checks when it applies a transaction. Patch releases have changed this, so
 * members with different patch releases may end up with different data: etcd members should all be
 * upgraded to one patch release before a Balsa member joins them.
 *
 * <pre>
 *   checked since patch release                       3.4   3.5   3.6   3.7
 *   permissions of nested transactions                 42    28     9     0
 *   lease and previous value of puts                   44    30    11     0
 *   puts in nested transactions, if space is short      -    33    14     1
 *   attributes and version set by v3 requests           -     0     0     0
 *   reads, on members without a waiting client          -     -     -     0
 * </pre>
 *
 * @param checksNested whether the permissions of nested transactions are checked
 * @param checksWholePuts whether a put needs the same permissions as outside of a transaction
 * @param countsNested whether puts in nested transactions count as taking space
 * @param knowsV3ClusterRequests whether member attributes and the cluster version may be set by v3
 *     requests; older releases panic each time they read such an entry
 * @param checksReads whether a read at an unavailable revision makes a transaction fail on every
 *     member. In other releases it fails only on the member that got the request, and the members'
 *     data differ from then on
 */
public record EtcdRelease(
    boolean checksNested,
    boolean checksWholePuts,
    boolean countsNested,
    boolean knowsV3ClusterRequests,
    boolean checksReads) {

  /** All combinations that exist. */
  static final List<EtcdRelease> ALL =
      List.of(
          new EtcdRelease(false, false, false, true, true),
          new EtcdRelease(true, false, false, true, true),
          new EtcdRelease(true, true, false, true, true),
          new EtcdRelease(true, true, true, true, true));

  private static final int NEVER = Integer.MAX_VALUE;
  private static final int FIRST_MINOR = 4;
  private static final int FIRST_OWN_REQUEST = CommandKind.CLUSTER_VERSION_SET.fieldNumber();
  private static final int[] NESTED_SINCE = {42, 28, 9, 0};
  private static final int[] WHOLE_PUTS_SINCE = {44, 30, 11, 0};
  private static final int[] NESTED_COUNT_SINCE = {NEVER, 33, 14, 1};
  private static final int[] READS_SINCE = {NEVER, NEVER, NEVER, 0};
  private static final int[] OWN_REQUESTS_SINCE = {NEVER, 0, 0, 0};

  /**
   * Returns the release with this version.
   *
   * @param version such as {@code 3.4.23}, or {@code 3.7.0-rc.0}
   * @throws IllegalArgumentException if it is not a version
   */
  public static EtcdRelease of(String version) {
    String[] parts = version.split("[.+-]", 4);
    if (parts.length < 3) {
      throw new IllegalArgumentException("not a version: " + version);
    }
    int minor = Integer.parseInt(parts[1]);
    int patch = Integer.parseInt(parts[2]);
    return new EtcdRelease(
        isSince(NESTED_SINCE, minor, patch),
        isSince(WHOLE_PUTS_SINCE, minor, patch),
        isSince(NESTED_COUNT_SINCE, minor, patch),
        isSince(OWN_REQUESTS_SINCE, minor, patch),
        isSince(READS_SINCE, minor, patch));
  }

  /** Whether Balsa can share a cluster or a data directory with this version of etcd. */
  public static boolean isSupported(String version) {
    return version.matches("3\\.[4-7](\\..*)?");
  }

  /**
   * The newest patch release of a minor version that applies entries differently from the one
   * before; the assumption if no member can be asked.
   *
   * @param minor such as 4 for 3.4
   */
  public static String newestOf(int minor) {
    int line = Math.min(Math.max(minor - FIRST_MINOR, 0), NESTED_SINCE.length - 1);
    int newest = 0;
    for (int[] since : List.of(NESTED_SINCE, WHOLE_PUTS_SINCE, NESTED_COUNT_SINCE, READS_SINCE)) {
      newest = since[line] == NEVER ? newest : Math.max(newest, since[line]);
    }
    return "3." + (FIRST_MINOR + line) + "." + newest;
  }

  /**
   * The first release of a minor version, such as 3.4.0 for 3.4.23; the form of the cluster
   * version.
   */
  public static String minorOf(String version) {
    return version.replaceFirst("^(\\d+\\.\\d+)\\..*", "$1.0");
  }

  /**
   * Whether a member of this release can read an entry. If not, it panics when the entry is
   * committed, like all others of its release, and again at each start: such an entry must never be
   * proposed.
   */
  boolean canRead(EntryType type, byte[] data) {
    if (type != EntryType.NORMAL) {
      return type == EntryType.CONF_CHANGE;
    } else if (EtcdV2Request.read(data) != null) {
      return !knowsV3ClusterRequests;
    }
    CommandKind kind;
    try {
      kind = CommandKind.of(CommandCodec.decode(data));
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
    return kind != null
        && (!kind.isOwn() || kind == CommandKind.FINISH_MOVE)
        && (knowsV3ClusterRequests || kind.fieldNumber() < FIRST_OWN_REQUEST);
  }

  /**
   * Whether patch releases may apply an entry differently if permissions or alarms are in force.
   * Such an entry must not be applied if the release is unknown.
   */
  public static boolean mayDisagree(Entry entry) {
    if (entry.type() != EntryType.NORMAL || EtcdV2Request.read(entry.data()) != null) {
      return false;
    }
    try {
      InternalRaftRequest request = CommandCodec.decode(entry.data());
      return request.hasTxn()
          && Stream.of(request.getTxn().getSuccessList(), request.getTxn().getFailureList())
              .flatMap(List::stream)
              .anyMatch(EtcdRelease::mayDisagree);
    } catch (InvalidProtocolBufferException e) {
      return true;
    }
  }

  /** Whether permissions or alarms may be in force after this entry. */
  public static boolean mayEnableChecks(Entry entry) {
    if (entry.type() != EntryType.NORMAL || EtcdV2Request.read(entry.data()) != null) {
      return false;
    }
    try {
      InternalRaftRequest request = CommandCodec.decode(entry.data());
      return request.hasAuthEnable() || request.hasAlarm();
    } catch (InvalidProtocolBufferException e) {
      return true;
    }
  }

  private static boolean mayDisagree(RequestOp op) {
    return op.hasRequestTxn()
        || (op.hasRequestPut()
            && (op.getRequestPut().getLease() != 0 || op.getRequestPut().getPrevKv()));
  }

  private static boolean isSince(int[] patches, int minor, int patch) {
    int line = minor - FIRST_MINOR;
    return line >= 0 && (line >= patches.length || patch >= patches[line]);
  }
}
