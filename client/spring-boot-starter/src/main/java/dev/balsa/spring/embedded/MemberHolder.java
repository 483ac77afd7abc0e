package dev.balsa.spring.embedded;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.BalsaConnectionDetails;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * The member of one application. It starts when it is first needed: for a configuration import,
 * before there are beans, or else as a bean. For the starter's own packages. Thread-safe.
 */
public final class MemberHolder implements AutoCloseable {

  /** The property with this object, through which the import finds it. */
  static final String PROPERTY = "balsa.embedded-member";

  /** The property that is true in a test without auto-configuration, such as a {@code JsonTest}. */
  public static final String SLICE_PROPERTY = "balsa.test-slice";

  /** How long a member outlasts a failed start by default. The store may not be the cause. */
  private static final Duration CORRECTION_TIMEOUT = Duration.ofMinutes(5);

  private final AtomicReference<Runnable> beforeStop = new AtomicReference<>(() -> {});
  private EmbeddedProperties startedWith;
  private EmbeddedBalsa balsa;

  /** The settings of which the running member has only a part; null if it has all. */
  private Binder restrictedFrom;

  private Optional<EarlyLog> earlyLog = Optional.empty();
  private boolean loggingReady;
  private boolean closed;

  MemberHolder() {}

  /**
   * Returns the connection for a configuration import; empty if the application has no member.
   *
   * @param required whether the import has to wait even for a member that starts in the background
   */
  public static Optional<BalsaConnectionDetails> forImport(Binder binder, boolean required) {
    UnknownProperties.refuse(binder); // or the import might read another store
    if (!EmbeddedProperties.isEnabled(binder)) {
      return Optional.empty();
    }
    MemberHolder holder =
        binder
            .bind(PROPERTY, MemberHolder.class)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "an import from the member of balsa.embedded requires a SpringApplication"));
    holder.member(binder, true);
    return Optional.of(
        () -> {
          EmbeddedBalsa member = holder.member(binder, true); // it may have been restarted
          return (required ? member.ready().join() : member).clientBuilder();
        });
  }

  /** Returns the holder of an application whose member has started for an import. */
  public static Optional<MemberHolder> ofImports(ConfigurableEnvironment environment) {
    return DefaultProperties.get(environment, PROPERTY, MemberHolder.class)
        .filter(MemberHolder::servesImports);
  }

  private synchronized boolean servesImports() {
    return !closed && balsa != null && earlyLog.isPresent() && !EmbeddedProperties.isTrainingRun();
  }

  /**
   * Logs an error, and lets the member run without its application until something has happened,
   * the start timeout has passed, or this thread is interrupted.
   */
  public void runUntil(CompletableFuture<?> event, String error) {
    Log log = LogFactory.getLog("dev.balsa.embedded");
    Duration limit;
    synchronized (this) {
      limit = Objects.requireNonNullElse(startedWith.startTimeout(), CORRECTION_TIMEOUT);
      String text = error + ". The member keeps running for up to " + limit.toSeconds() + " s";
      if (loggingReady) { // Spring Boot may already have removed its bridge from the JDK's logging
        log.error(text);
      } else {
        earlyLog.orElseThrow().printWarnings();
        earlyLog.orElseThrow().log(System.Logger.Level.ERROR, text);
      }
    }
    CountDownLatch happened = new CountDownLatch(1);
    // Spring Boot's own hook skips a context that has failed.
    Thread stopper =
        new Thread(
            () -> {
              happened.countDown();
              close();
            },
            "balsa-shutdown");
    var unused = event.whenComplete((result, failure) -> happened.countDown());
    try {
      Runtime.getRuntime().addShutdownHook(stopper);
      try {
        boolean inTime = happened.await(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
        log.info(
            inTime && event.isDone()
                ? "the configuration has changed; stopping the member"
                : "the configuration was not corrected; stopping the member");
      } finally {
        Runtime.getRuntime().removeShutdownHook(stopper);
      }
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
    } catch (IllegalStateException shuttingDown) {
      close();
    }
  }

  /** Sets what happens between the end of the application's beans and that of its member. */
  public void beforeStop(Runnable action) {
    beforeStop.set(action);
  }

  /** Closes the member, after the action of {@link #beforeStop}. */
  void stop() {
    try {
      beforeStop.getAndSet(() -> {}).run();
    } finally {
      close();
    }
  }

  /**
   * Starts the member before all its settings are known, if that can do no harm. Returns whether it
   * runs.
   *
   * @param withPeers whether to start even a member that needs others, and may wait for them
   */
  public static boolean startEarly(Binder binder, boolean withPeers) {
    requireServer();
    UnknownProperties.refuse(binder);
    return binder.bind(PROPERTY, MemberHolder.class).get().tryEarlyStart(binder, withPeers);
  }

  private synchronized boolean tryEarlyStart(Binder binder, boolean withPeers) {
    if (balsa == null) {
      EarlyMember early = new EarlyMember(EmbeddedProperties.from(binder));
      if (!(withPeers ? early.hasCluster(binder) : early.isAloneWithData())) {
        return false;
      }
      start(binder, early.restricted(), true);
      restrictedFrom = early.isRestricted() ? binder : null;
    }
    return true;
  }

  /** Whether the member has started early, and has to start again for its application. */
  public static boolean isRestricted(Binder binder) {
    return binder.bind(PROPERTY, MemberHolder.class).map(MemberHolder::restricted).orElse(false);
  }

  private synchronized boolean restricted() {
    return restrictedFrom != null;
  }

  /** Restarts a member that has started early, so that an operator can reach it. */
  public synchronized void openPorts() {
    Binder settings = restrictedFrom;
    if (settings != null) {
      discard();
      member(settings, true);
    }
  }

  /** Stops a member that has started for an import, so that the next one gets other settings. */
  public static void discardMember(Binder binder) {
    binder.bind(PROPERTY, MemberHolder.class).ifBound(MemberHolder::discard);
  }

  private synchronized void discard() {
    if (balsa != null) {
      balsa.close();
      balsa = null;
      restrictedFrom = null;
    }
  }

  /** Whether the application has a member, which this test of one of its slices must not start. */
  public static boolean isLeftOut(Binder binder) {
    return binder.bind(SLICE_PROPERTY, Boolean.class).orElse(false)
        && EmbeddedProperties.isEnabled(binder);
  }

  static boolean hasServer() {
    return ClassUtils.isPresent(
        "dev.balsa.embedded.EmbeddedBalsa", MemberHolder.class.getClassLoader());
  }

  static void requireServer() {
    if (!hasServer()) {
      throw new IllegalStateException(
          "balsa.embedded requires the dependency dev.balsa:balsa-server");
    }
  }

  /** Called when Spring Boot has configured logging. */
  synchronized void loggingIsReady() {
    loggingReady = true;
    earlyLog.ifPresent(EarlyLog::loggingIsReady);
  }

  /** Returns the member, and starts it at the first call. */
  synchronized EmbeddedBalsa member(Binder binder, boolean forImport) {
    if (balsa == null) {
      start(binder, EmbeddedProperties.from(binder), forImport);
    }
    return balsa;
  }

  private void start(Binder binder, EmbeddedProperties properties, boolean forImport) {
    requireServer();
    if (forImport && !loggingReady && earlyLog.isEmpty()) {
      earlyLog = Optional.of(EarlyLog.start());
    }
    balsa = create(binder, properties, forImport);
    startedWith = EmbeddedProperties.from(binder);
  }

  private EmbeddedBalsa create(Binder binder, EmbeddedProperties properties, boolean forImport) {
    if (EmbeddedProperties.isTrainingRun()) {
      return MemberFactory.startForTraining();
    } else if (forImport && properties.joins() && isLeftOut(binder)) {
      return EmbeddedBalsa.start(); // a required import needs a store, and the test has no peers
    }
    return MemberFactory.start(properties, binder, earlyLog);
  }

  /**
   * Completes when the member has started and then something else has happened; at once if the
   * application has no member.
   */
  synchronized CompletableFuture<?> ready(Supplier<CompletableFuture<?>> next) {
    return balsa == null
        ? CompletableFuture.completedFuture(null)
        : balsa.ready().thenCompose(started -> next.get());
  }

  synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (balsa != null) {
      balsa.close();
    }
    earlyLog.ifPresent(EarlyLog::printWarnings);
  }
}
