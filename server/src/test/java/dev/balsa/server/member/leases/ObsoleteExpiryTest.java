package dev.balsa.server.member.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lease 1 has expired at {@link #END}, and its revocation is about to be appended to the log. */
class ObsoleteExpiryTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long START = 100 * SECOND;
  private static final long END = START + 10 * SECOND;

  private final LeaseExpiryTracker tracker = new LeaseExpiryTracker(SECOND);
  private final ObsoleteExpiry obsolete = new ObsoleteExpiry(1, tracker, END);

  @BeforeEach
  void grant() {
    tracker.promote(new FixedTerms(id -> 10 * SECOND), START, START, 2);
    tracker.granted(1, 10, START);
  }

  private static Entry entry(String text) {
    int id = text.charAt(text.length() - 1) - '0';
    byte[] grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(5).build().toByteArray();
    byte[] revoke = LeaseRevokeRequest.newBuilder().setID(id).build().toByteArray();
    return switch (text.replaceAll("\\d", "")) {
      case "grant" -> normal(CommandCodec.encode(9, CommandKind.LEASE_GRANT, grant));
      case "revoke" -> normal(CommandCodec.encode(9, CommandKind.LEASE_REVOKE, revoke));
      case "change" -> new Entry(2, 1, EntryType.CONF_CHANGE, new byte[] {-1});
      default -> normal(new byte[0]);
    };
  }

  private static Entry normal(byte[] data) {
    return new Entry(2, 1, EntryType.NORMAL, data);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "empty, false",
    "revoke1, false",
    "grant1 grant1, false",
    "grant1 revoke1, false",
    "revoke2 grant1, false",
    "revoke1 grant2, false",
    "revoke1 grant1, true",
    "change revoke1 empty revoke2 grant2 change grant1, true"
  })
  void onlyANewLeaseWithItsIdInTheLogStopsIt(String log, boolean expected) {
    assertEquals(
        expected, obsolete.test(Stream.of(log.split(" ")).map(ObsoleteExpiryTest::entry).toList()));
  }

  @Test
  void itIsStoppedIfTheLeaseWasRevokedOrGrantedAgainMeanwhile() {
    assertFalse(obsolete.test(List.of()));
    tracker.removeRevoked(1);
    assertTrue(obsolete.test(List.of()));
    tracker.granted(1, 1, END);
    assertTrue(obsolete.test(List.of()));
  }

  @Test
  void itIsStoppedAfterAChangeOfLeader() {
    tracker.demote();
    assertTrue(obsolete.test(List.of()));
    tracker.promote(new FixedTerms(id -> SECOND), END, END, 3);
    assertTrue(obsolete.test(List.of()));
  }
}
