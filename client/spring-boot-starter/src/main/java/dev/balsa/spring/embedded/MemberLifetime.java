package dev.balsa.spring.embedded;

import java.util.Optional;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.SpringVersion;
import org.springframework.core.annotation.Order;
import org.springframework.util.ClassUtils;

/** Makes the member available before the configuration is read, and stops it after all beans. */
// Before Spring Boot's listener that reads the configuration, and after the one that may need the
// member when the start has failed.
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
final class MemberLifetime implements ApplicationListener<SpringApplicationEvent> {

  private static final String BEAN = "balsaEarlyMember";

  /** Null until the application starts; a {@code SpringApplication} may run several times. */
  private MemberHolder holder;

  /** Whether the holder belongs to another application, whose configuration this one refreshes. */
  private boolean borrowed;

  /** Spring Boot creates this listener for every application, before it reads any setting. */
  MemberLifetime() {
    if (!ClassUtils.hasMethod(ConfigurableApplicationContext.class, "isClosed")) {
      throw new IllegalStateException(
          "Balsa cannot work with Spring Boot %s and Spring %s. The starter supports Spring Boot 3.5 and 4"
              .formatted(SpringBootVersion.getVersion(), SpringVersion.getVersion()));
    }
  }

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent begun) {
      Optional<MemberHolder> running =
          DefaultProperties.get(begun.getEnvironment(), MemberHolder.PROPERTY, MemberHolder.class)
              .filter(earlier -> !earlier.isClosed());
      borrowed = running.isPresent();
      holder = running.orElseGet(MemberHolder::new);
      if (!borrowed) {
        DefaultProperties.put(begun.getEnvironment(), MemberHolder.PROPERTY, holder);
      }
    } else if (event instanceof ApplicationContextInitializedEvent && holder != null) {
      holder.loggingIsReady();
    } else if (event instanceof ApplicationPreparedEvent prepared
        && prepared.getApplicationContext().getBeanFactory()
            instanceof DefaultSingletonBeanRegistry beans
        && holder != null
        && !beans.containsSingleton(BEAN)) {
      beans.registerSingleton(BEAN, new HolderBean(holder));
      if (!borrowed) {
        closeAfterAllBeans(prepared.getApplicationContext(), beans, holder);
      }
    } else if (event instanceof ApplicationReadyEvent ready
        && owns(ready.getApplicationContext())) {
      new ReadyPublisher(ready.getApplicationContext()).publishAfter(holder);
    } else if (event instanceof ApplicationFailedEvent failed
        && holder != null
        && !borrowed
        && (failed.getApplicationContext() == null || !failed.getApplicationContext().isActive())) {
      holder.stop(); // Spring Boot closes an active context next, which stops the member
    }
  }

  /** A failed refresh also destroys the beans; the member then runs until the failure's event. */
  private static void closeAfterAllBeans(
      ConfigurableApplicationContext context,
      DefaultSingletonBeanRegistry beans,
      MemberHolder member) {
    beans.registerDisposableBean( // the first is destroyed last
        BEAN,
        () -> {
          if (context.isClosed()) {
            member.stop();
          }
        });
  }

  /** The events of child applications also reach this listener. */
  private boolean owns(ConfigurableApplicationContext context) {
    return !borrowed
        && context.isActive()
        && new HolderBean(holder).equals(context.getBeanFactory().getSingleton(BEAN));
  }

  /**
   * The holder as a bean. Spring inspects the methods of beans, and those of the holder refer to
   * the server, which most applications do not have.
   */
  record HolderBean(MemberHolder holder) implements AutoCloseable {
    @Override
    public void close() {
      holder.close();
    }
  }
}
