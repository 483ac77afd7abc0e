package dev.balsa.client.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Resolves host names past the JVM's DNS cache. The cache is case-sensitive, but host names are
 * not, so lookups rotate through {@code etcd-0}, {@code Etcd-0}, {@code eTcd-0} and so on, each for
 * so long that the cache entry of the first has expired when its turn comes again. A name with six
 * letters or more is cached for half a second, one with four for two seconds, and shorter ones for
 * longer.
 *
 * <p>The JDK's resolver interface is no alternative: it replaces name resolution for the whole
 * application, and the cache lies above it.
 *
 * <p>If only the original spelling of a name can be resolved, that one is used.
 */
record DnsCacheBypass(FreshDns.Lookup lookup, LongSupplier nanoTime) {

  /** How long the JVM caches an address by default. */
  static final long REMEMBERED_NANOS = 30_000_000_000L;

  private static final int MAX_LETTERS = 6;

  InetAddress[] addresses(String host) throws UnknownHostException {
    String spelling = now(host);
    InetAddress[] found;
    try {
      found = lookup.addresses(spelling);
    } catch (UnknownHostException e) {
      if (spelling.equals(host)) {
        throw e;
      }
      return lookup.addresses(host);
    }
    for (int i = 0; i < found.length; i++) {
      found[i] = InetAddress.getByAddress(host, found[i].getAddress());
    }
    return found;
  }

  /** Returns the current spelling. IP addresses have only one. */
  private String now(String host) {
    boolean literal = host.indexOf(':') >= 0;
    int letters = literal ? 0 : (int) host.chars().filter(DnsCacheBypass::isLetter).count();
    int spellings = 1 << Math.min(MAX_LETTERS, letters);
    if (spellings == 1) {
      return host;
    }
    long turn = nanoTime.getAsLong() / (REMEMBERED_NANOS / (spellings - 1) + 1);
    long capitals = Math.floorMod(turn, spellings);
    StringBuilder spelling = new StringBuilder(host.toLowerCase(Locale.ROOT));
    for (int i = 0; capitals != 0; i++) {
      if (isLetter(spelling.charAt(i))) {
        if ((capitals & 1) != 0) {
          spelling.setCharAt(i, (char) (spelling.charAt(i) - 'a' + 'A'));
        }
        capitals >>= 1;
      }
    }
    return spelling.toString();
  }

  private static boolean isLetter(int character) {
    return (character >= 'a' && character <= 'z') || (character >= 'A' && character <= 'Z');
  }
}
