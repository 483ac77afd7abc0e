package dev.balsa.server.etcdcompat.takeover;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.EtcdV2Request;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberRegistry;
import dev.balsa.server.state.command.ClusterMemberAttrSetRequest;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.io.IOException;
import java.util.List;

/**
 * The members of an etcd cluster at an index of its log. Releases before 3.6 do not take the
 * members from their store but from the last snapshot and the log after it; this class does the
 * same.
 */
final class EtcdMembers {

  private static final int FIRST_CLUSTER_FIELD = CommandKind.CLUSTER_VERSION_SET.fieldNumber();

  private final MemberRegistry registry;
  private final ApplyRules rules;
  private String version;

  /**
   * @param facts the cluster's state at the snapshot; without members at the start of the log
   * @param rules the log's rules
   */
  EtcdMembers(ClusterSnapshot facts, ApplyRules rules) {
    this.registry = MemberRegistry.of(facts);
    this.version = facts.version();
    this.rules = rules;
  }

  /** Whether an entry may change the members, the cluster version or a key of the v2 API. */
  static boolean concerns(Entry entry) {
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
  static boolean storesV2Key(Entry entry) {
    EtcdV2Request v2 = entry.type() == EntryType.NORMAL ? EtcdV2Request.read(entry.data()) : null;
    return v2 != null && v2.storesUserKey();
  }

  /**
   * Applies the next committed entry.
   *
   * @throws IOException if it changes the members in a way that this version does not know
   */
  void take(Entry entry) throws IOException {
    if (entry.type() == EntryType.CONF_CHANGE) {
      registry.take(ConfChangeCodec.decode(entry.data()), rules);
    } else if (entry.type() == EntryType.NORMAL) {
      EtcdV2Request v2 = EtcdV2Request.read(entry.data());
      if (v2 != null) {
        take(v2);
      } else {
        takeRequest(entry);
      }
    }
  }

  private void take(EtcdV2Request v2) {
    MemberInfo member = v2.member();
    if (member != null) {
      registry.setAttributes(member.id(), member.name(), member.clientUrls());
    } else if (v2.version() != null) {
      version = v2.version();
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
      registry.setAttributes(
          set.getMemberID(),
          set.getMemberAttributes().getName(),
          set.getMemberAttributes().getClientUrlsList());
    } else if (request.hasClusterVersionSet()) {
      version = request.getClusterVersionSet().getVer();
    }
  }

  /** The resulting state; without alarms. */
  ClusterSnapshot facts() {
    return new ClusterSnapshot(registry.members(), registry.removed(), List.of(), version);
  }
}
