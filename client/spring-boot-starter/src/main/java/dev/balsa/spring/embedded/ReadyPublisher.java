package dev.balsa.spring.embedded;

import dev.balsa.spring.BalsaReady;
import dev.balsa.spring.ImportStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Publishes {@link BalsaReady} in an application that has started. What would have failed the start
 * without {@code async} fails the liveness probe instead, because only a restart helps.
 */
record ReadyPublisher(ConfigurableApplicationContext context) {

  private static final System.Logger LOG = System.getLogger(ReadyPublisher.class.getName());

  /** An optional import may never become readable, for example without a permission. */
  private static final long IMPORT_TIMEOUT_SECONDS = 10;

  void publishAfter(MemberHolder member) {
    ImportStatus imports = context.getBeanProvider(ImportStatus.class).getIfUnique();
    CompletableFuture<?> read =
        imports == null ? CompletableFuture.completedFuture(null) : imports.read();
    CompletableFuture<?> memberStart =
        member.ready(
            () -> read.copy().completeOnTimeout(null, IMPORT_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    if (memberStart.isDone() && !memberStart.isCompletedExceptionally()) {
      context.publishEvent(new BalsaReady());
      return;
    }
    // Created here, so that listeners have the application's context class loader.
    Thread publisher = new Thread(() -> publishLate(memberStart), "balsa-ready");
    publisher.setDaemon(true);
    var unused = memberStart.whenComplete((started, failure) -> publisher.start());
  }

  private void publishLate(CompletableFuture<?> memberStart) {
    if (context.isClosed()) { // which also cancels the member's start
      return;
    }
    try {
      var unused = memberStart.join();
      context.publishEvent(new BalsaReady());
    } catch (RuntimeException | Error e) {
      String failed = memberStart.isCompletedExceptionally() ? "member" : "listener of BalsaReady";
      LOG.log(
          System.Logger.Level.ERROR,
          "the application needs a restart: its " + failed + " failed",
          e);
      if (!context.isClosed()) {
        AvailabilityChangeEvent.publish(context, e, LivenessState.BROKEN);
      }
    }
  }
}
