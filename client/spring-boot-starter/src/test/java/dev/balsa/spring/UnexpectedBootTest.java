package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.env.EnvironmentPostProcessorApplicationListener;
import org.springframework.boot.env.EnvironmentPostProcessorsFactory;
import org.springframework.context.ApplicationListener;

/** An import says so if Spring Boot does not work as the starter expects. */
class UnexpectedBootTest {
  @Test
  void aStartFailsClearlyIfTheStartersProcessorDoesNotRun(@TempDir Path directory)
      throws IOException {
    SpringApplication application = new SpringApplication(Object.class);
    List<ApplicationListener<?>> listeners = new ArrayList<>(application.getListeners());
    listeners.removeIf(EnvironmentPostProcessorApplicationListener.class::isInstance);
    listeners.add(
        EnvironmentPostProcessorApplicationListener.with(
            EnvironmentPostProcessorsFactory.of(ConfigDataEnvironmentPostProcessor.class)));
    application.setListeners(listeners);
    try (RemoteFiles remote = new RemoteFiles(directory)) {
      String[] arguments = {
        "--spring.config.import=balsa:config/,optional:" + remote.url("remote"),
        "--balsa.embedded.directory=" + directory,
        "--logging.level.root=off"
      };
      String message =
          assertThrows(IllegalStateException.class, () -> application.run(arguments).close())
              .getMessage();
      assertTrue(
          message.matches(".*Spring Boot 3.*EnvironmentPostProcessor has not run.*"), message);
    }
  }
}
