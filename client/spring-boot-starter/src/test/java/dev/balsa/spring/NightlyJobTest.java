package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.embedded.Faults;
import dev.balsa.spring.scheduling.BalsaScheduled;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.spring.test.WithBalsa;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

/** An application's test runs its nightly job by advancing the clock. */
@SpringBootTest(classes = NightlyJobTest.Invoices.class)
@ImportAutoConfiguration({BalsaAutoConfiguration.class, JobsAutoConfiguration.class})
@WithBalsa
@DirtiesContext // or its job keeps running beside other tests
class NightlyJobTest {

  static class Invoices {
    final AtomicInteger sent = new AtomicInteger();

    @BalsaScheduled(name = "jobs/invoices", cron = "0 0 3 * * *", zone = "UTC")
    void nightly() {
      sent.incrementAndGet();
    }
  }

  @Autowired private Invoices invoices;
  @Autowired private Faults faults;

  @Test
  void eachDayRunsItOnce() {
    for (int day = 1; day <= 3; day++) {
      faults.advanceClock(Duration.ofDays(1));
      assertEquals(day, invoices.sent.get());
    }
  }
}
