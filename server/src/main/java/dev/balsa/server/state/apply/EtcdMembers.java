package dev.balsa.server.state.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.command.ClusterMemberAttrSetRequest;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.io.IOException;
import java.util.List;

/**
 * The members of an etcd cluster at an index of its log. Releases before 3.6 do not take the
 * members from their store but from the last snapshot and the log after it; this class does the
 * same.
 */
public final class EtcdMembers {

  private static final int FIRST_CLUSTER_FIELD = CommandKind.CLUSTER_VERSION_SET.fieldNumber();

  private final MemberRegistry registry;
  private final ApplyRules rules;
  private String version;

  /**
   * @param facts the cluster's state at the snapshot; without members at the start of the log
   * @param rules the log's rules
   */
  public EtcdMembers(ClusterSnapshot facts, ApplyRules rules) {
    this.registry = MemberRegistry.of(facts);
    this.version = facts.version();
    this.rules = rules;
  }

  /** Whether an entry may change the members, the cluster version or a key of the v2 API. */
  public static boolean concerns(Entry entry) {
    if (entry.type() != EntryType.NORMAL || EtcdV2Request.read(entry.data()) != null) {
      return true;
    }
    try {
      CodedInputStream in = CodedInputStream.newInstance(entry.data());
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) >= FIRST_CLUSTER_FIELD) {
          return true;
        }
        in.skipField(tag);
      }
      return false;
    } catch (IOException e) {
      return true; // decoding the entry will report the error
    }
  }

  /** Whether an entry stores a user's key through the v2 API. */
  public static boolean storesV2Key(Entry entry) {
    EtcdV2Request old = entry.type() == EntryType.NORMAL ? EtcdV2Request.read(entry.data()) : null;
    return old != null && old.storesUserKey();
  }

  /**
   * Applies the next committed entry.
   *
   * @throws IOException if it changes the members in a way that this version does not know
   */
  public void take(Entry entry) throws IOException {
    if (entry.type() == EntryType.CONF_CHANGE) {
      ConfChangeCodec.Decoded change = ConfChangeCodec.decode(entry.data());
      MemberJson.Context context = rules.withLearnerLimit(change.subject());
      if (registry.check(change, context) == null) {
        registry.apply(change, context);
      }
    } else if (entry.type() == EntryType.NORMAL) {
      EtcdV2Request old = EtcdV2Request.read(entry.data());
      if (old != null) {
        take(old);
      } else {
        takeRequest(entry);
      }
    }
  }

  private void take(EtcdV2Request old) {
    MemberInfo member = old.member();
    if (member != null) {
      setAttributes(member.id(), member.name(), member.clientUrls());
    } else if (old.version() != null) {
      version = old.version();
    }
  }

  private void takeRequest(Entry entry) throws IOException {
    InternalRaftRequest request;
    try {
      request = CommandCodec.decode(entry.data());
    } catch (InvalidProtocolBufferException e) {
      throw new IOException("cannot decode log entry " + entry.index(), e);
    }
    if (request.hasClusterMemberAttrSet()) {
      ClusterMemberAttrSetRequest set = request.getClusterMemberAttrSet();
      setAttributes(
          set.getMemberID(),
          set.getMemberAttributes().getName(),
          set.getMemberAttributes().getClientUrlsList());
    } else if (request.hasClusterVersionSet()) {
      version = request.getClusterVersionSet().getVer();
    }
  }

  private void setAttributes(long id, String name, List<String> clientUrls) {
    MemberInfo old = registry.get(id);
    if (old != null) {
      registry.put(new MemberInfo(id, name, old.peerUrls(), clientUrls, old.learner()));
    }
  }

  /** The resulting state; without alarms. */
  public ClusterSnapshot facts() {
    return new ClusterSnapshot(registry.members(), registry.removed(), List.of(), version);
  }
}
