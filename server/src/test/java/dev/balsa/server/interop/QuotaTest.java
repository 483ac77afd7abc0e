package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store reaches its quota, and is made usable again as etcd's maintenance guide describes. */
@Needs(Program.ETCDCTL)
class QuotaTest {

  private static final long QUOTA_BYTES = 16L << 20;
  private static final int VALUE_BYTES = 1 << 20;
  private static final int MAX_PUTS = 64;
  private static final int PUTS_AT_LEAST = 8;

  /** etcd's file grows ahead of what is in it, by how much depends on when it commits. */
  private static final int ETCD_PUTS_AT_LEAST = 4;

  private static final String FULL = "etcdserver: mvcc: database space exceeded";

  private final String value = value(new Random(16), VALUE_BYTES);

  /** Letters that no compression makes shorter by much. */
  private static String value(Random random, int length) {
    StringBuilder text = new StringBuilder(length);
    for (int i = 0; i < length; i++) {
      text.append((char) ('0' + random.nextInt(64)));
    }
    return text.toString();
  }

  /** Runs etcdctl, which must succeed; returns its output. */
  private static String ok(Subject subject, String... arguments) {
    return Etcdctl.output(subject.clientPort(), arguments);
  }

  /** Runs etcdctl, which must fail; returns the error. */
  private static String fails(Subject subject, String... arguments) {
    Etcdctl.Output output = new Etcdctl(subject.endpoint()).run(arguments);
    assertNotEquals(0, output.exit(), output::toString);
    return output.err();
  }

  private static boolean puts(Subject subject, String key, String value) {
    return new Etcdctl(subject.endpoint()).runWithInput(value, "put", key).exit() == 0;
  }

  private static long number(Subject subject, String field) {
    String status = ok(subject, "endpoint", "status", "-w", "json");
    Matcher matcher = Pattern.compile("\"" + field + "\":(\\d+)").matcher(status);
    assertTrue(matcher.find(), status);
    return Long.parseLong(matcher.group(1));
  }

  /** Overwrites one key until there is no room; returns how often that went well. */
  private int fill(Subject subject, int atLeast) {
    int puts = 0;
    while (puts < MAX_PUTS && puts(subject, "key", value)) {
      puts++;
    }
    assertTrue(puts >= atLeast && puts <= 16, puts + " values of a megabyte went in");
    return puts;
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "balsa"})
  @Needs(Program.ETCD)
  @Tag("extended")
  void aFullStoreIsMadeUsableAgainByTheRecipeOfEtcdsGuide(String server) {
    try (Subject subject =
        server.equals("etcd")
            ? Subjects.etcdWithQuota(QUOTA_BYTES)
            : Subjects.balsaWithQuota(QUOTA_BYTES, false)) {
      ok(subject, "put", "other", "1");
      int unused = fill(subject, ETCD_PUTS_AT_LEAST);
      assertTrue(ok(subject, "alarm", "list").matches("memberID:\\d+ alarm:NOSPACE"));
      assertTrue(fails(subject, "put", "small", "1").contains(FULL));
      assertTrue(fails(subject, "lease", "grant", "60").contains(FULL));
      assertEquals("other\n1", ok(subject, "get", "other"));
      assertEquals("1", ok(subject, "del", "other"));
      String revision = Long.toString(number(subject, "revision"));
      ok(subject, "compaction", revision, "--physical");
      assertTrue(fails(subject, "put", "small", "1").contains(FULL));
      ok(subject, "defrag");
      assertTrue(number(subject, "dbSize") < 4 * VALUE_BYTES, "the space is back");
      assertTrue(ok(subject, "alarm", "disarm").matches("memberID:\\d+ alarm:NOSPACE"));
      assertEquals("", ok(subject, "alarm", "list"));
      assertEquals("OK", ok(subject, "put", "small", "1"));
    }
  }

  @Test
  void spaceIsReclaimedAutomaticallyAndWritesResumeIfConfigured() {
    try (Subject balsa = Subjects.balsaWithQuota(QUOTA_BYTES, true)) {
      int puts = fill(balsa, PUTS_AT_LEAST);
      assertTrue(fails(balsa, "put", "small", "1").contains(FULL));
      assertTrue(number(balsa, "dbSizeInUse") > (puts - 2L) * VALUE_BYTES, "all is in use");
      ok(balsa, "compaction", Long.toString(number(balsa, "revision")));
      Eventually.until("the alarm ends", () -> puts(balsa, "small", "1"));
      assertTrue(number(balsa, "dbSize") < 4 * VALUE_BYTES, "the space is back");
      assertEquals("", ok(balsa, "alarm", "list"));
    }
  }

  @Test
  void aQuotaOfFiftyKilobytesIsAsExactAsALargeOne() {
    try (Subject balsa = Subjects.balsaWithQuota(50_000, false)) {
      String part = value.substring(0, 4_900);
      int puts = 0;
      while (puts < 20 && puts(balsa, "key" + puts, part)) {
        puts++;
      }
      assertTrue(puts >= 8 && puts <= 10, puts + " values of 4,900 bytes went in");
    }
  }
}
