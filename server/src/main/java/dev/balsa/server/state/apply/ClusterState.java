package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.AlarmMember;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmType;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.ConfChange;
import dev.balsa.raft.Members;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.command.AutopilotProto.Update;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import dev.balsa.server.state.retry.RetryCache;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The replicated state of the cluster itself: members, alarms, version, retry cache.
 *
 * <p>Apply thread only; {@link #snapshot()} may be read from any thread. Every change is written in
 * the store's open batch, so it becomes durable together with its applied index.
 *
 * <p>[INVARIANT] The members here are Raft's configuration, at every applied index. This list is
 * authoritative: Raft starts from it, follows it with every applied entry (an entry that was
 * refused here changes nothing there), and continues from the list in a received snapshot. The
 * configuration is never derived from the log's entries again, because the log does not show which
 * of them were refused. The node agent compares the two after every change.
 */
public final class ClusterState {

  /**
   * The record that marks a finished move from etcd. It is in {@code meta}, which is not imported
   * from etcd: an etcd that was restored from a backup has it, too, and a new move begins there.
   */
  public static final String MOVE_FINISHED = "balsaMoveFinished";

  /** The record of the autopilot, also in {@code meta}; see {@link AutopilotState}. */
  public static final String AUTOPILOT = "balsaAutopilot";

  private static final byte[] AUTOPILOT_KEY = AUTOPILOT.getBytes(StandardCharsets.UTF_8);
  private static final byte[] REMOVED_AUTOMATICALLY =
      "removed automatically".getBytes(StandardCharsets.UTF_8);
  private static final byte[] MOVE_FINISHED_KEY = MOVE_FINISHED.getBytes(StandardCharsets.UTF_8);
  private static final byte[] FORMAT_KEY = ClusterFormat.RECORD.getBytes(StandardCharsets.UTF_8);
  private static final byte[] CLUSTER_VERSION = "clusterVersion".getBytes(StandardCharsets.UTF_8);
  private static final byte[] DOWNGRADE = "downgrade".getBytes(StandardCharsets.UTF_8);
  private static final byte[] REMOVED = "removed".getBytes(StandardCharsets.UTF_8);
  private static final byte[] NOTHING = {};

  private final Store store;
  private final MemberRegistry registry = new MemberRegistry();
  private final TreeSet<Alarm> alarms = new TreeSet<>(ClusterState::compare);
  private final RetryCache retries;
  private String version;
  private Downgrade downgrade = Downgrade.NONE;
  private boolean moveFinished;
  private int format;

  private volatile ClusterSnapshot snapshot;
  private volatile RevisionRaise lastRaise;

  private ClusterState(Store store) {
    this.store = store;
    this.retries = new RetryCache(store);
  }

  private static int compare(Alarm left, Alarm right) {
    int byMember = Long.compareUnsigned(left.memberId(), right.memberId());
    return byMember != 0 ? byMember : Integer.compare(left.type(), right.type());
  }

  /**
   * Reads the cluster's state from a store.
   *
   * @throws IllegalArgumentException if a record is not in this class's format
   */
  public static ClusterState load(Store store) {
    ClusterState state = new ClusterState(store);
    state.reload();
    return state;
  }

  /**
   * Reads the state again after the store was replaced by a snapshot of another member's store.
   * Apply thread.
   *
   * @throws IllegalArgumentException if a record is not in this class's format
   */
  public void reload() {
    format = ClusterFormat.decode(store.getAux(Space.META, FORMAT_KEY));
    retries.reload();
    lastRaise = RevisionRaise.load(store);
    registry.clear();
    alarms.clear();
    store.scanAux(
        Space.MEMBERS,
        (key, value) -> {
          registry.put(MemberJson.decode(value).member());
          return true;
        });
    Set<Long> removedAutomatically = new TreeSet<>();
    store.scanAux(
        Space.MEMBERS_REMOVED,
        (key, value) -> {
          registry.putRemoved(parseId(key));
          if (Arrays.equals(value, REMOVED_AUTOMATICALLY)) {
            removedAutomatically.add(parseId(key));
          }
          return true;
        });
    registry.setAutopilot(
        AutopilotCodec.decodeState(store.getAux(Space.META, AUTOPILOT_KEY))
            .withRemoved(removedAutomatically));
    store.scanAux(
        Space.ALARM,
        (key, value) -> {
          alarms.add(parseAlarm(key));
          return true;
        });
    byte[] stored = store.getAux(Space.CLUSTER, CLUSTER_VERSION);
    version = stored == null ? null : new String(stored, StandardCharsets.UTF_8);
    byte[] job = store.getAux(Space.CLUSTER, DOWNGRADE);
    downgrade = job == null ? Downgrade.NONE : DowngradeJson.decode(job);
    moveFinished = store.getAux(Space.META, MOVE_FINISHED_KEY) != null;
    publish();
  }

  /** The voters and learners in a stored state: Raft's configuration at that point. */
  public static Members membersIn(Backend stored) {
    MemberRegistry registry = new MemberRegistry();
    stored.scan(
        Space.MEMBERS,
        null,
        null,
        (key, value) -> {
          registry.put(MemberJson.decode(value).member());
          return true;
        });
    registry.setAutopilot(AutopilotCodec.decodeState(stored.get(Space.META, AUTOPILOT_KEY)));
    return registry.configuration();
  }

  /** Whether a stored state is of a cluster that has finished its move. */
  public static boolean isMoveFinishedIn(Backend stored) {
    return stored.get(Space.META, MOVE_FINISHED_KEY) != null;
  }

  /** The rules for the next entry of a log that began with the given ones. Apply thread. */
  ApplyRules rulesInForce(ApplyRules initial) {
    return moveFinished ? ApplyRules.OWN : initial;
  }

  /** Ends {@link EtcdMode} for good. */
  void finishMove() {
    moveFinished = true;
    store.putAux(Space.META, MOVE_FINISHED_KEY, new byte[] {1});
    publish();
  }

  /** Raises the {@link ClusterFormat}, unless it is that high already. */
  void raiseFormat(int next) {
    if (next > ClusterFormat.LATEST) {
      throw new IllegalStateException(ClusterFormat.tooNew("a log entry", next));
    } else if (next > format) {
      format = next;
      store.putAux(Space.META, FORMAT_KEY, ClusterFormat.encode(next));
      publish();
    }
  }

  void raiseRevision(long index, RaiseRevision command) {
    lastRaise = lastRaise.apply(store, index, command);
  }

  /** The last jump of the revision in this log. Any thread. */
  public RevisionRaise lastRaise() {
    return lastRaise;
  }

  /** The outcomes of recent writes. */
  public RetryCache retries() {
    return retries;
  }

  /** The state as of the last applied command. Any thread. */
  public ClusterSnapshot snapshot() {
    return snapshot;
  }

  /**
   * Checks a membership change by etcd's rules for applying it.
   *
   * @return the reason to refuse it; null if it is allowed
   */
  EtcdError check(ConfChangeCodec.Decoded change, MemberJson.Context context) {
    return registry.check(change, context);
  }

  /** Applies a membership change that {@link #check} allowed. */
  void apply(ConfChangeCodec.Decoded change, MemberJson.Context context) {
    registry.apply(change, context);
    saveMember(change.memberId());
    saveAutopilot();
  }

  /** Applies a membership change of the autopilot, if its rules allow it. */
  AutopilotRules.Verdict applyAutomatic(byte[] data) throws IOException {
    AutopilotRules.Verdict verdict = new AutopilotRules(registry).take(data);
    for (ConfChange.MemberChange each : verdict.forRaft().changes()) {
      if (each.memberId() != 0) {
        saveMember(each.memberId());
      }
    }
    saveAutopilot();
    return verdict;
  }

  /** Applies a command of the autopilot. */
  void updateAutopilot(Update update) {
    new AutopilotRules(registry).update(update);
    saveAutopilot();
  }

  /** Reduces the autopilot's record to what a restored cluster keeps. */
  public void resetAutopilotForRestore() {
    registry.setAutopilot(registry.autopilot().restored());
    saveAutopilot();
  }

  private void saveMember(long id) {
    if (registry.contains(id)) {
      save(registry.get(id));
      return;
    }
    boolean automatic = registry.autopilot().wasRemovedAutomatically(id);
    store.deleteAux(Space.MEMBERS, idKey(id));
    store.putAux(Space.MEMBERS_REMOVED, idKey(id), automatic ? REMOVED_AUTOMATICALLY : REMOVED);
  }

  /** Writes only on a change, so that a cluster without the autopilot has no record. */
  private void saveAutopilot() {
    byte[] record = AutopilotCodec.encodeState(registry.autopilot());
    if (!Arrays.equals(record, AutopilotCodec.encodeState(snapshot.autopilot()))) {
      if (record.length == 0) {
        store.deleteAux(Space.META, AUTOPILOT_KEY);
      } else {
        store.putAux(Space.META, AUTOPILOT_KEY, record);
      }
    }
    publish();
  }

  /** Raft's configuration as of the last applied entry. Apply thread. */
  Members configuration() {
    return registry.configuration();
  }

  /** Sets the name and client URLs that a member publishes after its start. */
  void setAttributes(long id, String name, List<String> clientUrls) {
    MemberInfo old = registry.get(id);
    if (old == null) {
      return; // removed in the meantime: a late entry does not bring it back
    }
    save(new MemberInfo(id, name, old.peerUrls(), clientUrls, old.learner()));
    publish();
  }

  /** Starts or ends a downgrade of the cluster. */
  void setDowngrade(Downgrade next) {
    downgrade = next;
    store.putAux(Space.CLUSTER, DOWNGRADE, DowngradeJson.encode(next));
    publish();
  }

  /** Sets the cluster version, which all members support. */
  void setVersion(String newVersion) {
    version = newVersion;
    store.putAux(Space.CLUSTER, CLUSTER_VERSION, newVersion.getBytes(StandardCharsets.UTF_8));
    publish();
  }

  /** Lists, raises or disarms alarms; returns those that were found, raised or removed. */
  List<Alarm> alarm(AlarmRequest request) {
    return switch (request.getAction()) {
      case ACTIVATE -> activate(request);
      case DEACTIVATE -> deactivate(request);
      default -> matching(request.getMemberID(), request.getAlarmValue());
    };
  }

  private List<Alarm> activate(AlarmRequest request) {
    if (request.getAlarm() == AlarmType.NONE) {
      return List.of();
    }
    Alarm alarm = new Alarm(request.getMemberID(), request.getAlarmValue());
    if (alarms.add(alarm)) {
      store.putAux(Space.ALARM, alarmKey(alarm), NOTHING);
      publish();
    }
    return List.of(alarm);
  }

  private List<Alarm> deactivate(AlarmRequest request) {
    Alarm alarm = new Alarm(request.getMemberID(), request.getAlarmValue());
    if (!alarms.remove(alarm)) {
      return List.of();
    }
    store.deleteAux(Space.ALARM, alarmKey(alarm));
    publish();
    return List.of(alarm);
  }

  private List<Alarm> matching(long memberId, int type) {
    List<Alarm> found = new ArrayList<>();
    for (Alarm alarm : alarms) {
      if ((memberId == 0 || alarm.memberId() == memberId) && (type == 0 || alarm.type() == type)) {
        found.add(alarm);
      }
    }
    return found;
  }

  private void save(MemberInfo member) {
    registry.put(member);
    store.putAux(Space.MEMBERS, idKey(member.id()), MemberJson.encode(member));
  }

  private void publish() {
    snapshot =
        new ClusterSnapshot(
            registry.members(),
            registry.removed(),
            List.copyOf(alarms),
            version,
            downgrade,
            moveFinished,
            registry.autopilot(),
            format);
  }

  private static byte[] idKey(long id) {
    return Long.toHexString(id).getBytes(StandardCharsets.UTF_8);
  }

  private static long parseId(byte[] key) {
    return Long.parseUnsignedLong(new String(key, StandardCharsets.UTF_8), 16);
  }

  private static byte[] alarmKey(Alarm alarm) {
    return AlarmMember.newBuilder()
        .setMemberID(alarm.memberId())
        .setAlarmValue(alarm.type())
        .build()
        .toByteArray();
  }

  private static Alarm parseAlarm(byte[] key) {
    try {
      AlarmMember alarm = AlarmMember.parseFrom(key);
      return new Alarm(alarm.getMemberID(), alarm.getAlarmValue());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("an alarm record is damaged", e);
    }
  }
}
