package dev.balsa.client.dns;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Host names whose address changes, with the JVM's DNS cache. */
class FreshDnsTest {

  private static final long SECOND = 1_000_000_000L;

  /** A resolver behind a simulated DNS cache of the JVM. */
  private static final class Jvm implements FreshDns.Lookup {
    private record Remembered(byte[] address, long untilNanos) {}

    private final Map<String, Remembered> memory = new HashMap<>();
    private long nowNanos = -7 * SECOND;
    private byte[] address = {10, 0, 0, 1};
    private String onlyKnownAs = "";

    @Override
    public InetAddress[] addresses(String host) throws UnknownHostException {
      if (!onlyKnownAs.isEmpty() && !onlyKnownAs.equals(host)) {
        throw new UnknownHostException(host);
      }
      Remembered known = memory.get(host);
      if (known == null || known.untilNanos <= nowNanos) {
        known = new Remembered(address, nowNanos + DnsCacheBypass.REMEMBERED_NANOS);
        memory.put(host, known);
      }
      return new InetAddress[] {InetAddress.getByAddress(host, known.address)};
    }
  }

  private final Jvm jvm = new Jvm();
  private final FreshDns dns = new FreshDns(jvm, () -> jvm.nowNanos, true);

  /**
   * Returns the longest time for which continuous lookups return the old address after a change.
   */
  private double staleSeconds(String host) throws UnknownHostException {
    long worst = 0;
    for (int change = 1; change <= 20; change++) {
      for (int i = 0; i < 400 + 13 * change; i++) {
        jvm.nowNanos += SECOND / 10;
        dns.addresses(host);
      }
      jvm.address = new byte[] {10, 0, 1, (byte) change};
      long changed = jvm.nowNanos;
      while (dns.addresses(host)[0].getAddress()[3] != (byte) change) {
        jvm.nowNanos += SECOND / 10;
      }
      worst = Math.max(worst, jvm.nowNanos - changed);
    }
    return (double) worst / SECOND;
  }

  @Test
  void eachAddressOfANameGetsItsTurnToBeTriedFirst() throws Exception {
    InetAddress one = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    InetAddress two = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
    FreshDns both = new FreshDns(host -> new InetAddress[] {one, two}, () -> 0, false);
    assertArrayEquals(new InetAddress[] {two, one}, both.startingAt(1).addresses("balsa"));
    assertArrayEquals(new InetAddress[] {one, two}, both.startingAt(2).addresses("balsa"));
  }

  @Test
  void keepsTheSpellingOfNamesWithoutTheBypass() throws Exception {
    FreshDns plain = new FreshDns(jvm, () -> jvm.nowNanos, false);
    for (int i = 0; i < 100; i++) {
      jvm.nowNanos += SECOND / 3;
      plain.addresses("Etcd-0");
    }
    assertEquals(Set.of("Etcd-0"), jvm.memory.keySet());
  }

  @Test
  void theBypassFindsANewAddressWithinASecond() throws Exception {
    assertEquals(0.5, staleSeconds("etcd-0.etcd.default.svc"), 0.1);
    assertEquals(2, staleSeconds("ETCD1"), 0.2);
  }

  @Test
  void theAddressCarriesTheNameAsItWasWritten() throws Exception {
    for (int i = 0; i < 100; i++) {
      jvm.nowNanos += SECOND / 3;
      assertEquals("Etcd-0", dns.addresses("Etcd-0")[0].getHostName());
    }
  }

  @Test
  void aHostThatIsOnlyKnownInItsOwnSpellingIsFound() throws Exception {
    jvm.onlyKnownAs = "myHost";
    for (int i = 0; i < 100; i++) {
      jvm.nowNanos += SECOND / 3;
      assertArrayEquals(jvm.address, dns.addresses("myHost")[0].getAddress());
      assertThrows(UnknownHostException.class, () -> dns.addresses("another"));
    }
  }
}
