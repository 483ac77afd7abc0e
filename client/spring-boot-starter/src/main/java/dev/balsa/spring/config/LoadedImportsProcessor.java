package dev.balsa.spring.config;

import dev.balsa.spring.embedded.DefaultProperties;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.cloud.CloudFoundryVcapEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.env.EnvironmentPostProcessor;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Gives the imports their settings when Spring Boot has loaded all others. It runs before the
 * processors that read stored values, such as Spring Cloud's, which decrypts them.
 */
final class LoadedImportsProcessor {

  private static final int ORDER = ConfigDataEnvironmentPostProcessor.ORDER + 1;

  private LoadedImportsProcessor() {}

  private static void process(ConfigurableEnvironment environment) {
    DefaultProperties.get(environment, ConfigPreview.PROPERTY, ConfigPreview.class)
        .filter(preview -> preview.isOf(environment))
        .ifPresent(
            preview ->
                OpenSources.in(environment)
                    .filter(OpenSources::finishLoading)
                    .ifPresent(open -> process(environment, preview, open)));
  }

  private static void process(
      ConfigurableEnvironment environment, ConfigPreview preview, OpenSources open) {
    List<StoreImport> first = open.imports();
    Set<String> late = new HashSet<>();
    for (StoreImport imported : first) {
      imported.afterLoading(environment);
      late.addAll(imported.lateNames());
    }
    List<PropertySource<?>> sources = SettingsSources.of(environment);
    if (open.hasDeferredLocation()
        || LoadingProperties.selectFiles(late, sources)
        || LoadingProperties.configureConfigClient(late, sources)) {
      preview.loadAgain();
      open.imports().stream()
          .filter(added -> !first.contains(added))
          .forEach(added -> added.afterLoading(environment));
    }
  }

  /** For Spring Boot 3. Spring Boot 4.0 runs both. */
  static final class Boot3 implements EnvironmentPostProcessor, Ordered {
    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      process(environment);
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
    Boot4(DeferredLogFactory logs) {
      super(logs);
      setOrder(ORDER);
    }

    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      process(environment);
    }
  }
}
