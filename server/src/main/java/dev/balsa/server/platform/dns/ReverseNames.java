package dev.balsa.server.platform.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.naming.NamingException;

/**
 * Finds all names of an address, as Go's {@code LookupAddr} does. Java tells only the first, and
 * only if that one resolves to the address again. Blocks.
 *
 * @param system the name that the JVM finds, or else the address as text
 * @param dns empty if the JVM does not use DNS
 */
public record ReverseNames(
    Path hostsFile, Function<InetAddress, String> system, Optional<DnsRecords> dns) {

  private static final Log LOG = Log.of(ReverseNames.class);

  /** Three seconds in total; a peer does not wait much longer for its connection. */
  private static final int ATTEMPTS = 2;

  /** Uses the sources of this JVM. */
  public static ReverseNames ofSystem() {
    String own = System.getProperty("jdk.net.hosts.file");
    String root = System.getenv("SystemRoot"); // only on Windows
    String usual = root == null ? "/etc/hosts" : root + "/System32/drivers/etc/hosts";
    return new ReverseNames(
        Path.of(own == null ? usual : own),
        InetAddress::getCanonicalHostName,
        own == null ? Optional.of(new DnsRecords("", ATTEMPTS)) : Optional.empty());
  }

  /** Returns the names in lower case and without a final dot, the JVM's own first. */
  public List<String> of(InetAddress address) {
    Set<String> names = new LinkedHashSet<>();
    var unused =
        anyMatch(
            address,
            name -> {
              names.add(name);
              return false;
            });
    return List.copyOf(names);
  }

  /** Whether one of these names is wanted. Asks no more sources than it needs to. */
  public boolean anyMatch(InetAddress address, Predicate<String> wanted) {
    String first = system.apply(address);
    if (!NetUtil.isValidIpV4Address(first) && !first.contains(":") && wanted.test(plain(first))) {
      return true;
    }
    List<String> listed = inHostsFile(address);
    // As in Go, DNS does not count if the system has taken its answer from the file.
    return listed.stream().anyMatch(wanted)
        || (!listed.contains(plain(first)) && inDns(address).stream().anyMatch(wanted));
  }

  private List<String> inHostsFile(InetAddress address) {
    List<String> names = new ArrayList<>();
    try {
      for (String line : Files.readAllLines(hostsFile, ISO_8859_1)) {
        List<String> fields = List.of(line.split("#", 2)[0].strip().split("\\s+", -1));
        if (isAddress(fields.get(0), address)) {
          fields.stream().skip(1).map(ReverseNames::plain).forEach(names::add);
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot read the hosts file", "error", e.toString());
    }
    return names;
  }

  private static boolean isAddress(String text, InetAddress address) throws UnknownHostException {
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
    return bytes != null && InetAddress.getByAddress(bytes).equals(address);
  }

  private List<String> inDns(InetAddress address) {
    try {
      List<String> found = dns.isEmpty() ? List.of() : dns.get().find(arpaName(address), "PTR");
      return found.stream().map(ReverseNames::plain).toList();
    } catch (NamingException e) {
      LOG.debug("reverse lookup failed", "address", address, "error", e.toString());
      return List.of();
    }
  }

  private static String arpaName(InetAddress address) {
    boolean ipv4 = address instanceof Inet4Address;
    StringBuilder name = new StringBuilder(ipv4 ? "in-addr.arpa" : "ip6.arpa");
    for (byte each : address.getAddress()) {
      name.insert(
          0, ipv4 ? (each & 0xff) + "." : "%x.%x.".formatted(each & 0xf, (each >> 4) & 0xf));
    }
    return name.toString();
  }

  private static String plain(String name) {
    return name.replaceFirst("\\.$", "").toLowerCase(Locale.ROOT);
  }
}
