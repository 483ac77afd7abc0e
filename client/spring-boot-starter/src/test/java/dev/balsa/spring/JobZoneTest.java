package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.spring.scheduling.BalsaScheduled;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.SimpleCommandLinePropertySource;

/** A job at 3:00 runs once for each date, whatever the time zones of its instances. */
@BalsaTest
@Timeout(120)
class JobZoneTest {

  private static final Instant FIRST_DAY = Instant.parse("2040-01-01T00:00:00Z");

  private final TimeZone original = TimeZone.getDefault();

  /** The due times, as the day of the month and the hour in the zone of the instance. */
  private final List<String> runs = new CopyOnWriteArrayList<>();

  private EmbeddedBalsa balsa;
  private Faults faults;
  private Duration advanced = Duration.ZERO;

  record Nightly(ZoneId zone, List<String> runs) {
    @BalsaScheduled(name = "nightly", cron = "0 0 ${hour} * * *", missed = MissedRuns.ALL)
    void run(JobRun run) {
      runs.add("%te %<tH".formatted(run.due().atZone(zone)));
    }
  }

  @BeforeEach
  void remember(EmbeddedBalsa started, Faults its) {
    balsa = started;
    faults = its;
  }

  @AfterEach
  void restoreZone() {
    TimeZone.setDefault(original);
  }

  /** Moves the clock to half past an hour, which counts in UTC from the first day. */
  private void advanceTo(int hour) {
    Instant target = FIRST_DAY.plus(hour, ChronoUnit.HOURS).plus(30, ChronoUnit.MINUTES);
    Duration step = Duration.between(Instant.now().plus(advanced), target);
    Duration forward = step.isNegative() ? Duration.ZERO : step;
    faults.advanceClock(forward);
    advanced = advanced.plus(forward);
  }

  private void runUntil(int hour, String zone) {
    runUntil(hour, zone, 3);
  }

  private void runUntil(int hour, String zone, int dueHour) {
    TimeZone.setDefault(TimeZone.getTimeZone(zone));
    try (var context = new AnnotationConfigApplicationContext()) {
      var hourOption = new SimpleCommandLinePropertySource("--hour=" + dueHour);
      context.getEnvironment().getPropertySources().addFirst(hourOption);
      context.register(JobsAutoConfiguration.class);
      context.registerBean(BalsaClient.class, () -> balsa.clientBuilder().build());
      context.registerBean(Nightly.class, () -> new Nightly(ZoneId.of(zone), runs));
      context.refresh();
      faults.advanceClock(Duration.ZERO); // waits until the instance leads
      advanceTo(hour);
    }
  }

  /** Leaves the keys as release 0.1.0 writes them. */
  private void forgetTheZone() {
    var kv = balsa.client().kv();
    String record = kv.get("nightly/#job/record").await().orElseThrow().valueText();
    String state = kv.get("nightly/#job/state").await().orElseThrow().valueText();
    kv.commit(
            Txn.of(
                Put.of("nightly/#job/record", record),
                Put.of("nightly/#job/state", state.replaceFirst(",\"zone\":\"[^\"]*\"", ""))))
        .await();
  }

  @ParameterizedTest
  @CsvSource({"Europe/Berlin, 2, UTC, 52, false", "Europe/Berlin, 2, UTC, 52, true"})
  void aDeploymentInAnotherZoneRepeatsAndOmitsNoDay(
      String before, int deployment, String after, int end, boolean upgrade) {
    advanceTo(deployment - 2);
    runUntil(deployment, before);
    if (upgrade) {
      forgetTheZone();
    }
    runUntil(end, after);
    assertEquals(List.of("1 03", "2 03", "3 03"), runs);
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "UTC, 3, Europe/Berlin, 52",
    "UTC, 20, Asia/Tokyo, 52",
    "Asia/Tokyo, -6, America/Los_Angeles, 60",
    "America/Los_Angeles, 11, Asia/Tokyo, 52",
    "Pacific/Auckland, -10, UTC, 52",
    "UTC, 3, UTC, 52"
  })
  void thatHoldsInBothDirectionsAndAcrossTheDateLine(
      String before, int deployment, String after, int end) {
    advanceTo(deployment - 20);
    runUntil(deployment, before);
    forgetTheZone();
    runUntil(end, after);
    assertEquals(List.of("1 03", "2 03", "3 03"), runs);
  }

  @Test
  @Tag("extended")
  void instancesInDifferentZonesMayTakeTurns() {
    advanceTo(0);
    runUntil(2, "Europe/Berlin");
    runUntil(4, "UTC");
    runUntil(6, "Europe/Berlin");
    runUntil(9, "America/New_York");
    runUntil(25, "UTC");
    advanceTo(27); // the run is due, and no instance is up
    runUntil(34, "America/New_York");
    runUntil(50, "Europe/Berlin");
    runUntil(60, "America/New_York");
    assertEquals(List.of("1 03", "1 22", "3 03"), runs); // 3:00 UTC is 22:00 in New York
  }

  @Test
  void aTimeThatDaylightSavingTimeSkipsInTheOldZoneStillRuns() {
    int march24 = 83 * 24; // in Berlin, the next night has no 2:00
    advanceTo(march24 + 12);
    runUntil(march24 + 13, "Europe/Berlin", 2);
    runUntil(march24 + 52, "UTC", 2);
    assertEquals(List.of("25 02", "26 02"), runs);
  }

  @Test
  void aChangedHourStillAppliesFromItsDeploymentOn() {
    advanceTo(0);
    runUntil(3, "UTC");
    runUntil(6, "UTC", 5);
    assertEquals(List.of("1 03", "1 05"), runs);
  }
}
