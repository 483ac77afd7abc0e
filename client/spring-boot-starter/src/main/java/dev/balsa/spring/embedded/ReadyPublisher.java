package dev.balsa.spring.embedded;

import dev.balsa.spring.BalsaReady;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ConfigurableApplicationContext;

/** Publishes {@link BalsaReady} in an application that has started. */
record ReadyPublisher(ConfigurableApplicationContext context) {

  private static final System.Logger LOG = System.getLogger(ReadyPublisher.class.getName());

  /** A member that cannot start reports that itself, in the log and in its health. */
  void publishAfter(CompletableFuture<?> memberStart) {
    if (memberStart.isDone() && !memberStart.isCompletedExceptionally()) {
      context.publishEvent(new BalsaReady());
      return;
    }
    // Created here, so that listeners have the application's context class loader.
    Thread publisher = new Thread(this::publishLate, "balsa-ready");
    publisher.setDaemon(true);
    var unused = memberStart.thenRun(publisher::start);
  }

  private void publishLate() {
    try {
      if (context.isActive()) {
        context.publishEvent(new BalsaReady());
      }
    } catch (RuntimeException | Error e) {
      LOG.log(System.Logger.Level.ERROR, "a listener of BalsaReady failed", e);
      if (context.isActive()) {
        AvailabilityChangeEvent.publish(context, e, LivenessState.BROKEN);
      }
    }
  }
}
