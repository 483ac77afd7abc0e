package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.embedded.Faults;
import dev.balsa.spring.scheduling.BalsaWorker;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.spring.test.WithBalsa;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

/** An application's tests run delayed tasks by advancing the clock, each in an empty store. */
@SpringBootTest(classes = DelayedTaskTest.Reminders.class)
@ImportAutoConfiguration({BalsaAutoConfiguration.class, JobsAutoConfiguration.class})
@WithBalsa(emptyStore = true)
@DirtiesContext // or its worker keeps running beside other tests
class DelayedTaskTest {

  static class Reminders {
    final List<Long> sent = new CopyOnWriteArrayList<>();

    @BalsaWorker(queue = "queues/reminders")
    void remind(long order) {
      sent.add(order);
    }
  }

  @Autowired private Reminders reminders;
  @Autowired private BalsaClient client;
  @Autowired private Faults faults;

  @RepeatedTest(2)
  void theTasksThatBecameDueRunAndNoneOfTheTestBefore() {
    reminders.sent.clear();
    WorkQueue<Long> queue = WorkQueue.of(client, "queues/reminders", Long.class);
    queue.add(NewTask.of(1L).dueIn(Duration.ofDays(1))).await();
    queue.add(NewTask.of(3L).dueIn(Duration.ofDays(3))).await();
    faults.advanceClock(Duration.ofDays(2));
    assertEquals(List.of(1L), reminders.sent);
  }
}
