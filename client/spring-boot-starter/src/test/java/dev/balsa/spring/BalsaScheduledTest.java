package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.scheduling.BalsaScheduled;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.testkit.BalsaTest;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.actuate.scheduling.ScheduledTasksEndpoint;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Methods with the annotation run as jobs. */
@BalsaTest
@Timeout(120)
class BalsaScheduledTest {

  private EmbeddedBalsa balsa;

  static class Billing {
    final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
    final Semaphore mayEnd = new Semaphore(0);

    @BalsaScheduled(
        name = "${job:billing}",
        cron = "${cron:* * * * * *}",
        zone = "${zone:}",
        ttl = "${ttl:1m}",
        missed = MissedRuns.ALL)
    void bill(JobRun run) throws InterruptedException {
      runs.add(run);
      mayEnd.acquire();
      mayEnd.release();
    }
  }

  static class Report {
    @BalsaScheduled(name = "report", cron = "* * * * * *")
    void print() {}
  }

  static class Cleanup implements Runnable {
    final CompletableFuture<Void> ran = new CompletableFuture<>();

    @Override
    @BalsaScheduled(name = "cleanup", cron = "* * * * * *")
    public void run() {
      ran.complete(null);
    }
  }

  static class WrongParameter {
    @BalsaScheduled(name = "a", cron = "@daily")
    void run(Instant due) {}
  }

  static class Asynchronous {
    @Async
    @BalsaScheduled(name = "a", cron = "@daily")
    void run() {}
  }

  @BeforeEach
  void remember(EmbeddedBalsa started) {
    balsa = started;
  }

  /** Returns an application that has not started yet. */
  private AnnotationConfigApplicationContext application(String option, Class<?>... beans) {
    var context = new AnnotationConfigApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new SimpleCommandLinePropertySource(option));
    context.register(JobsAutoConfiguration.class);
    context.registerBean(BalsaClient.class, () -> balsa.clientBuilder().build());
    List.of(beans).forEach(context::register);
    return context;
  }

  @Test
  void aShutdownLetsTheRunFinishAndTheNextInstanceRunsTheTickThatFellInBetween() throws Exception {
    var first = application("", Billing.class);
    first.refresh();
    Billing billing = first.getBean(Billing.class);
    JobRun last = billing.runs.take();
    CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close);
    assertThrows(TimeoutException.class, () -> closed.get(1, TimeUnit.SECONDS));
    assertTrue(last.isHeld());
    billing.mayEnd.release();
    closed.get();

    try (var second = application("", Billing.class)) {
      second.refresh();
      second.getBean(Billing.class).mayEnd.release();
      JobRun next = second.getBean(Billing.class).runs.take();
      assertEquals(last.due().plusSeconds(1 + billing.runs.size()), next.due());
      assertFalse(next.isRepeat());
    }
  }

  @Test
  void aLazyBeanIsCalledThroughItsProxy() throws Exception {
    CompletableFuture<String> advised = new CompletableFuture<>();
    ProxyFactory proxy = new ProxyFactory(new Report());
    proxy.addAdvice(
        (MethodInterceptor)
            call -> {
              advised.complete(call.getMethod().getName());
              return call.proceed();
            });
    try (var context = application("")) {
      context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
      context.registerBean(Report.class, () -> (Report) proxy.getProxy());
      context.refresh();
      assertEquals("print", advised.get());
    }
  }

  @Test
  void aJobBehindAProxyOfItsInterfaceRuns() throws Exception {
    Cleanup cleanup = new Cleanup();
    try (var context = application("")) {
      context.registerBean(Runnable.class, () -> (Runnable) new ProxyFactory(cleanup).getProxy());
      context.refresh();
      assertNull(cleanup.ran.get(60, TimeUnit.SECONDS));
    }
  }

  static class BehindInterfaces {
    final Cleanup cleanup = new Cleanup();

    @Bean
    Runnable job() {
      return cleanup;
    }

    @Bean
    CharSequence unrelated() {
      return "stays lazy";
    }
  }

  @Test
  void aLazyBeanThatIsDeclaredWithItsInterfaceRunsAndOthersStayLazy() throws Exception {
    try (var context = application("", BehindInterfaces.class)) {
      context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
      context.refresh();
      assertTrue(context.getBeanFactory().containsSingleton("job"));
      assertNull(context.getBean(BehindInterfaces.class).cleanup.ran.get());
      assertFalse(context.getBeanFactory().containsSingleton("unrelated"));
    }
  }

  static class WithUnusedBean {
    @Bean
    @Lazy
    Runnable export() {
      throw new IllegalStateException("this instance has no credentials for the export");
    }
  }

  @Test
  void aLazyBeanThatOnlySharesAnInterfaceWithAJobCannotFailTheStart() throws Exception {
    try (var context = application("", Cleanup.class, WithUnusedBean.class)) {
      context.refresh();
      assertNull(context.getBean(Cleanup.class).ran.get());
    }
  }

  @Test
  void aLazyBeanWhoseClassCouldNotBeFoundIsReportedWhenItIsCreated() {
    List<String> errors = new ArrayList<>();
    Logger log = Logger.getLogger("dev.balsa.spring.scheduling.JobLifecycle");
    Level before = log.getLevel();
    log.setLevel(Level.SEVERE);
    log.setFilter(line -> !errors.add(new SimpleFormatter().formatMessage(line)));
    try (var context = application("")) {
      context.registerBean("hidden", Runnable.class, Cleanup::new, bean -> bean.setLazyInit(true));
      context.refresh();
      context.getBean("hidden");
      assertTrue(errors.toString().contains("lazy bean hidden do not run"), errors::toString);
    } finally {
      log.setFilter(null);
      log.setLevel(before);
    }
  }

  @EnableScheduling
  static class Mailing {
    @BalsaScheduled(name = "mailing", cron = "@yearly")
    void send(JobRun run) throws IOException {
      if (!run.isRepeat()) {
        throw new IOException("no mail server");
      }
    }
  }

  @Test
  void runsAreObservedAndListedLikeThoseOfScheduledMethods() throws Exception {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
    try (var context = application("", Mailing.class)) {
      context.registerBean(ObservationRegistry.class, () -> observations);
      context.refresh();
      var endpoint =
          new ScheduledTasksEndpoint(context.getBeansOfType(ScheduledTaskHolder.class).values());
      assertEquals(1, endpoint.scheduledTasks().getCron().size());
      var listed = endpoint.scheduledTasks().getCron().get(0);
      assertEquals(Mailing.class.getName() + ".send", listed.getRunnable().getTarget());
      assertTrue(listed.getNextExecution().getTime().isAfter(Instant.now()));
      assertEquals(Set.of(), context.getBean(ScheduledTaskHolder.class).getScheduledTasks());

      Jobs jobs = Jobs.of(balsa.client());
      Eventually.contains("WAITING", () -> jobs.status("mailing").toString());
      context
          .getBean("balsaScheduledTasks", ScheduledTaskHolder.class)
          .getScheduledTasks()
          .forEach(each -> each.getTask().getRunnable().run());
      Eventually.contains(
          "0 attempts, last error: java.io.IOException", () -> jobs.status("mailing").toString());
      assertEquals("SUCCESS", listed.getLastExecution().getStatus().name());
      for (String outcome : List.of("ERROR", "SUCCESS")) {
        assertEquals(
            1,
            meters
                .get("tasks.scheduled.execution")
                .tags("code.function", "send", "outcome", outcome)
                .timer()
                .count());
      }
    }
  }

  static class Endless implements DisposableBean {
    final CountDownLatch working = new CountDownLatch(1);
    final CountDownLatch destroyed = new CountDownLatch(1);
    final CompletableFuture<Boolean> destroyedDuringCleanup = new CompletableFuture<>();

    @BalsaScheduled(name = "endless", cron = "* * * * * *", ttl = "10m")
    void work() throws InterruptedException {
      try {
        working.countDown();
        new CountDownLatch(1).await();
      } finally {
        destroyedDuringCleanup.complete(destroyed.await(300, TimeUnit.MILLISECONDS));
      }
    }

    @Override
    public void destroy() {
      destroyed.countDown();
    }
  }

  @Test
  void aRunThatOutlastsTheShutdownPhaseCleansUpBeforeItsBeanEndsAndLeavesNoLease()
      throws Exception {
    Endless bean;
    try (var context =
        application(
            "--spring.lifecycle.timeout-per-shutdown-phase=50ms",
            LifecycleAutoConfiguration.class,
            Endless.class)) {
      context.refresh();
      bean = context.getBean(Endless.class);
      bean.working.await();
    }
    assertFalse(bean.destroyedDuringCleanup.get());
    assertEquals(List.of(), balsa.client().leases().list().await());
  }

  @Test
  void aDisabledJobNeedsNoClient() {
    try (var context = application("--cron=-", Billing.class)) {
      context.removeBeanDefinition("balsaClient");
      context.refresh();
      assertTrue(context.isRunning());
    }
  }

  @Test
  void aZoneMayHaveAnyNameThatSpringAccepts() {
    try (var context = application("--zone=PST", Billing.class)) {
      context.refresh();
      context.getBean(Billing.class).mayEnd.release();
      assertTrue(context.isRunning());
    }
  }

  @Test
  void aMistakeFailsTheStartAndIsNamed() {
    assertRefused("6 fields", "--cron=0 3 * * *", Billing.class);
    assertRefused("is never due", "--cron=0 0 0 30 2 *", Billing.class);
    assertRefused("Berlin", "--zone=Berlin", Billing.class);
    assertRefused("must be positive", "--ttl=0", Billing.class);
    assertRefused("must not be empty", "--job=", Billing.class);
    assertRefused("is taken", "--job=report", Billing.class, Report.class);
    assertRefused("a JobRun or nothing", "", WrongParameter.class);
    assertRefused("@Async", "", Asynchronous.class);
  }

  private void assertRefused(String cause, String option, Class<?>... beans) {
    try (var context = application(option, beans)) {
      String message = assertThrows(IllegalStateException.class, context::refresh).getMessage();
      assertTrue(message.contains("@BalsaScheduled on void") && message.contains(cause), message);
    }
  }

  /** Older releases of Spring 6.2 destroy the beans of a failed start without stopping them. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobsKeepTheJvmAliveUntilTheApplicationStopsOrItsStartFails(boolean fails) throws Exception {
    List<Thread> threads;
    try (var context = application("", Report.class)) {
      context.refresh();
      threads =
          Thread.getAllStackTraces().keySet().stream()
              .filter(each -> !each.isDaemon() && each.getName().startsWith("balsa-job"))
              .toList();
      if (fails) {
        context.getBeanFactory().destroySingletons();
      }
    }
    assertFalse(threads.isEmpty());
    for (Thread each : threads) {
      each.join();
    }
  }
}
