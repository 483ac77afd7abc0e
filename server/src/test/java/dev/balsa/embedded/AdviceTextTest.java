package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The advice for a slow start speaks only of what the application uses. */
class AdviceTextTest {

  private static final ClassLoader PLAIN = AdviceTextTest.class.getClassLoader();

  @Test
  void aPlainApplicationHearsOfNeitherSpringNorKubernetes() {
    String advice = AdviceText.of(PLAIN, Map.of()).forStart(false, false);
    assertTrue(advice.contains("voters(1)") && advice.contains("startAsync()"), advice);
    assertFalse(advice.matches(".*(Spring|balsa\\.embedded|Kubernetes|Service).*"), advice);
  }

  @Test
  void aPodHearsOfItsService() {
    Map<String, String> variables = Map.of("KUBERNETES_SERVICE_HOST", "10.96.0.1");
    String advice = AdviceText.of(PLAIN, variables).forStart(true, true);
    assertTrue(advice.contains("publishNotReadyAddresses: true"), advice);
  }

  @Test
  void anApplicationWithTheStarterHearsOfItsProperties(@TempDir Path classes) throws IOException {
    Path starter = Files.createDirectories(classes.resolve("dev/balsa/spring"));
    Files.createFile(starter.resolve("BalsaProperties.class"));
    try (URLClassLoader loader = new LastingLoader(classes.toString())) {
      String advice = AdviceText.of(loader, Map.of()).forStart(false, false);
      assertTrue(advice.contains("balsa.embedded.voters=1"), advice);
      assertTrue(advice.contains("balsa.embedded.async=true"), advice);
    }
  }
}
