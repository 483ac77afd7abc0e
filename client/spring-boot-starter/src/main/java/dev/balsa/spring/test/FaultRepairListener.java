package dev.balsa.spring.test;

import dev.balsa.embedded.Faults;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/** Ends the faults of a test, because other tests share its application context. */
final class FaultRepairListener implements TestExecutionListener {

  /** The lazy bean of type {@link Faults}; it exists once a test has asked for it. */
  static final String BEAN = "embeddedBalsaFaults";

  @Override
  public void afterTestMethod(TestContext test) {
    if (test.hasApplicationContext()
        && test.getApplicationContext() instanceof ConfigurableApplicationContext context
        && context.getBeanFactory().containsSingleton(BEAN)) {
      context.getBean(BEAN, Faults.class).repair();
    }
  }
}
