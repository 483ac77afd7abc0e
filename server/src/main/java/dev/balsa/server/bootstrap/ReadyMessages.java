package dev.balsa.server.bootstrap;

import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.logging.Log;
import java.util.List;

/** The log lines with which a start ends. */
final class ReadyMessages {
  private static final Log LOG = Log.of(ServerComponents.class);

  private ReadyMessages() {}

  /**
   * @param inProcess whether clients in this JVM are served without a port
   */
  static void log(MemberApi memberApi, List<String> endpoints, boolean inProcess) {
    String memberId = Long.toHexString(memberApi.cluster().memberId());
    String clusterId = Long.toHexString(memberApi.cluster().clusterId());
    long revision = memberApi.reads().view().revision();
    for (String endpoint : endpoints) {
      LOG.info(
          "ready to serve client requests",
          "address",
          endpoint.substring(endpoint.indexOf("://") + 3),
          "member-id",
          memberId,
          "cluster-id",
          clusterId,
          "revision",
          revision);
    }
    if (inProcess) {
      LOG.info(
          "ready to serve clients of this JVM",
          "member-id",
          memberId,
          "cluster-id",
          clusterId,
          "revision",
          revision);
    }
  }
}
