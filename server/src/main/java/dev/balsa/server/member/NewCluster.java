package dev.balsa.server.member;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.node.Proposal;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.AutopilotRules;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import dev.balsa.server.state.apply.MemberRegistry;
import dev.balsa.server.state.apply.RevisionClock;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import dev.balsa.wal.Recovered;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Implements {@code --force-new-cluster}: the entries that a log needs at its end so that its
 * member continues as the only one. The last resort when a majority is lost for good.
 *
 * <pre>
 *   ... | committed | not known to be committed | becomes a voter | 2, 3 are removed | raise |
 *                     kept, up to this member's   if it is none     all committed, in a term that
 *                     own removal                                   no other member ever led
 * </pre>
 *
 * <p>etcd drops everything that is not known to be committed. Here the commit index in the log is a
 * hint that may lag behind what was acknowledged, so entries that may have been acknowledged are
 * kept: only this member's own removal is dropped, with everything after it, if it is not known to
 * be committed.
 *
 * <p>The last entry is a {@link RevisionRaise}, because the lost members may have issued revisions
 * that this one has never seen.
 *
 * @param hardState to be written with {@code appended}
 * @param appended the entries to write; the first may replace older ones
 * @param entries the whole log after its mark, including the new entries
 */
record NewCluster(HardState hardState, List<Entry> appended, List<Entry> entries) {

  /**
   * @param peerUrls the member's peer URLs, in case the log does not know the member
   * @param applied the store's applied index
   * @param revision its revision
   * @param facts the cluster's state at that index
   * @throws IOException if an entry that changes members cannot be read
   */
  static NewCluster of(
      long memberId,
      List<String> peerUrls,
      long applied,
      long revision,
      ClusterSnapshot facts,
      Recovered recovered,
      long wallMicros)
      throws IOException {
    HardState state = recovered.hardState();
    List<Entry> kept = kept(memberId, applied, facts, recovered);
    MemberRegistry roster = MemberRegistry.of(facts);
    advance(roster, applied, kept);
    List<Proposal> changes = changes(memberId, peerUrls, roster);
    long lastIndex = recovered.snapshot().index() + kept.size();
    long last = revision;
    for (Entry entry : kept) {
      if (entry.index() > applied && entry.type() == EntryType.NORMAL) {
        last = RevisionRaise.boundAfter(last, entry.data());
      }
    }
    changes.add(raise(RevisionClock.target(last, wallMicros), changes.isEmpty()));
    long term = state.term() + 1;
    List<Entry> appended = new ArrayList<>();
    for (Proposal change : changes) {
      appended.add(new Entry(term, lastIndex + 1 + appended.size(), change.type(), change.data()));
    }
    List<Entry> entries = new ArrayList<>(kept);
    entries.addAll(appended);
    HardState next = new HardState(term, 0, lastIndex + appended.size());
    return new NewCluster(next, List.copyOf(appended), List.copyOf(entries));
  }

  /** Describes the change, for the operator. */
  @Override
  public String toString() {
    return "--force-new-cluster: "
        + (appended.size() == 1
            ? "this member is already the only one"
            : "removed all other members with "
                + (appended.size() - 1)
                + " entries from index "
                + appended.get(0).index())
        + "; the revision is raised; omit the flag at the next start";
  }

  private static List<Entry> kept(
      long memberId, long applied, ClusterSnapshot facts, Recovered recovered) throws IOException {
    List<Entry> all = recovered.entries();
    MemberRegistry roster = MemberRegistry.of(facts);
    for (int i = 0; i < all.size(); i++) {
      boolean wasMember = roster.contains(memberId);
      advance(roster, applied, all.subList(i, i + 1));
      boolean unclear = all.get(i).index() > recovered.hardState().commit();
      if (unclear && wasMember && !roster.contains(memberId)) {
        return all.subList(0, i);
      }
    }
    return all;
  }

  /**
   * Brings the member list to the end of the log; changes that the log will refuse are refused
   * here, too.
   */
  private static void advance(MemberRegistry roster, long applied, List<Entry> kept)
      throws IOException {
    for (Entry entry : kept) {
      if (entry.index() > applied && entry.type() == EntryType.CONF_CHANGE) {
        roster.take(ConfChangeCodec.decode(entry.data()));
      } else if (entry.index() > applied) {
        new AutopilotRules(roster).take(entry);
      }
    }
  }

  /**
   * First makes this member a voter, then removes the others, so that there is a voter at every
   * step. A swap in progress ends before that.
   */
  private static List<Proposal> changes(
      long memberId, List<String> peerUrls, MemberRegistry roster) {
    List<Proposal> changes = new ArrayList<>();
    if (roster.autopilot().isSwapping()) {
      changes.add(new Proposal(0, EntryType.CONF_CHANGE_V2, new byte[0]));
    }
    if (!roster.isVoter(memberId)) {
      MemberInfo self = new MemberInfo(memberId, "", peerUrls, List.of(), false);
      byte[] context = MemberJson.encode(new MemberJson.Context(self, roster.contains(memberId)));
      changes.add(change(ConfChangeType.ADD_NODE, memberId, context));
    }
    for (MemberInfo member : roster.members()) {
      long id = member.id();
      if (id != memberId) {
        changes.add(
            roster.autopilot().enabled()
                ? eviction(id)
                : change(ConfChangeType.REMOVE_NODE, id, new byte[0]));
      }
    }
    return changes;
  }

  private static Proposal raise(long target, boolean wasAlone) {
    RaiseRevision command =
        RaiseRevision.newBuilder().setTarget(target).setRepeated(wasAlone).build();
    byte[] data = CommandCodec.encode(0, CommandKind.RAISE_REVISION_TO, command.toByteArray());
    return new Proposal(0, EntryType.NORMAL, data);
  }

  private static Proposal change(ConfChangeType type, long id, byte[] context) {
    byte[] data = ConfChangeCodec.encode(new ConfChangeCodec.Decoded(0, type, id, context));
    return new Proposal(0, EntryType.CONF_CHANGE, data);
  }

  /** Counts as an automatic removal, so that the member joins again when it returns. */
  private static Proposal eviction(long id) {
    Change change = Change.newBuilder().setKind(Change.Kind.EVICT).setMember(id).build();
    return new Proposal(0, EntryType.CONF_CHANGE_V2, AutopilotCodec.encode(change));
  }
}
