package dev.balsa.spring.config.imports;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.cloud.CloudFoundryVcapEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Gives the imports their settings when Spring Boot has loaded all others. It runs before the
 * processors that read stored values, such as Spring Cloud's, which decrypts them.
 */
final class LoadedImportsProcessor {

  private static final int ORDER = ConfigDataEnvironmentPostProcessor.ORDER + 1;

  private LoadedImportsProcessor() {}

  /** For Spring Boot 3. Spring Boot 4.0 runs both. */
  record Boot3(DeferredLogFactory logs) implements EnvironmentPostProcessor, Ordered {

    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      ConfigTakeover.of(environment).ifPresent(takeover -> takeover.finish(logs));
    }

    @Override
    public int getOrder() {
      return ORDER;
    }
  }

  /**
   * For Spring Boot 4, whose interface is in another package. The starter is compiled without it,
   * so this class inherits it, and nothing else, from a processor that both versions have.
   */
  static final class Boot4 extends CloudFoundryVcapEnvironmentPostProcessor {
    private final DeferredLogFactory logs;

    Boot4(DeferredLogFactory logs) {
      super(logs);
      this.logs = logs;
      setOrder(ORDER);
    }

    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      ConfigTakeover.of(environment).ifPresent(takeover -> takeover.finish(logs));
    }
  }
}
