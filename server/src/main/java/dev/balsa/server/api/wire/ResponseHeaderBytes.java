package dev.balsa.server.api.wire;

import dev.balsa.api.ResponseHeader;
import dev.balsa.server.api.audit.JsonLine;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.state.apply.CommandOutcome;

/**
 * One {@code ResponseHeader}.
 *
 * @param identity the encoded fields cluster_id and member_id; empty in the responses inside a
 *     transaction
 */
public record ResponseHeaderBytes(byte[] identity, long revision, long term)
    implements WireMessage {

  private static final byte[] NO_IDENTITY = {};
  private static final int FIELD = 1;
  private static final int REVISION = 3;
  private static final int RAFT_TERM = 4;

  /** The header of a response inside a transaction: just the revision. */
  static ResponseHeaderBytes inner(long revision) {
    return new ResponseHeaderBytes(NO_IDENTITY, revision, 0);
  }

  @Override
  public long size() {
    return (long) identity.length + WireOutput.numberSize(revision) + WireOutput.numberSize(term);
  }

  @Override
  public void writeTo(WireOutput out) {
    out.raw(identity);
    out.number(REVISION, revision);
    out.number(RAFT_TERM, term);
  }

  @Override
  public void describe(JsonLine line) {
    line.revision(revision, false);
  }

  /** Length of the header as field 1 of a response. */
  long fieldSize() {
    return WireOutput.bytesSize(size());
  }

  /** The header as field 1 of a response, for many responses that start with the same header. */
  public byte[] field() {
    WireOutput out = WireOutput.inMemory((int) fieldSize());
    writeField(out);
    return out.toArray();
  }

  /** Writes the header as field 1 of a response. */
  void writeField(WireOutput out) {
    out.message(FIELD, this);
  }

  /** Creates the headers of one member's responses; cluster and member id are encoded only once. */
  public static final class OfMember {

    private final ClusterView cluster;
    private final ResponseHeader identity;
    private final byte[] identityBytes;

    public OfMember(ClusterView cluster) {
      this.cluster = cluster;
      this.identity =
          ResponseHeader.newBuilder()
              .setClusterId(cluster.clusterId())
              .setMemberId(cluster.memberId())
              .build();
      this.identityBytes = identity.toByteArray();
    }

    /** The header of a response that belongs to a revision, with the current term. */
    public ResponseHeaderBytes at(long revision) {
      return new ResponseHeaderBytes(identityBytes, revision, cluster.status().term());
    }

    /** The header of an outcome that has only a revision. */
    public ResponseHeader of(CommandOutcome outcome) {
      return message(
          outcome instanceof CommandOutcome.Compacted compacted
              ? compacted.revision()
              : ((CommandOutcome.Done) outcome).revision());
    }

    /** The header as a generated message, for responses that are not encoded by hand. */
    public ResponseHeader message(long revision) {
      return identity.toBuilder()
          .setRevision(revision)
          .setRaftTerm(cluster.status().term())
          .build();
    }
  }
}
