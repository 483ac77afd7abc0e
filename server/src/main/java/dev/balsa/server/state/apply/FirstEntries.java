package dev.balsa.server.state.apply;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The first log entries of a new cluster, the same on each of its first members: one configuration
 * entry per member, sorted by id (unsigned), all of the first term.
 */
public final class FirstEntries {

  /** The term before the first election. */
  public static final long TERM = 1;

  private FirstEntries() {}

  /** The entries, from index 1 on. */
  public static List<Entry> of(List<MemberInfo> firstMembers) {
    List<MemberInfo> sorted = new ArrayList<>(firstMembers);
    sorted.sort(Comparator.comparing(MemberInfo::id, Long::compareUnsigned));
    List<Entry> entries = new ArrayList<>();
    for (MemberInfo member : sorted) {
      ConfChangeCodec.Decoded change =
          new ConfChangeCodec.Decoded(
              0, ConfChangeType.ADD_NODE, member.id(), MemberJson.encode(member));
      long index = entries.size() + 1L;
      byte[] data = ConfChangeCodec.encode(change);
      entries.add(new Entry(TERM, index, EntryType.CONF_CHANGE, data));
    }
    return entries;
  }

  /** The entries of a cluster that manages its own membership from the start. */
  public static List<Entry> selfManaging(List<MemberInfo> firstMembers, int voters) {
    List<Entry> entries = of(firstMembers);
    // The archive tells logs apart by their commands, so this one differs between clusters.
    long requestId = MemberIds.clusterId(firstMembers.stream().map(MemberInfo::id).toList());
    byte[] body = Update.newBuilder().setEnable(voters).build().toByteArray();
    byte[] data = CommandCodec.encode(requestId, CommandKind.AUTOPILOT, body);
    entries.add(new Entry(TERM, entries.size() + 1L, EntryType.NORMAL, data));
    return entries;
  }
}
