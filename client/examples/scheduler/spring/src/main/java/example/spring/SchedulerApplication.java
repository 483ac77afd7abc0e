package example.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import example.scheduler.Scheduler;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/**
 * One instance of the scheduler. The properties {@code balsa.embedded} start and stop its member.
 */
@SpringBootApplication
public class SchedulerApplication {

  /** Starts the application. */
  public static void main(String[] args) {
    SpringApplication.run(SchedulerApplication.class, args);
  }

  @Bean
  Scheduler scheduler(BalsaClient client, EmbeddedBalsa balsa) {
    return new Scheduler(client, balsa.member(0).name());
  }

  @Bean
  ApplicationRunner submitJobs(Scheduler scheduler, EmbeddedBalsa balsa) {
    return arguments -> {
      System.out.println("ready; clients connect to " + balsa.endpoints().get(0));
      new Thread(scheduler::submitJobs, "submit").start();
    };
  }
}
