package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.DeadLetter;
import dev.balsa.client.recipes.TaskRun;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.WorkQueues;
import dev.balsa.client.recipes.Worker;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.scheduling.BalsaWorker;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.testkit.BalsaTest;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;

/** Methods with {@code BalsaWorker}. */
@BalsaTest
@Timeout(120)
class BalsaWorkerTest {

  private final Map<String, Object> properties = new ConcurrentHashMap<>();
  private EmbeddedBalsa balsa;
  private WorkQueue<Mail> mails;

  record Mail(String to) {}

  static class Sender<T> {
    final List<T> sent = new CopyOnWriteArrayList<>();

    @BalsaWorker(
        queue = "${queue:mails}",
        concurrency = "${threads:2}",
        attempts = "2",
        backoff = "10")
    void send(TaskRun<T> task) {
      sent.add(task.value());
    }
  }

  static class MailSender extends Sender<Mail> {}

  static class ListSender extends Sender<List<String>> {}

  record SlowSender(SharedWorkTest.Service service) {
    @BalsaWorker(queue = "mails")
    void send(Mail mail) throws InterruptedException {
      service.work(null);
    }
  }

  record WithoutParameter() {
    @BalsaWorker(queue = "mails")
    void send() {}
  }

  record WithWildcard() {
    @BalsaWorker(queue = "mails")
    void send(TaskRun<?> task) {}
  }

  record WithFuture() {
    @BalsaWorker(queue = "mails")
    CompletableFuture<Mail> send(Mail mail) {
      return CompletableFuture.completedFuture(mail);
    }
  }

  record WithAsync() {
    @Async
    @BalsaWorker(queue = "mails")
    void send(Mail mail) {}
  }

  @BeforeEach
  void remember(EmbeddedBalsa started) {
    balsa = started;
    mails = WorkQueue.of(balsa.client(), "mails", Mail.class);
  }

  private AnnotationConfigApplicationContext application(Class<?>... beans) {
    var context = new AnnotationConfigApplicationContext();
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("t", properties));
    context.register(JobsAutoConfiguration.class);
    context.registerBean(BalsaClient.class, () -> balsa.clientBuilder().build());
    List.of(beans).forEach(context::register);
    return context;
  }

  private void assertRefused(String reason, Class<?>... beans) {
    try (var context = application(beans)) {
      String message = assertThrows(IllegalStateException.class, context::refresh).getMessage();
      assertTrue(message.matches("invalid @BalsaWorker on .*" + reason + ".*"), message);
    }
  }

  @Test
  void aMethodThatCouldLoseOrMisreadTasksFailsTheStart() {
    assertRefused("must take the task's value or a TaskRun", WithoutParameter.class);
    assertRefused("must name a class", WithWildcard.class);
    assertRefused("declare a WorkQueue bean with a codec", ListSender.class);
    assertRefused("must return void and not be @Async", WithFuture.class);
    assertRefused("must return void and not be @Async", WithAsync.class);
    assertRefused("the name of the queue mails is taken", MailSender.class, ListSender.class);
    properties.put("threads", "many");
    assertRefused("threads.*concurrency must be a number, not \"many\"", MailSender.class);
  }

  @Test
  void aTaskWhoseCommitFailsIsRepeatedAndEachAttemptIsObserved() {
    MailSender sender = new MailSender();
    MethodInterceptor transaction =
        call -> {
          call.proceed();
          throw new IllegalStateException(new IOException("rolled back"));
        };
    ProxyFactory proxy = new ProxyFactory(sender);
    proxy.addAdvice(transaction);
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
    try (var context = application()) {
      context.registerBean(MailSender.class, () -> (MailSender) proxy.getProxy());
      context.registerBean(ObservationRegistry.class, () -> observations);
      context.refresh();
      mails.add(new Mail("ada")).await();
      balsa.faults().advanceClock(Duration.ofSeconds(10));
    }
    assertEquals(List.of(new Mail("ada"), new Mail("ada")), sender.sent);
    DeadLetter dead = WorkQueues.of(balsa.client()).deadLetters("mails", null, 1).getFirst();
    assertTrue(dead.error().endsWith("rolled back"), dead::error);
    String[] tags = {"name", "mails", "error", "IllegalStateException"};
    assertEquals(2, meters.get("balsa.queue.task").tags(tags).timer().count());
  }

  @Test
  void aWorkerReadsWithTheCodecOfItsQueuesBean() {
    ValueCodec<List<String>> words =
        ValueCodec.ofText(all -> String.join(" ", all), text -> List.of(text.split(" ", -1)));
    WorkQueue<List<String>> queue = WorkQueue.of(balsa.client(), "mails", words);
    try (var context = application(ListSender.class)) {
      context.registerBean(WorkQueue.class, () -> queue);
      context.refresh();
      queue.add(List.of("ada", "bob")).await();
      Eventually.equal(
          List.of(List.of("ada", "bob")), () -> context.getBean(ListSender.class).sent);
    }
  }

  @Test
  void aWorkerAndItsGaugesFollowTheConfigurationWhileABeanKeepsItsOwn() {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    try (var context = application(MailSender.class)) {
      context.registerBean(WorkQueue.class, () -> mails);
      context.registerBean(SimpleMeterRegistry.class, () -> meters);
      context.refresh();
      properties.put("queue", "letters");
      context.publishEvent(new ConfigurationChanged(Set.of("queue")));
      WorkQueue.of(balsa.client(), "letters", Mail.class).add(new Mail("bob")).await();
      Eventually.equal(List.of(new Mail("bob")), () -> context.getBean(MailSender.class).sent);
      Eventually.equal(List.of(), () -> mails.status().workers());
      mails.add(new Mail("ada")).await();
      assertEquals(1, meters.get("balsa.queue.backlog").tag("name", "mails").gauge().value());
      assertEquals(0, meters.get("balsa.queue.backlog").tag("name", "letters").gauge().value());
    }
    assertEquals(List.of(), meters.getMeters());
  }

  @Test
  void aWorkerStartsLastAndHandsBackATaskThatOutlastsTheShutdown() throws Exception {
    properties.put("spring.lifecycle.timeout-per-shutdown-phase", "50ms");
    SharedWorkTest.Service service;
    try (var context = application(SharedWorkTest.Service.class, SlowSender.class)) {
      mails.add(new Mail("ada")).await();
      context.refresh();
      service = context.getBean(SharedWorkTest.Service.class);
      service.working.await();
    }
    assertEquals(List.of("service starts", "work starts"), service.events.subList(0, 2));
    assertTrue(service.events.contains("work ends"), service.events::toString);
    CompletableFuture<Integer> attempt = new CompletableFuture<>();
    try (Worker _ = mails.work(1, task -> attempt.complete(task.attempt()))) {
      assertEquals(1, attempt.get());
    }
  }

  @Test
  void aWorkerThatIsABeanEndsItsTaskBeforeOtherBeansStop() throws Exception {
    var service = new SharedWorkTest.Service();
    CountDownLatch begun = new CountDownLatch(1);
    Worker.Handler<Mail> slow =
        _ -> {
          begun.countDown();
          Thread.sleep(300); // time for the service to stop, if nothing held it back
          service.events.add("work ends");
        };
    try (var context = application()) {
      context.registerBean(SharedWorkTest.Service.class, () -> service);
      context.registerBean(Worker.class, () -> mails.work(1, slow));
      context.refresh();
      mails.add(new Mail("ada")).await();
      begun.await();
    }
    assertEquals(List.of("service starts", "work ends", "service stops"), service.events);
  }
}
