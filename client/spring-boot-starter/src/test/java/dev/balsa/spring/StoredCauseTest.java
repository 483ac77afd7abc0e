package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import dev.balsa.spring.embedded.EmbeddedAutoConfiguration;
import dev.balsa.spring.scheduling.BalsaScheduled;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.scheduling.annotation.Scheduled;

/** A member outlasts a failed start if, and only if, a stored value has reached the failed code. */
@Timeout(300)
public class StoredCauseTest {
  @TempDir Path directory;

  private static String pool(int threads) {
    Executors.newFixedThreadPool(threads).shutdown();
    return "pool";
  }

  @ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    BalsaAutoConfiguration.class,
    EmbeddedAutoConfiguration.class,
    StoreConfigAutoConfiguration.class
  })
  @Import(Settings.class)
  static class Application {}

  static class Settings {
    @Value("${threads:4}")
    int threads;
  }

  static class FieldOfConfiguration {
    @Value("${threads:4}")
    int threads;

    @Bean
    String workers() {
      return pool(threads);
    }
  }

  static class ThroughEnvironment {
    @Bean
    String workers(Environment environment) {
      return pool(environment.getProperty("threads", int.class, 4));
    }
  }

  static class ThroughOtherBeans {
    @Bean
    Integer size(Settings settings) {
      return settings.threads;
    }

    @Bean
    String workers(Integer size) {
      return pool(size);
    }
  }

  static class ThroughExpression {
    @Bean
    String workers(@Value("#{${alias} * 2}") int threads) {
      return pool(threads);
    }
  }

  record InOtherCase(@Value("#{'${size}'.toUpperCase()}") TimeUnit unit) {}

  static class ThroughCondition {
    @Bean
    @ConditionalOnProperty(name = "threads", havingValue = "0")
    String workers() {
      return pool(0);
    }
  }

  static class InListener {
    @Value("${threads:4}")
    int threads;

    @EventListener(ContextRefreshedEvent.class)
    void begin() {
      pool(threads);
    }
  }

  static class InLambda {
    @Bean
    SmartInitializingSingleton workers(Settings settings) {
      return () -> pool(settings.threads);
    }
  }

  record Size(@Value("${size}") String text) {}

  @Import(Size.class)
  static class ThroughProvider {
    @Bean
    String workers(ObjectProvider<Size> size) {
      return pool(Integer.parseInt(size.getObject().text()));
    }
  }

  static class UnquotedFromProvider {
    @Bean
    String workers(ObjectProvider<Settings> settings) {
      return pool(settings.getObject().threads);
    }
  }

  record ThroughContext(ApplicationContext context) {
    ThroughContext {
      pool(context.getBean(Settings.class).threads);
    }
  }

  /** Stands for a value that has come through a static field. */
  static class OnlyQuoted {
    @Bean
    String workers() {
      throw new IllegalStateException("no pool has the size 'large'");
    }
  }

  static class Feature {
    @Bean
    @ConditionalOnProperty(prefix = "shop", name = "gift-wrap")
    Integer gifts() {
      return 0;
    }
  }

  @Import(Feature.class)
  static class ThroughConditionalBean {
    @Bean
    String workers(Integer gifts) {
      return pool(gifts);
    }
  }

  static class SwitchedOff {
    @Bean
    @ConditionalOnProperty(name = "threads", havingValue = "4")
    Integer size() {
      return 4;
    }

    @Bean
    String workers(Integer size) {
      return pool(size);
    }
  }

  @Conditional(OwnCondition.class)
  static class OwnCondition extends UnrelatedBean implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return context.getEnvironment().getProperty("threads") != null;
    }
  }

  @Profile("live")
  static class InProfile extends UnrelatedBean {}

  @ConditionalOnProperty("local")
  static class OtherCondition extends UnrelatedBean {}

  static class Job {
    @BalsaScheduled(name = "${size}", cron = "@yearly")
    void run() {}
  }

  @ConfigurationProperties("quota")
  record Quota(Map<TimeUnit, Integer> per) {}

  @EnableConfigurationProperties(Quota.class)
  static class KeyOfMap {}

  static class Deleted {
    @Bean
    String workers(Environment environment) {
      return environment.getRequiredProperty("deleted");
    }
  }

  static class UnrelatedBean {
    @Bean
    String workers(BalsaClient client) {
      throw new IllegalStateException("the database is down");
    }
  }

  @EnableAutoConfiguration
  static class UnrelatedListener {
    @EventListener(ContextRefreshedEvent.class)
    void begin() {
      pool(0);
    }
  }

  static class Overridden {
    @Bean
    String workers(@Value("${local}") String local) {
      return pool(0);
    }
  }

  static class LocalTypo {
    @Bean
    String workers(@Value("${threads}") int threads, @Value("${local}") int local) {
      return "pool";
    }
  }

  record TypoBesideDash(@Value("${cron}") String cron, @Value("${local}") int local) {}

  static class MissingBean {
    @Bean
    String workers(@Value("${threads}") int threads, Duration missing) {
      return "pool";
    }
  }

  static class InRunner {
    @Bean
    ApplicationRunner work(Settings settings) {
      return any -> pool(settings.threads);
    }
  }

  @BeforeEach
  void store() {
    store(
        "threads=0\nlocal=1\nlogging.level.shop=off\nsize=large\nquota.per.weeks=2\nshop.gift-wrap=true");
  }

  private void store(String properties) {
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(directory).start()) {
      earlier.client().kv().put("config/app.properties", properties).await();
    }
  }

  private SpringApplicationBuilder application(Class<?> configuration) {
    return new SpringApplicationBuilder(Application.class, configuration)
        .properties(
            "spring.config.import=balsa:config/",
            "balsa.embedded.directory=" + directory,
            "alias=${threads}",
            "spring.main.banner-mode=off",
            "logging.level.root=off");
  }

  private boolean waits(SpringApplicationBuilder application) throws InterruptedException {
    FutureTask<?> start = new FutureTask<>(() -> application.run("--local=many").close(), null);
    Thread main = new Thread(start);
    main.start();
    Eventually.until(
        "the start ends or waits",
        () -> start.isDone() || List.of(main.getStackTrace()).toString().contains("runUntil"));
    boolean waits = !start.isDone();
    main.interrupt();
    main.join();
    Throwable failure = assertThrows(ExecutionException.class, start::get);
    assertInstanceOf(RuntimeException.class, NestedExceptionUtils.getRootCause(failure));
    return waits;
  }

  @Test
  void theMemberWaitsIfTheConfigurationClassHasReadTheValue() throws Exception {
    assertTrue(waits(application(FieldOfConfiguration.class)));
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(
      classes = {
        ThroughEnvironment.class,
        ThroughOtherBeans.class,
        ThroughExpression.class,
        InOtherCase.class,
        ThroughCondition.class,
        InListener.class,
        InLambda.class,
        ThroughProvider.class,
        ThroughContext.class,
        OnlyQuoted.class,
        ThroughConditionalBean.class,
        SwitchedOff.class,
        OwnCondition.class,
        KeyOfMap.class,
        Deleted.class
      })
  void theMemberWaitsHoweverTheValueArrives(Class<?> configuration) throws Exception {
    assertTrue(waits(application(configuration)));
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(
      classes = {
        UnrelatedBean.class,
        UnrelatedListener.class,
        Overridden.class,
        LocalTypo.class,
        MissingBean.class,
        InRunner.class
      })
  void otherFailuresEndTheProcess(Class<?> configuration) throws Exception {
    assertFalse(waits(application(configuration)));
  }

  @Test
  @Tag("extended")
  void theMemberWaitsIfAnInitializerHasReadTheValue() throws Exception {
    assertTrue(
        waits(
            application(Settings.class)
                .initializers(
                    context ->
                        pool(context.getEnvironment().getProperty("threads", int.class, 4)))));
  }

  @Test
  @Tag("extended")
  void theMemberWaitsIfTheValueHasSelectedAProfile() throws Exception {
    store("spring.profiles.active=live");
    assertTrue(waits(application(InProfile.class)));
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(
      classes = {
        ScheduledBeans.AsRate.class,
        ScheduledBeans.AsInheritedRate.class,
        ScheduledBeans.AsOneOfTwoSchedules.class,
        ScheduledBeans.AsRegisteredRate.class
      })
  void theMemberWaitsIfTheSchedulerRefusesTheValue(Class<?> configuration) throws Exception {
    assertTrue(waits(application(configuration)));
  }

  @Test
  @Tag("extended")
  void aStoredDashIsNotTakenForALocalTypo() throws Exception {
    store("cron=" + Scheduled.CRON_DISABLED);
    assertFalse(waits(application(TypoBesideDash.class)));
  }

  @Test
  void theMemberWaitsIfALookedUpBeanHasReadTheValue() throws Exception {
    assertTrue(waits(application(UnquotedFromProvider.class)));
  }

  @Test
  void storedProfilesAndConditionsOfOtherBeansDelayNoExit() throws Exception {
    store("spring.profiles.active=live\nshop.gift-wrap=true");
    var application = application(OtherCondition.class).sources(Feature.class);
    assertFalse(waits(application));
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(classes = {UnrelatedBean.class, UnrelatedListener.class})
  void storedProfilesConditionsAndJobsDelayNoExit(Class<?> failing) throws Exception {
    store("spring.profiles.active=live\nshop.gift-wrap=true\nsize=large");
    assertFalse(waits(application(failing).sources(Feature.class, Job.class)));
  }

  /** The remote import may have the settings that protect the member's ports. */
  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "spring.profiles.active=live, missing, false",
    "malformed=\\u12, missing, false",
    "malformed=\\u12, present, true",
    "spring.profiles.active=not valid!, present, true"
  })
  void theOutageOfARemoteImportOpensNoPort(
      String stored, String file, boolean waits, @TempDir Path files) throws Exception {
    store(stored);
    Files.writeString(files.resolve("present.properties"), "limit=7");
    try (RemoteFiles remote = new RemoteFiles(files)) {
      String imports =
          "spring.config.import=" + remote.url("present") + ",balsa:other/,balsa:config/";
      String later =
          "spring.config.activate.on-profile=!test\nspring.config.import=" + remote.url(file);
      Path local =
          Files.writeString(files.resolve("local.properties"), imports + "\n#---\n" + later);
      var application =
          application(Settings.class)
              .properties(
                  "spring.config.import=" + local.toUri(),
                  "balsa.embedded.flags.listen-client-urls=" + Ports.url(Ports.free()));
      assertEquals(waits, waits(application));
    }
  }

  @Test
  @Tag("extended")
  void theLogNamesTheValueAlthoughTheLifecycleHasStopped() {
    var failing = application(InListener.class).properties("logging.level.root=error");
    String log = LocalInstances.printedBy(() -> assertDoesNotThrow(() -> waits(failing)));
    assertTrue(log.contains("(see threads)"), log);
  }

  @Test
  @Tag("extended")
  void anInitializerThatHasReadNothingEndsTheProcess() throws Exception {
    store("spring.profiles.active=live");
    assertFalse(waits(application(Settings.class).initializers(context -> pool(0))));
  }

  @Test
  @Tag("extended")
  void aFailedChildLeavesItsParentsMemberAndImportRunning() {
    try (var parent = application(Settings.class).run()) {
      SpringApplication child = new SpringApplication(InRunner.class);
      child.addInitializers(context -> context.setParent(parent));
      assertThrows(IllegalArgumentException.class, () -> child.run("--logging.level.root=off"));
      parent.getBean(BalsaClient.class).kv().put("config/limit", "7").await();
      Eventually.equal("7", () -> parent.getEnvironment().getProperty("limit"));
    }
  }
}
