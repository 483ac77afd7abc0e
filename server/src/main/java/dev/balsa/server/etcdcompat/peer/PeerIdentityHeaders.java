package dev.balsa.server.etcdcompat.peer;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * The HTTP headers with which etcd members identify themselves.
 *
 * @param memberId 0 for a process that is not a member yet
 * @param clusterId 0 if not known yet
 * @param version the server version that it reports, such as {@code 3.4.0}
 * @param urls its peer URLs
 */
record PeerIdentityHeaders(long memberId, long clusterId, String version, List<String> urls) {

  static final String CLUSTER = "X-Etcd-Cluster-ID";
  static final String VERSION = "X-Server-Version";
  private static final String FROM = "X-Server-From";
  private static final String TO = "X-Raft-To";
  private static final String OLDEST = "X-Min-Cluster-Version";
  private static final String URLS = "X-PeerURLs";

  /** The minimum cluster version that the member reports, as in etcd. */
  private static final String OLDEST_CLUSTER = "3.0.0";

  /** The version assumed for a release that does not report one. */
  private static final String DEFAULT_VERSION = "2.0.0";

  private static final int MINORS = 1_000;

  PeerIdentityHeaders {
    urls = List.copyOf(urls);
  }

  /** Writes the headers of a request. */
  void writeTo(HttpHeaders headers) {
    headers.set(FROM, Long.toHexString(memberId));
    headers.set(OLDEST, OLDEST_CLUSTER);
    if (!urls.isEmpty()) {
      headers.set(URLS, String.join(",", urls));
    }
    writeToResponse(headers);
  }

  /** Writes the headers of a response. */
  void writeToResponse(HttpHeaders headers) {
    headers.set(VERSION, version);
    headers.set(CLUSTER, Long.toHexString(clusterId));
  }

  /** Writes the id of the member that a request is meant for. */
  static void setTargetMember(long memberId, HttpHeaders headers) {
    headers.set(TO, Long.toHexString(memberId));
  }

  /**
   * Whether a request comes from a release that can be in the same cluster as this one.
   *
   * @param own the server version that this member reports
   */
  static boolean isCompatible(HttpHeaders headers, String own) {
    return line(headers.get(VERSION, DEFAULT_VERSION)) >= line(OLDEST_CLUSTER)
        && line(headers.get(OLDEST, DEFAULT_VERSION)) <= line(own);
  }

  /** The major and minor version as one number. */
  private static int line(String version) {
    String[] parts = version.split("\\.", -1);
    return parts.length < 2
        ? 0
        : Integer.parseInt(parts[0]) * MINORS + Math.min(MINORS - 1, Integer.parseInt(parts[1]));
  }

  /** The id of the member that a request is meant for; 0 if it names none. */
  static long targetMember(HttpHeaders headers) {
    return id(headers.get(TO));
  }

  /**
   * Parses the headers of a request.
   *
   * @throws IllegalArgumentException if a header is malformed
   */
  static PeerIdentityHeaders of(HttpHeaders headers) {
    List<String> urls = new ArrayList<>();
    for (String url : headers.get(URLS, "").split(",", -1)) {
      if (!url.isBlank()) {
        urls.add(URI.create(url.strip()).toString());
      }
    }
    return new PeerIdentityHeaders(
        id(headers.get(FROM)),
        id(headers.get(CLUSTER)),
        headers.get(VERSION, DEFAULT_VERSION),
        urls);
  }

  private static long id(String text) {
    return text == null || text.isEmpty() ? 0 : Long.parseUnsignedLong(text, 16);
  }
}
