package dev.balsa.spring.test;

import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.embedded.EmbeddedBalsa;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/** Carries out {@link WithBalsa#emptyStore}. */
final class EmptyStoreListener implements TestExecutionListener {

  @Override
  public void beforeTestMethod(TestContext test) {
    WithBalsa asked =
        TestContextAnnotationUtils.findMergedAnnotation(test.getTestClass(), WithBalsa.class);
    if (asked != null && asked.emptyStore()) {
      // Not through a client of the application, which may have a namespace or another cluster.
      EmbeddedBalsa balsa =
          test.getApplicationContext().getBean("embeddedBalsa", EmbeddedBalsa.class);
      balsa.client().kv().delete(Delete.range(KeyRange.all())).await();
    }
  }
}
