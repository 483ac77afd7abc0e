package dev.balsa.spring.embedded;

import dev.balsa.embedded.EmbeddedBalsa;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Spring Boot's availability, except that the application is not ready until its member has joined.
 * Otherwise a rollout could replace all members before their successors have the data.
 *
 * <p>Publishing an event instead would race with Spring Boot's own, and overwrite those of the
 * application.
 */
final class MemberAvailability extends ApplicationAvailabilityBean {

  private final EmbeddedBalsa balsa;

  MemberAvailability(EmbeddedBalsa balsa) {
    this.balsa = balsa;
  }

  /** Without an event, the application refuses traffic. */
  @Override
  public <S extends AvailabilityState> AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    return type == ReadinessState.class && !hasJoined() ? null : super.getLastChangeEvent(type);
  }

  private boolean hasJoined() {
    CompletableFuture<?> start = balsa.ready();
    return start.isDone() && !start.isCompletedExceptionally();
  }
}
