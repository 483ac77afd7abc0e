package dev.balsa.tools.manual;

import dev.balsa.programs.Ports;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Replaces every address of the manual with a free port on the loopback interface, so that no test
 * connects to an address as it is printed. Thread-safe.
 */
final class LoopbackAddresses {

  private static final String LOOPBACK = "127.0.0.1";
  private static final Pattern ADDRESS =
      Pattern.compile("\\b(localhost|\\d+\\.\\d+\\.\\d+\\.\\d+)(:\\d+)?");
  private static final Pattern OTHER_HOST =
      Pattern.compile(
          "((?<!unix)://|--endpoints[ =]|--from-server[ =])(?!https?://|unix:///var/|bucket/prefix\\?endpoint=|127\\.0\\.0\\.1:)");

  private final Map<String, Integer> ports = new HashMap<>();

  /** Translates a command or setting; each machine has its own loopback ports. */
  synchronized String translate(String text, int machine) {
    String translated =
        ADDRESS
            .matcher(text)
            .replaceAll(
                address -> {
                  if (address.group(2) == null) {
                    return LOOPBACK;
                  }
                  boolean local = address.group(1).matches("localhost|127\\..*");
                  return LOOPBACK
                      + ":"
                      + port(local ? machine + address.group(2) : address.group());
                });
    if (OTHER_HOST.matcher(translated).find()) {
      throw new IllegalArgumentException("use IP addresses with ports in runbooks: " + text);
    }
    return translated;
  }

  private int port(String address) {
    while (!ports.containsKey(address)) {
      int free = Ports.free();
      if (!ports.containsValue(free)) {
        ports.put(address, free);
      }
    }
    return ports.get(address);
  }
}
