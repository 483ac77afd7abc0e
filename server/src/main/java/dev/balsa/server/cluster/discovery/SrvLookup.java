package dev.balsa.server.cluster.discovery;

import dev.balsa.server.platform.dns.DnsRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NamingException;

/** Queries DNS for SRV records. Blocks. */
final class SrvLookup {

  /** Fifteen seconds for each name of the search list. */
  private static final int ATTEMPTS = 4;

  private final DnsRecords dns;
  private final SearchList search;

  /**
   * @param server host and port of the name server; empty for the machine's own configuration
   */
  SrvLookup(String server) {
    this(server, SearchList.systemDefault());
  }

  SrvLookup(String server, SearchList search) {
    this.dns = new DnsRecords(server, ATTEMPTS);
    this.search = search;
  }

  /**
   * Returns the records of a name, sorted; never empty.
   *
   * @throws DiscoveryException if there are none, or no name server answers
   */
  List<SrvRecord> find(String name) throws DiscoveryException {
    List<String> failures = new ArrayList<>();
    for (String whole : search.names(name)) {
      try {
        List<String> records = dns.find(whole, "SRV");
        if (!records.isEmpty()) {
          return records.stream().map(SrvRecord::parse).sorted(SrvRecord.ORDER).toList();
        }
      } catch (NamingException | IllegalArgumentException e) { // as in etcd, the search goes on
        failures.add("lookup " + whole + ": " + e.getMessage());
      }
    }
    throw new DiscoveryException(
        failures.isEmpty() ? "lookup " + name + ": no such host" : String.join(", ", failures));
  }

  /**
   * The search list and options in {@code /etc/resolv.conf}, which complete short names. Java's DNS
   * provider does not support them.
   *
   * @param domains the domains to append to a name, in this order
   * @param dots names with at least this many dots are first tried as they are, others last
   */
  record SearchList(List<String> domains, int dots) {

    private static final String DOTS = "ndots:";
    private static final int MAX_DOTS = 15;

    /** Returns the search list of this machine; without such a file, names are used as they are. */
    static SearchList systemDefault() {
      try {
        return parse(Files.readAllLines(Path.of("/etc/resolv.conf")));
      } catch (IOException e) {
        return new SearchList(List.of(), 1);
      }
    }

    /** If a keyword occurs several times, the last line counts. */
    static SearchList parse(List<String> lines) {
      List<String> domains = List.of();
      int dots = 1;
      for (String line : lines) {
        List<String> words = List.of(line.strip().split("\\s+", -1));
        List<String> values = words.subList(1, words.size());
        switch (words.get(0)) {
          case "search", "domain" -> domains = List.copyOf(values);
          case "options" -> {
            for (String option : values) {
              if (option.matches(DOTS + "\\d{1,4}")) {
                dots = Math.min(MAX_DOTS, Integer.parseInt(option.substring(DOTS.length())));
              }
            }
          }
          default -> {} // name servers, comments
        }
      }
      return new SearchList(domains, dots);
    }

    /** Returns the fully qualified names to try for a name, in order. */
    List<String> names(String name) {
      if (name.endsWith(".")) {
        return List.of(name);
      }
      List<String> names = new ArrayList<>();
      for (String domain : domains) {
        names.add(domain.equals(".") ? name : name + "." + domain);
      }
      boolean first = name.chars().filter(c -> c == '.').count() >= dots;
      names.add(first ? 0 : names.size(), name);
      return names;
    }
  }
}
