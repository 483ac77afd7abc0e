package dev.balsa.server.api.calls;

import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.RpcMetrics;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;

/**
 * The checks of every call before its request is parsed, in etcd's order: the cluster is formed, a
 * learner may serve the method, the client's version is valid text, and there is a leader if the
 * client requires one.
 */
public record CallPolicy(ClusterView cluster, RpcMetrics metrics) {

  /**
   * Metadata: the client requires a leader and prefers an error to a response from a member without
   * one.
   */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** Stands for bytes that are not UTF-8; compared by identity. */
  @SuppressWarnings("StringOperationCanBeSimplified")
  private static final String NOT_TEXT = new String("not text");

  private static final Metadata.Key<String> CLIENT_VERSION =
      InternalMetadata.keyOf("client-api-version", new Utf8());

  /** The names of the metadata that the checks read. */
  public static final Set<String> METADATA = Set.of(HAS_LEADER.name(), CLIENT_VERSION.name());

  private static final String UNKNOWN_VERSION = "unknown";

  /**
   * Checks a call.
   *
   * @param type unary or stream, for the metrics
   * @param servedByLearner whether a learner may serve the method
   * @return null if the call may go on
   */
  EtcdError check(String type, Metadata headers, boolean servedByLearner) {
    if (cluster.clusterVersion() == null) {
      return EtcdError.NOT_CAPABLE;
    }
    ConsensusStatus status = cluster.status();
    if (!servedByLearner && !status.servesClients()) {
      return EtcdError.NOT_SUPPORTED_FOR_LEARNER;
    }
    String version = headers.get(CLIENT_VERSION);
    if (isNotText(version)) {
      return EtcdError.INVALID_CLIENT_API_VERSION;
    }
    metrics.clientRequests(type, version == null ? UNKNOWN_VERSION : version).inc();
    return needsLeader(headers) && !status.hasLeader() ? EtcdError.NO_LEADER : null;
  }

  /** Whether the client wants the call to end when there is no leader. */
  static boolean needsLeader(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isNotText(String version) {
    return version == NOT_TEXT;
  }

  private static final class Utf8 implements InternalMetadata.TrustedAsciiMarshaller<String> {
    @Override
    public byte[] toAsciiString(String value) {
      return value.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String parseAsciiString(byte[] serialized) {
      String text = new String(serialized, StandardCharsets.UTF_8);
      return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), serialized) ? text : NOT_TEXT;
    }
  }
}
