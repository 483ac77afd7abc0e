package dev.balsa.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.List;
import java.util.Optional;

/**
 * Everything that Balsa adds to etcd's wire format. For Balsa's own use. The constants are its
 * fields in etcd's messages; a number is never changed or reused.
 *
 * <p>Some fields of etcd have a second meaning; {@code RaftExtensions} implements the first four:
 *
 * <pre>
 *   rejectHint, except in APPEND_REPLY    the sender's history ID
 *   reject in SNAPSHOT                    the leader's data are disputed
 *   reject in HEARTBEAT_REPLY, term 0     the receiver has another history; index is the end of the
 *                                         leader's log, if that is the evidence
 *   commit in HEARTBEAT_REPLY             the commit index of a follower without a history ID
 *   HashKVRequest.revision                {@link #COMPARE_REVISION}
 *   member ID a0b5e7...                   an observer ({@code MemberIds})
 *   context of ConfChangeV2               a change by the autopilot ({@code autopilot.proto})
 * </pre>
 *
 * <p>Beside etcd's protocol, there are the trailer {@link NoEffectTrailer}, the services {@code
 * balsa.History}, {@code balsa.Writes}, {@code balsa.Move}, {@code balsa.Observers}, {@code
 * balsa.Autopilot} and {@code balsa.Console}, and the protocol between members, {@code balsa.Peer}.
 */
public enum WireExtension {
  /** {@code uint64}: see {@link StalenessBound}. */
  MAX_STALENESS_NANOS("RangeRequest", 1_000),
  /** {@code bool}: the server picks the ID, and revokes the lease when it has no keys. */
  POOLED_LEASE("LeaseGrantRequest", 1_000),
  /** {@code balsapb.WriteId}, also in the log: see {@link WriteId}. */
  PUT_WRITE_ID("PutRequest", WriteId.FIELD),
  /** {@code balsapb.WriteId}, also in the log: see {@link WriteId}. */
  DELETE_WRITE_ID("DeleteRangeRequest", WriteId.FIELD),
  /** {@code balsapb.WriteId}, also in the log: see {@link WriteId}. */
  TXN_WRITE_ID("TxnRequest", WriteId.FIELD),
  /** {@code balsapb.WriteId}, also in the log: see {@link WriteId}. */
  GRANT_WRITE_ID("LeaseGrantRequest", WriteId.FIELD),
  /** {@code balsapb.WriteId}, also in the log: see {@link WriteId}. */
  REVOKE_WRITE_ID("LeaseRevokeRequest", WriteId.FIELD),
  /** {@code string}: a warning for the operator who enables authentication. */
  AUTH_WARNING("AuthEnableResponse", 1_000),
  /** {@code string}: the zone of a member that serves clients. */
  ZONE("StatusResponse", 1_000),
  /** {@code bool}: see {@link MoveMethods}. */
  MOVE_UNFINISHED("StatusResponse", 1_001),
  /** {@code string}: if backups have to be encrypted, the keys of age, separated by commas. */
  BACKUP_RECIPIENTS("StatusResponse", 1_003),
  /** {@code bool}: asks only for the header, the version, the leader, the role and the zone. */
  BRIEF_STATUS("StatusRequest", 1_000),
  /** {@code bool}: fails instead of sending data that no quorum has confirmed as current. */
  CURRENT_SNAPSHOT("SnapshotRequest", 1_000),
  /** {@code bool}: asks for {@link #FOUNDING_ID}. */
  WITH_FOUNDING_ID("MemberListRequest", 1_000),
  /** {@code uint64}: the member's history ID; 0 while it lacks one. */
  FOUNDING_ID("MemberListResponse", 1_000),

  /** {@code uint64}, between members: {@code --balsa-voters}; 0 without {@code --balsa-join}. */
  AUTOPILOT_VOTERS("StatusResponse", 1_010),
  /** {@code string}, between members: what the leader's autopilot waits for. */
  AUTOPILOT_WAITING_FOR("StatusResponse", 1_011),
  /** {@code uint64}, between members: another cluster of the same name; 0 for none. */
  OTHER_CLUSTER_ID("StatusResponse", 1_012),
  /** {@code balsapb.Release}, between members. */
  RELEASE("StatusResponse", 1_064),
  /** {@code balsapb.HealthReport}, between members. */
  HEALTH("StatusResponse", 1_066),
  /** Empty {@code bytes}, between members: asks for {@link #HEALTH} alone. */
  HEALTH_ONLY("StatusRequest", 1_066),
  /** {@code bool}, between members: the hashed data are no copy of another member's. */
  HASH_INDEPENDENT("HashKVResponse", 1_066),

  /** {@code balsapb.LeaseProgress}, in the log. */
  LEASE_PROGRESS("LeaseCheckpointRequest", 1_000),
  /** {@code balsapb.TokenUses}, in the log. */
  TOKEN_USES("InternalAuthenticateRequest", 1_000),
  /** {@code balsapb.RaiseRevision} with a target, a command in the log. */
  RAISE_REVISION_TO("InternalRaftRequest", 2_041),
  /** {@code balsapb.RaiseRevision} with a time, a command in the logs of release 0.2.0. */
  RAISE_REVISION("InternalRaftRequest", 2_042),
  /** {@code uint64}, in the log: the most heap for the values that a transaction keeps. */
  KEPT_VALUES_LIMIT("InternalRaftRequest", 2_043),
  /** {@code balsapb.RaiseFormat}, a command in the log. */
  RAISE_FORMAT("InternalRaftRequest", 2_044),
  /** {@code balsapb.Update}, a command in the log. */
  AUTOPILOT_UPDATE("InternalRaftRequest", 2_045),
  /** Empty {@code bytes}, a command in the log: ends the move from etcd. */
  FINISH_MOVE("InternalRaftRequest", 2_046),
  /** {@code fixed32}, in the log: seconds since 1970. The highest number with a two-byte tag. */
  ENTRY_TIME("InternalRaftRequest", 2_047);

  /**
   * The revision in a peer's request for a hash that asks a member to compare its data with the
   * majority's. Older releases answer with their newest hash.
   */
  public static final long COMPARE_REVISION = -66;

  private final String carrier;
  private final int number;

  WireExtension(String carrier, int number) {
    this.carrier = carrier;
    this.number = number;
  }

  /** Describes a unary method of one of Balsa's own services. */
  static <Q extends Message, A extends Message> MethodDescriptor<Q, A> method(
      String service, String name, Q request, A response) {
    return MethodDescriptor.<Q, A>newBuilder(
            ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
        .build();
  }

  /** The name of the message in {@code etcdserverpb} that has this field. */
  public String carrier() {
    return carrier;
  }

  /** The field's number. */
  public int number() {
    return number;
  }

  /** Sets this field to a number. */
  public void set(Message.Builder message, long value) {
    Field field = Field.newBuilder().addVarint(value).build();
    message.setUnknownFields(
        message.getUnknownFields().toBuilder().addField(number, field).build());
  }

  /** Sets this field to a string or a message. */
  public void set(Message.Builder message, ByteString value) {
    // Each write's ID comes through here, and addField would copy the field twice more.
    UnknownFieldSet.Builder fields = message.getUnknownFields().toBuilder().clearField(number);
    message.setUnknownFields(fields.mergeLengthDelimitedField(number, value).build());
  }

  /** The number in this field, if it is set. */
  public Optional<Long> varintIn(MessageOrBuilder message) {
    UnknownFieldSet fields = message.getUnknownFields();
    boolean none = fields.equals(UnknownFieldSet.getDefaultInstance()); // as in most requests
    return none ? Optional.empty() : last(fields.getField(number).getVarintList());
  }

  /** The string or message in this field, if it is set. */
  public Optional<ByteString> bytesIn(MessageOrBuilder message) {
    return last(message.getUnknownFields().getField(number).getLengthDelimitedList());
  }

  private static <T> Optional<T> last(List<T> values) {
    return values.isEmpty() ? Optional.empty() : Optional.of(values.get(values.size() - 1));
  }
}
