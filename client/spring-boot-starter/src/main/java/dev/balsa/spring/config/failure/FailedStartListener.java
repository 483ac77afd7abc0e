package dev.balsa.spring.config.failure;

import dev.balsa.spring.config.imports.OpenSources;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.Optional;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Records what a start reads from the store, and lets the member wait if that start fails. */
@Order(Ordered.HIGHEST_PRECEDENCE) // spring.factories has it after the listener of the imports
final class FailedStartListener implements ApplicationListener<SpringApplicationEvent> {

  // Null unless the application is starting.
  private ApplicationEnvironmentPreparedEvent start;
  private ReadRecorder reads;

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent begun) {
      OpenSources open = OpenSources.in(begun.getEnvironment()).orElse(null);
      if (open != null && open.all().isEmpty()) { // else this refreshes an application
        start = begun;
        reads = new ReadRecorder(open);
      }
    } else if (start != null && event.getSource().equals(start.getSource())) { // not a child
      follow(event, MemberHolder.ofImports(start.getEnvironment()));
    }
  }

  private void follow(SpringApplicationEvent event, Optional<MemberHolder> member) {
    if (event instanceof ApplicationPreparedEvent prepared
        && member.isPresent()
        && prepared.getApplicationContext().getBeanFactory()
            instanceof DefaultListableBeanFactory beans) {
      reads.attach(beans);
    } else if (event instanceof ApplicationStartedEvent) {
      reads.stop();
      start = null; // a runner that fails is the result of a batch job
    } else if (event instanceof ApplicationFailedEvent failed && member.isPresent()) {
      reads.stop();
      StoredCause cause = new StoredCause(reads.open.all(), reads, failed);
      member.get().beforeStop(new CorrectionWait(member.get(), cause)::await);
    }
  }
}
