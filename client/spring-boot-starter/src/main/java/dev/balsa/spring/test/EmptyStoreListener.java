package dev.balsa.spring.test;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.env.TestControl;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.LeaderElection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/** Carries out {@link WithBalsa#emptyStore}. */
final class EmptyStoreListener implements TestExecutionListener {

  private static final long MAX_WAIT_SECONDS = 30;

  @Override
  public void beforeTestMethod(TestContext test) throws InterruptedException {
    WithBalsa asked =
        TestContextAnnotationUtils.findMergedAnnotation(test.getTestClass(), WithBalsa.class);
    if (asked == null || !asked.emptyStore()) {
      return;
    }
    ApplicationContext application = test.getApplicationContext();
    var leaders =
        application.getBeanProvider(LeaderElection.class).stream()
            .filter(LeaderElection::isLeader)
            .toList();
    // Not through a client of the application, which may have a namespace or another cluster.
    EmbeddedBalsa balsa = application.getBean("embeddedBalsa", EmbeddedBalsa.class);
    List<TestControl> clients = controlsOf(balsa, application);
    clients.forEach(TestControl::expectLosses);
    long emptied = balsa.client().kv().delete(Delete.range(KeyRange.all())).await().revision();

    clients.forEach(TestControl::awaitCaches); // the imports have caches, too
    for (LeaderElection each : leaders) {
      await(
          "won its election",
          () -> each.leadership().filter(it -> it.fence() > emptied).isPresent());
    }
  }

  /** The server knows the clients that it has built, but not a bean that uses its ports. */
  private static List<TestControl> controlsOf(EmbeddedBalsa balsa, ApplicationContext application) {
    var beans = ((ConfigurableApplicationContext) application).getBeanFactory();
    Stream<BalsaClient> created =
        Stream.of(beans.getBeanNamesForType(BalsaClient.class, false, false))
            .filter(beans::containsSingleton)
            .map(name -> beans.getBean(name, BalsaClient.class));
    return Stream.concat(Stream.of(balsa.client()), created)
        .map(TestControl::of)
        .distinct()
        .toList();
  }

  private static void await(String what, BooleanSupplier done) throws InterruptedException {
    long began = System.nanoTime();
    while (!done.getAsBoolean()) {
      if (System.nanoTime() - began > TimeUnit.SECONDS.toNanos(MAX_WAIT_SECONDS)) {
        throw new IllegalStateException(
            "the store was emptied, but the application has not " + what);
      }
      Thread.sleep(1); // it has no signal to wait for
    }
  }
}
