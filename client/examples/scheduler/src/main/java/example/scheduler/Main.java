package example.scheduler;

import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import java.nio.file.Path;
import java.time.Duration;

/** One instance of the scheduler. */
public final class Main {

  private static final JobSchedule EVERY_FIVE_SECONDS = JobSchedule.every(Duration.ofSeconds(5));

  private Main() {}

  /**
   * Takes the addresses of the instances, this one's port, and its directory. Other addresses than
   * loopback need the variable JOIN_SECRET.
   */
  public static void main(String[] args) {
    if (args.length != 3) {
      System.err.println("usage: scheduler HOST:PORT,... PORT DIRECTORY");
      System.exit(2);
    }
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(main)));

    try (EmbeddedBalsa balsa =
            EmbeddedBalsa.builder()
                .join(args[0])
                .joinSecretValue(System.getenv().getOrDefault("JOIN_SECRET", ""))
                .port(Integer.parseInt(args[1]))
                .directory(Path.of(args[2]))
                .start();
        Scheduler scheduler = new Scheduler(balsa.client(), balsa.member(0).name());
        PartitionGroup queues =
            PartitionGroup.builder(balsa.client(), "queues", Scheduler.QUEUES).run(scheduler::work);
        ScheduledJob reports =
            ScheduledJob.builder(balsa.client(), "report", EVERY_FIVE_SECONDS)
                .missed(MissedRuns.ALL)
                .start(scheduler::report)) {
      balsa.onStateChange(System.out::println);
      System.out.println("ready; clients connect to " + balsa.endpoints().get(0));
      scheduler.submitJobs();
    }
  }

  /** On SIGTERM, waits until the member has handed over to the others. */
  private static void stop(Thread main) {
    main.interrupt();
    try {
      main.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
