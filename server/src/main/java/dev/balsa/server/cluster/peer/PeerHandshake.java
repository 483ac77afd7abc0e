package dev.balsa.server.cluster.peer;

import dev.balsa.server.cluster.join.JoinSecret;
import dev.balsa.server.member.HistoryId;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The headers with which a member identifies itself in every call to another member.
 *
 * @param protocol the version of the peer protocol
 * @param clusterId the caller's cluster
 * @param from the caller's member id
 * @param to the id of the member that the call is meant for
 * @param urls the caller's peer URLs, for members whose log does not contain it yet; empty if
 *     unknown
 * @param process distinguishes processes that run with copies of the same data; empty outside of
 *     streams
 * @param history the value of the caller's {@link HistoryId}
 * @param proof proves the join secret; empty if the caller has none
 */
record PeerHandshake(
    String protocol,
    long clusterId,
    long from,
    long to,
    List<String> urls,
    String process,
    long history,
    String proof) {

  /** The protocol version of this release. */
  static final String PROTOCOL = "1";

  /** A caller that names neither a cluster nor a member. */
  static final PeerHandshake ANONYMOUS = new PeerHandshake(PROTOCOL, 0, 0, 0, List.of());

  private static final Metadata.Key<String> PROTOCOL_KEY = key("balsa-protocol");
  private static final Metadata.Key<String> CLUSTER_KEY = key("balsa-cluster");
  private static final Metadata.Key<String> FROM_KEY = key("balsa-from");
  private static final Metadata.Key<String> TO_KEY = key("balsa-to");
  private static final Metadata.Key<String> URLS_KEY = key("balsa-urls");

  /** The URLs in UTF-8, if a socket's path has letters that {@link #URLS_KEY} cannot carry. */
  private static final Metadata.Key<byte[]> EXACT_URLS_KEY =
      Metadata.Key.of("balsa-urls-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** Trailer of a rejection: the caller was removed from the cluster. */
  static final Metadata.Key<String> REMOVED_KEY = key("balsa-removed");

  /** Follows the reason for refusing a member that lacks the secret. */
  static final String WHILE_ADDING =
      "; only while you add a secret by a rolling restart, admit all callers with --balsa-insecure";

  private static final Metadata.Key<String> PROCESS_KEY = key("balsa-process");
  private static final Metadata.Key<String> HISTORY_KEY = key("balsa-history");
  private static final Metadata.Key<String> PROOF_KEY = key("balsa-proof");
  private static final String PROOF_PURPOSE = "peer handshake";

  PeerHandshake(String protocol, long clusterId, long from, long to, List<String> urls) {
    this(protocol, clusterId, from, to, urls, "", HistoryId.UNKNOWN, "");
  }

  /** Returns a copy with the id of the calling process. */
  PeerHandshake by(String sender) {
    return new PeerHandshake(protocol, clusterId, from, to, urls, sender, history, proof);
  }

  /**
   * Returns a copy with the proof of a secret.
   *
   * @param current where the caller is now; empty if the member list says so
   */
  PeerHandshake signed(JoinSecret secret, List<String> current) {
    List<String> own = current.isEmpty() ? urls : current;
    String signature = HexFormat.of().formatHex(secret.prove(PROOF_PURPOSE, signedPart(own)));
    return new PeerHandshake(protocol, clusterId, from, to, own, process, history, signature);
  }

  private byte[] signedPart(List<String> own) {
    return (clusterId + " " + from + " " + to + " " + own).getBytes(StandardCharsets.UTF_8);
  }

  /** Why a member with this secret must reject the caller; null if it must not. */
  String proofError(JoinSecret secret, boolean required) {
    byte[] bytes = proof.matches("|[0-9a-f]{64}") ? HexFormat.of().parseHex(proof) : new byte[1];
    return switch (secret.check(PROOF_PURPOSE, signedPart(urls), bytes)) {
      case VALID, NOT_NEEDED -> null;
      case MISSING ->
          required ? "it has no join secret (--balsa-join-secret-file)" + WHILE_ADDING : null;
      case WRONG -> "it has another join secret (--balsa-join-secret-file)";
    };
  }

  /** The headers for calls to the given member. */
  static PeerHandshake from(PeerHost host, long to) {
    List<String> urls = List.of();
    for (MemberInfo member : host.cluster().members()) {
      urls = member.id() == host.memberId() ? member.peerUrls() : urls;
    }
    return new PeerHandshake(
        PROTOCOL, host.clusterId(), host.memberId(), to, urls, "", host.historyId(), "");
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  Metadata toMetadata() {
    Metadata metadata = new Metadata();
    metadata.put(PROTOCOL_KEY, protocol);
    metadata.put(OutdatedPeers.FORMAT_KEY, Integer.toString(ClusterFormat.LATEST));
    metadata.put(CLUSTER_KEY, Long.toHexString(clusterId));
    metadata.put(FROM_KEY, Long.toHexString(from));
    metadata.put(TO_KEY, Long.toHexString(to));
    metadata.put(HISTORY_KEY, Long.toHexString(history));
    if (!urls.isEmpty()) {
      String list = String.join(",", urls);
      metadata.put(URLS_KEY, list);
      if (!StandardCharsets.US_ASCII.newEncoder().canEncode(list)) {
        metadata.put(EXACT_URLS_KEY, list.getBytes(StandardCharsets.UTF_8));
      }
    }
    if (!proof.isEmpty()) {
      metadata.put(PROOF_KEY, proof);
    }
    if (!process.isEmpty()) {
      metadata.put(PROCESS_KEY, process);
    }
    return metadata;
  }

  /** Parses the headers of a call; null if they are missing or malformed. */
  static PeerHandshake of(Metadata metadata) {
    String protocol = metadata.get(PROTOCOL_KEY);
    String cluster = metadata.get(CLUSTER_KEY);
    String from = metadata.get(FROM_KEY);
    String to = metadata.get(TO_KEY);
    if (protocol == null || cluster == null || from == null || to == null) {
      return null;
    }
    byte[] exact = metadata.get(EXACT_URLS_KEY);
    String urls =
        exact == null ? metadata.get(URLS_KEY) : new String(exact, StandardCharsets.UTF_8);
    String process = metadata.get(PROCESS_KEY);
    String history = metadata.get(HISTORY_KEY);
    String proof = metadata.get(PROOF_KEY);
    try {
      return new PeerHandshake(
          protocol,
          id(cluster),
          id(from),
          id(to),
          urls == null ? List.of() : List.of(urls.split(",")),
          process == null ? "" : process,
          history == null ? HistoryId.UNKNOWN : id(history),
          proof == null ? "" : proof);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static long id(String hex) {
    return Long.parseUnsignedLong(hex, 16);
  }

  /** Why the host must reject this caller; null if it must not. */
  String rejectionReason(PeerHost host) {
    if (!protocol.equals(PROTOCOL)) {
      return "it uses peer protocol version " + protocol + ", not " + PROTOCOL;
    }
    if (clusterId != host.clusterId()) {
      return "it belongs to cluster " + Long.toHexString(clusterId);
    }
    if (to != host.memberId()) {
      return "it expected member " + Long.toHexString(to) + " at this address";
    }
    return isRemoved(host) ? "it was removed from the cluster" : null;
  }

  /** Whether the caller's data come from another founding of the host's cluster. */
  boolean hasOtherHistory(PeerHost host) {
    return HistoryId.differ(history, host.historyId());
  }

  /**
   * Whether the caller was removed from the host's cluster. A removal in another history does not
   * count: the caller would advise its operator to delete what may be the last copy of the data.
   */
  boolean isRemoved(PeerHost host) {
    return clusterId == host.clusterId()
        && !hasOtherHistory(host)
        && host.cluster().removed().contains(from);
  }

  /** The trailers that tell a caller that it was removed. */
  static Metadata removedTrailers() {
    Metadata metadata = new Metadata();
    metadata.put(REMOVED_KEY, "true");
    return metadata;
  }

  /** Whether the trailers of a rejection say that the caller was removed. */
  static boolean indicatesRemoval(Metadata trailers) {
    return trailers != null && "true".equals(trailers.get(REMOVED_KEY));
  }

  /** Accepts calls from members of the cluster only, and logs each rejected caller once. */
  static final class PeerAuthInterceptor implements ServerInterceptor {

    /** The caller's handshake, for the call handlers. */
    static final Context.Key<PeerHandshake> CALLER = Context.key("balsa-caller");

    /** Maximum number of rejected callers to remember; further ones are not logged. */
    private static final int MAX_REMEMBERED = 256;

    private static final Log LOG = Log.of(PeerAuthInterceptor.class);

    private final PeerTransport transport;
    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    PeerAuthInterceptor(PeerTransport transport) {
      this.transport = transport;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (call.getMethodDescriptor()
          .getFullMethodName()
          .equals(PeerMethods.JOIN.getFullMethodName())) {
        return next.startCall(call, headers); // its messages carry their own proofs
      }
      PeerHost host = transport.host();
      if (host == null) {
        // Message streams are opened again and again, and the caller's traces would show errors.
        Status early = isMessageStream(call) ? Status.OK : Status.UNAVAILABLE;
        return refuse(call, early.withDescription("this member is starting"));
      }
      PeerHandshake handshake = PeerHandshake.of(headers);
      String unproven = transport.proofError(handshake == null ? ANONYMOUS : handshake);
      if (unproven != null && transport.isClosed()) {
        logOnce(handshake, unproven, false);
        return refuse(call, Status.FAILED_PRECONDITION.withDescription(forCaller(unproven)));
      } else if (asksForMembers(call)) {
        return next.startCall(call, headers);
      }
      String rejection =
          handshake == null ? "it sent no handshake" : handshake.rejectionReason(host);
      if (rejection == null && !handshake.hasOtherHistory(host)) {
        rejection = transport.outdated().reason(handshake, headers, host.cluster());
        if (rejection != null) {
          transport.outdated().refused(host, handshake.from(), rejection);
        }
      }
      if (rejection == null) {
        rejection = unproven;
      }
      if (rejection == null && handshake.hasOtherHistory(host) && isQuery(call)) {
        // Messages pass: they are checked one by one, and the caller learns of the mismatch.
        rejection = "it has a different history ID, " + HistoryId.format(handshake.history());
      }
      if (rejection != null) {
        boolean removed = handshake != null && handshake.isRemoved(host);
        logOnce(
            handshake,
            rejection,
            removed && host.cluster().autopilot().wasRemovedAutomatically(handshake.from()));
        String description =
            forCaller(rejection)
                + "; the peer is member "
                + Long.toHexString(host.memberId())
                + " of cluster "
                + Long.toHexString(host.clusterId());
        call.close(
            Status.FAILED_PRECONDITION.withDescription(description),
            removed ? PeerHandshake.removedTrailers() : new Metadata());
        return new ServerCall.Listener<>() {};
      }
      return Contexts.interceptCall(
          Context.current().withValue(CALLER, handshake), call, headers, next);
    }

    private void logOnce(PeerHandshake caller, String rejection, boolean hasLeft) {
      String from = caller == null ? "unknown" : Long.toHexString(caller.from());
      if (refused.size() < MAX_REMEMBERED && refused.add(from + rejection)) {
        LOG.warnUnless(hasLeft, "rejected peer connection: " + rejection, "from", from);
      }
    }

    private static boolean isMessageStream(ServerCall<?, ?> call) {
      String method = call.getMethodDescriptor().getFullMethodName();
      return method.equals(PeerMethods.MESSAGES.getFullMethodName())
          || method.equals(PeerMethods.ENTRIES.getFullMethodName());
    }

    /** Rewords a reason for the caller's log, where "it" would read as the refusing member. */
    static String forCaller(String reason) {
      return reason.replaceFirst("^it ", "this member ").replaceFirst("^its ", "this member's ");
    }

    /** A joining member does so, and knows neither the cluster id nor its own id yet. */
    private static boolean asksForMembers(ServerCall<?, ?> call) {
      String method = call.getMethodDescriptor().getFullMethodName();
      return method.equals(PeerMethods.MEMBERS.getFullMethodName());
    }

    private static boolean isQuery(ServerCall<?, ?> call) {
      return call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    }

    private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, Status status) {
      call.close(status, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }
}
