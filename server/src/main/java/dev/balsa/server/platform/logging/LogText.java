package dev.balsa.server.platform.logging;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/** Writes values as people do, where Java has {@code PT3.151712989S} or {@code /10.0.0.1:2380}. */
public final class LogText {

  private LogText() {}

  /** Returns the text of any value, also of null. */
  public static String of(Object value) {
    if (value instanceof InetSocketAddress address) {
      String host =
          address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    } else if (value instanceof Duration
        || (value instanceof Iterable<?> && !(value instanceof Path))) {
      StringBuilder json = new StringBuilder();
      JsonText.value(json, value);
      return json.toString().replace("\"", "");
    }
    return String.valueOf(value);
  }
}
