package dev.balsa.programs.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The name in {@code --balsa-join}. A hosts file leads from it to a loopback address for each
 * member; all members have the same peer port. Not thread-safe.
 */
final class JoinName {
  static final String NAME = "balsa.test";

  private final Path hostsFile;
  private final int peerPort;
  private final Map<Integer, String> addresses = new TreeMap<>();
  private int lastHost = 1;

  JoinName(Path hostsFile, int peerPort) {
    this.hostsFile = hostsFile;
    this.peerPort = peerPort;
  }

  /** The variables that make a server resolve the name. */
  Map<String, String> environment() {
    String options = System.getenv().getOrDefault("BALSA_JAVA_OPTS", "");
    return Map.of("BALSA_JAVA_OPTS", options + " -Djdk.net.hosts.file=" + hostsFile);
  }

  /** Gives a member an address that was never used before. */
  void assign(int member) {
    addresses.put(member, "127.0.0." + ++lastHost);
  }

  void release(int member) {
    addresses.remove(member);
  }

  String peerUrl(int member) {
    return "http://" + addresses.get(member) + ":" + peerPort;
  }

  /** Lets the members see all changes at once. */
  void publish() throws IOException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    addresses.values().forEach(address -> lines.add(address + " " + NAME));
    Path next = Files.write(hostsFile.resolveSibling("hosts.new"), lines);
    Files.move(next, hostsFile, StandardCopyOption.ATOMIC_MOVE);
  }
}
