package dev.balsa.server.api.top;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.watch.StreamReport;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Narrows a report of the load to one client, to some keys, or to both.
 *
 * @param client an address as reports show it; empty for all clients
 * @param keys null for all requests, also those without keys
 */
public record UsageFilter(String client, KeyRange keys) {

  /** An IPv4 address, or an IPv6 address in brackets, with a port. */
  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.+]):\\d+");

  /** What stands for the address of clients that have none. */
  private static final List<String> WITHOUT_ADDRESS = List.of("", "in-process", "unix-socket");

  /**
   * Creates a filter from the parameters of a request.
   *
   * @param client an IP address; a port, as in the audit log, is ignored
   * @param key with {@code rangeEnd} as in etcd's requests; both empty for all requests
   * @throws IllegalArgumentException if the client is not an address
   */
  public static UsageFilter of(String client, byte[] key, byte[] rangeEnd) {
    boolean hasKeys = key.length > 0 || rangeEnd.length > 0;
    return new UsageFilter(addressOf(client), hasKeys ? KeyRange.of(key, rangeEnd) : null);
  }

  private static String addressOf(String client) {
    String text = client.strip().toLowerCase(Locale.ROOT);
    if (WITHOUT_ADDRESS.contains(text)) {
      return text;
    }
    Matcher withPort = WITH_PORT.matcher(text);
    InetAddress address =
        NetUtil.createInetAddressFromIpAddressString(withPort.matches() ? withPort.group(1) : text);
    if (address == null) {
      throw new IllegalArgumentException(
          "the client must be an IP address, unix-socket or in-process, not " + client);
    }
    return address.getHostAddress();
  }

  boolean acceptsAll() {
    return client.isEmpty() && keys == null;
  }

  boolean accepts(MeasuredCall call) {
    return accepts(UsageReport.textOf(call.client()))
        && (keys == null || call.names().ranges.stream().anyMatch(KeyNames.cut(keys)::overlaps));
  }

  private boolean accepts(String address) {
    return client.isEmpty() || client.equals(addressOf(address));
  }

  /** The streams that have watchers which pass the filter, with only those watchers. */
  public List<StreamReport> select(List<StreamReport> streams) {
    List<StreamReport> ofClient = streams.stream().filter(each -> accepts(each.client())).toList();
    return keys == null
        ? ofClient
        : ofClient.stream().map(this::narrowed).filter(each -> each.watchers() > 0).toList();
  }

  /** If a stream has many watchers, its report lists only some: each represents others. */
  private StreamReport narrowed(StreamReport stream) {
    List<KeyRange> ranges = stream.ranges().stream().filter(keys::overlaps).toList();
    long watchers = (long) stream.watchers() * ranges.size() / Math.max(1, stream.ranges().size());
    return new StreamReport(stream.client(), (int) watchers, stream.behind(), ranges);
  }
}
