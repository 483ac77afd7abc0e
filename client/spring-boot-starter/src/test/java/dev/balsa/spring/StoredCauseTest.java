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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;

/** A member outlasts a failed start only if the failure points to a stored value. */
@Timeout(300)
public class StoredCauseTest {

  private static final String STORED =
      "threads=0\nlocal=1\nlogging.level.shop=off\nsize=large\nquota.per.weeks=2\nshop.gift-wrap=true";
  private static final String PROFILE = "spring.profiles.active=live";

  @TempDir Path directory;

  @ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    BalsaAutoConfiguration.class,
    EmbeddedAutoConfiguration.class,
    StoreConfigAutoConfiguration.class
  })
  @Import(FailingBeans.Settings.class)
  static class Application {}

  /**
   * A start that fails.
   *
   * @param poolSize what an initializer creates a pool with; null for no initializer
   */
  record Case(
      boolean waits, List<Class<?>> beans, String stored, ToIntFunction<Environment> poolSize) {
    Case storing(String properties) {
      return new Case(waits, beans, properties, poolSize);
    }

    Case afterInitializer(ToIntFunction<Environment> size) {
      return new Case(waits, beans, stored, size);
    }

    @Override
    public String toString() {
      return beans.get(0).getSimpleName() + (waits ? " waits" : " exits");
    }
  }

  private static Case waits(Class<?>... beans) {
    return new Case(true, List.of(beans), STORED, null);
  }

  private static Case exits(Class<?>... beans) {
    return new Case(false, List.of(beans), STORED, null);
  }

  static Stream<Case> commonCases() {
    return Stream.of(
        waits(FailingBeans.FieldOfConfiguration.class),
        waits(FailingBeans.UnquotedFromProvider.class),
        waits(FailingBeans.OwnExceptionWithValue.class),
        waits(FailingBeans.ThroughJackson2.class),
        waits(FailingBeans.AsXml.class),
        waits(FailingBeans.UnknownChoice.class),
        exits(FailingBeans.DatabaseDown.class),
        exits(FailingBeans.OtherCondition.class, FailingBeans.Feature.class)
            .storing(PROFILE + "\nshop.gift-wrap=true"));
  }

  static Stream<Case> otherCases() {
    return Stream.of(
        // The code rejects a stored value, however it arrives.
        waits(FailingBeans.ThroughEnvironment.class),
        waits(FailingBeans.ThroughOtherBeans.class),
        waits(FailingBeans.ThroughExpression.class),
        waits(FailingBeans.InOtherCase.class),
        waits(FailingBeans.InListener.class),
        waits(FailingBeans.InLambda.class),
        waits(FailingBeans.ThroughProvider.class),
        waits(FailingBeans.ThroughContext.class),
        waits(FailingBeans.KeyOfMap.class),
        waits(FailingBeans.OnlyQuoted.class),
        waits(FailingBeans.NamedByOwnError.class),
        waits(FailingBeans.OwnExceptionWithName.class),
        waits(FailingBeans.UnquotedByJackson.class),
        waits(FailingBeans.AsUri.class),
        waits(ScheduledBeans.AsRate.class),
        waits(ScheduledBeans.AsInheritedRate.class),
        waits(ScheduledBeans.AsOneOfTwoSchedules.class),
        waits(ScheduledBeans.AsRegisteredRate.class),
        waits(FailingBeans.Settings.class)
            .afterInitializer(env -> env.getProperty("threads", int.class, 4)),
        // A stored value has selected the beans, or is missing.
        waits(FailingBeans.ThroughCondition.class),
        waits(FailingBeans.ThroughConditionalBean.class),
        waits(FailingBeans.SwitchedOff.class),
        waits(FailingBeans.OwnCondition.class),
        waits(FailingBeans.Deleted.class),
        waits(FailingBeans.InProfile.class).storing(PROFILE),
        // Another service is down, and the failed code has stored values.
        exits(FailingBeans.SelectedAndDatabaseDown.class),
        exits(FailingBeans.DatabaseDownInListener.class),
        exits(FailingBeans.OutageWithoutCause.class),
        exits(FailingBeans.OutageInProfile.class).storing(PROFILE + "\nthreads=4"),
        exits(FailingBeans.ServiceAnswersWithError.class),
        exits(FailingBeans.OwnErrorForOutage.class),
        exits(FailingBeans.OutageAsIllegalArgument.class),
        exits(FailingBeans.OwnExceptionForOutage.class),
        exits(FailingBeans.BrokerTimesOut.class),
        // No stored value has reached the failure.
        exits(FailingBeans.UnrelatedBean.class),
        exits(FailingBeans.UnrelatedListener.class),
        exits(FailingBeans.Overridden.class),
        exits(FailingBeans.LocalTypo.class),
        exits(FailingBeans.MissingBean.class),
        exits(FailingBeans.InRunner.class),
        exits(FailingBeans.TypoBesideDash.class).storing("cron=" + Scheduled.CRON_DISABLED),
        exits(FailingBeans.Settings.class).storing(PROFILE).afterInitializer(env -> 0),
        exits(FailingBeans.UnrelatedBean.class, FailingBeans.Feature.class, FailingBeans.Job.class)
            .storing(PROFILE + "\nshop.gift-wrap=true\nsize=large"),
        exits(
                FailingBeans.UnrelatedListener.class,
                FailingBeans.Feature.class,
                FailingBeans.Job.class)
            .storing(PROFILE + "\nshop.gift-wrap=true\nsize=large"));
  }

  @ParameterizedTest
  @MethodSource("commonCases")
  void theMemberWaitsOnlyIfTheFailurePointsToAStoredValue(Case start) throws Exception {
    store(start.stored());
    var application = application(start.beans().toArray(Class<?>[]::new));
    if (start.poolSize() != null) {
      application.initializers(
          context -> FailingBeans.pool(start.poolSize().applyAsInt(context.getEnvironment())));
    }
    assertEquals(start.waits(), waitsOn("main", application), start::toString);
  }

  @ParameterizedTest
  @Tag("extended")
  @MethodSource("otherCases")
  void thatHoldsForEveryKindOfFailure(Case start) throws Exception {
    theMemberWaitsOnlyIfTheFailurePointsToAStoredValue(start);
  }

  @Test
  void devtoolsCanRestartAtOnce() throws Exception {
    store(STORED);
    assertFalse(waitsOn("restartedMain", application(FailingBeans.Deleted.class)));
  }

  @Test
  @Tag("extended")
  void anOverriddenValueLetsTheApplicationStartForItsCorrection() {
    store(STORED);
    try (var app = application(FailingBeans.FieldOfConfiguration.class).run("--threads=4")) {
      app.getBean(BalsaClient.class).kv().put("config/app.properties", "threads=2").await();
    }
    try (var app = application(FailingBeans.FieldOfConfiguration.class).run()) {
      assertEquals("2", app.getEnvironment().getProperty("threads"));
    }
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
          application(FailingBeans.Settings.class)
              .properties(
                  "spring.config.import=" + local.toUri(),
                  "balsa.embedded.flags.listen-client-urls=" + Ports.url(Ports.free()));
      assertEquals(waits, waitsOn("main", application));
    }
  }

  @Test
  @Tag("extended")
  void theLogNamesTheValueAlthoughTheLifecycleHasStopped() {
    store(STORED);
    var failing = application(FailingBeans.InListener.class).properties("logging.level.root=error");
    String log = LocalInstances.printedBy(() -> assertDoesNotThrow(() -> waitsOn("main", failing)));
    assertTrue(log.contains("(see threads)"), log);
  }

  @Test
  void theAdviceToCorrectAValueDoesNotQuoteIt() {
    store("quota.per.days=hunter2");
    var failing = application(FailingBeans.KeyOfMap.class).properties("logging.level.root=error");
    String log = LocalInstances.printedBy(() -> assertDoesNotThrow(() -> waitsOn("main", failing)));
    assertTrue(log.contains("(see quota.per.days)"), log);
    assertFalse(log.contains("hunter2"), log);
  }

  @Test
  @Tag("extended")
  void aFailedChildLeavesItsParentsMemberAndImportRunning() {
    store(STORED);
    try (var parent = application(FailingBeans.Settings.class).run()) {
      SpringApplication child = new SpringApplication(FailingBeans.InRunner.class);
      child.addInitializers(context -> context.setParent(parent));
      assertThrows(IllegalArgumentException.class, () -> child.run("--logging.level.root=off"));
      parent.getBean(BalsaClient.class).kv().put("config/limit", "7").await();
      Eventually.equal("7", () -> parent.getEnvironment().getProperty("limit"));
    }
  }

  private void store(String properties) {
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(directory).start()) {
      earlier.client().kv().put("config/app.properties", properties).await();
    }
  }

  private SpringApplicationBuilder application(Class<?>... beans) {
    return new SpringApplicationBuilder(Application.class)
        .sources(beans)
        .properties(
            "spring.config.import=balsa:config/",
            "balsa.embedded.directory=" + directory,
            "alias=${threads}",
            "spring.main.banner-mode=off",
            "logging.level.root=off");
  }

  private boolean waitsOn(String thread, SpringApplicationBuilder application)
      throws InterruptedException {
    FutureTask<?> start = new FutureTask<>(() -> application.run("--local=many").close(), null);
    Thread main = new Thread(start, thread);
    main.start();
    Eventually.until(
        "the start ends or waits",
        () -> start.isDone() || List.of(main.getStackTrace()).toString().contains("runUntil"));
    boolean waits = !start.isDone();
    main.interrupt();
    main.join();
    Throwable failure = assertThrows(ExecutionException.class, start::get);
    assertInstanceOf(Exception.class, NestedExceptionUtils.getRootCause(failure));
    return waits;
  }
}
