package dev.balsa.server.api.top;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.RangeRequest;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.watch.StreamReport;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A report of the load can be narrowed to a client and to keys. */
class UsageFilterTest {

  private static final long MILLI = 1_000_000L;

  @AutoClose private final DirectReplica replica = new DirectReplica();
  private long nanos;
  private final UsageMeter meter = new UsageMeter(replica.authority(), () -> nanos);

  private static UsageFilter filter(String client, String key, String end) {
    return UsageFilter.of(client, key.getBytes(UTF_8), end.getBytes(UTF_8));
  }

  /** A read, ten milliseconds after the last one. */
  private void read(String host, String key, String end) {
    nanos += 10 * MILLI;
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setRangeEnd(ByteString.copyFromUtf8(end))
            .build();
    meter
        .sample("Range", request.toByteArray(), nanos)
        .ended(Credentials.NONE, new InetSocketAddress(host, 1));
  }

  private List<String> clientsOf(String key, String end) {
    return meter.report(filter("", key, end)).clients().stream()
        .map(UsageReport.Row::name)
        .sorted()
        .toList();
  }

  @Test
  void countsBothPointAndRangeAccessToAKey() {
    read("192.0.2.1", "app/a", "");
    read("192.0.2.2", "app/", "app0");
    read("192.0.2.3", "app/b", "\0");
    read("192.0.2.4", "app/", "app/a");
    assertEquals(List.of("192.0.2.1", "192.0.2.2"), clientsOf("app/a", ""));
    assertEquals(List.of("192.0.2.3"), clientsOf("jobs/", "jobs0"));
    assertEquals(4, clientsOf("app/", "app0").size());
  }

  @Test
  void matchesTruncatedKeysByPrefix() {
    String start = "k".repeat(2 * KeyNames.MAX_BYTES);
    read("192.0.2.1", start + "5", "");
    read("192.0.2.2", start + "1", start + "9");
    read("192.0.2.3", "k", "");
    assertEquals(List.of("192.0.2.1", "192.0.2.2"), clientsOf(start + "5", ""));
  }

  @Test
  void ratesStayRightWhenOlderCallsHaveBeenDropped() {
    String padding = "x".repeat(KeyNames.MAX_BYTES);
    for (int i = 0; i < 5_000; i++) {
      read(i % 4 == 0 ? "192.0.2.1" : "192.0.2.2", i + padding, "");
    }
    UsageReport report = meter.report(filter("192.0.2.1", "", ""));
    assertTrue(report.seconds() < 5, () -> "calls of " + report.seconds() + " s are kept");
    assertEquals(25, report.total().requests(), 1);
  }

  @Test
  void callsAreForgottenAfterSeconds() {
    read("192.0.2.1", "a", "");
    nanos += 11_000 * MILLI;
    assertEquals(List.of(), clientsOf("a", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, 192.0.2.1",
    "192.0.2.1, ' 192.0.2.1:41234 '",
    "::1, ::1",
    "::1, [0:0:0:0:0:0:0:1]:41234",
    "2001:db8::a, [2001:DB8::A]"
  })
  void anAddressMayBeCopiedFromAnyLogOrTool(String host, String input) {
    read(host, "a", "");
    read("192.0.2.10", "b", "");
    assertEquals(
        List.of("a"),
        meter.report(filter(input, "", "")).keys().stream()
            .map(row -> row.name().toStringUtf8())
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "bob:1", "192.0.2", "192.0.2.0/24", "[]", ":1"})
  void rejectsInvalidAddresses(String input) {
    Exception refusal = assertThrows(IllegalArgumentException.class, () -> filter(input, "", ""));
    assertTrue(refusal.getMessage().endsWith("not " + input), refusal::getMessage);
  }

  @Test
  void onlyWatchersOfTheClientAndTheKeysAreCounted() {
    KeyRange app = KeyRange.prefix("app/".getBytes(UTF_8));
    KeyRange job = KeyRange.single("job".getBytes(UTF_8));
    List<StreamReport> streams =
        List.of(
            new StreamReport("192.0.2.1:5", 100, 7, List.of(app, job, job, job)),
            new StreamReport("192.0.2.1:6", 1, 0, List.of(job)),
            new StreamReport("192.0.2.2:5", 1, 0, List.of(app)),
            new StreamReport("", 1, 0, List.of(app)));
    assertEquals(
        List.of(new StreamReport("192.0.2.1:5", 25, 7, List.of(app))),
        filter("192.0.2.1", "app/limit", "").select(streams));
    assertEquals(streams, filter("", "", "").select(streams));
  }
}
