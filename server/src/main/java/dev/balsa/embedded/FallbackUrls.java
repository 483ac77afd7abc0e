package dev.balsa.embedded;

import dev.balsa.server.config.UrlList;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.state.apply.MemberInfo;
import java.net.URI;
import java.util.List;

/** Chooses the client URLs that the application uses while its own member is down. */
final class FallbackUrls {

  private FallbackUrls() {}

  /** Returns the usable client URLs of the other members. */
  static List<String> of(ClusterView cluster) {
    return cluster.members().stream()
        .filter(each -> each.id() != cluster.memberId())
        .flatMap(each -> each.clientUrls().stream().filter(url -> leadsTo(each, url)))
        .toList();
  }

  /** Members without a port have a placeholder, and etcd advertises localhost by default. */
  private static boolean leadsTo(MemberInfo member, String clientUrl) {
    return !clientUrl.contains(".balsa:")
        && clientUrl.startsWith("http")
        && (!isLoopback(clientUrl)
            || member.peerUrls().stream().allMatch(FallbackUrls::isLoopback));
  }

  private static boolean isLoopback(String url) {
    return UrlList.isLoopback(String.valueOf(URI.create(url).getHost()));
  }
}
