package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.engine.JupiterTestEngine;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.DiscoveryFilter;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.OutputDirectoryCreator;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.store.Namespace;
import org.junit.platform.engine.support.store.NamespacedHierarchicalStore;

/** Tests that JUnit runs in parallel do not disturb each other, with or without a shared server. */
class ParallelTestsTest {

  private static final Map<String, String> IN_PARALLEL =
      Map.of(
          "junit.jupiter.execution.parallel.enabled", "true",
          "junit.jupiter.execution.parallel.mode.default", "concurrent",
          "junit.jupiter.execution.parallel.config.strategy", "fixed",
          "junit.jupiter.execution.parallel.config.fixed.parallelism", "4");

  @BalsaTest(shared = true)
  static class Sharing {
    @RepeatedTest(8)
    void seesOnlyItsOwnKeys(BalsaClient client, RepetitionInfo test) {
      writeAndCheck(client, "test/" + test.getCurrentRepetition());
    }
  }

  @BalsaTest
  static class Alone {
    @RepeatedTest(4)
    void seesOnlyItsOwnKeys(BalsaClient client, RepetitionInfo test) {
      writeAndCheck(client, "test/" + test.getCurrentRepetition());
    }
  }

  private static void writeAndCheck(BalsaClient client, String key) {
    for (int round = 0; round < 50; round++) {
      client.kv().put(key, "" + round).await();
      List<KeyValue> found = client.kv().get(Get.prefix("")).await().kvs();
      assertEquals(List.of(key), found.stream().map(KeyValue::keyText).toList());
    }
  }

  @TempDir private Path directory;

  @Test
  void testsThatShareAServerTakeTurns() {
    assertEquals(8, passedIn(Sharing.class));
  }

  @Test
  void testsWithTheirOwnServersAreIsolated() {
    assertEquals(4, passedIn(Alone.class));
  }

  /** Runs a class as JUnit does if parallel tests are enabled. */
  private int passedIn(Class<?> tests) {
    JupiterTestEngine engine = new JupiterTestEngine();
    Request request = new Request(tests, new Files(directory));
    TestDescriptor root = engine.discover(request, UniqueId.forEngine(engine.getId()));
    Results results = new Results();
    try (NamespacedHierarchicalStore<Namespace> session = new NamespacedHierarchicalStore<>(null);
        NamespacedHierarchicalStore<Namespace> store = session.newChild()) {
      engine.execute(
          ExecutionRequest.create(
              root, results, request.getConfigurationParameters(), request.files(), store));
    }
    assertEquals(List.of(), List.copyOf(results.failures));
    return results.passed.size();
  }

  private static final class Results implements EngineExecutionListener {
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<String> passed = new ConcurrentLinkedQueue<>();

    @Override
    public void executionFinished(TestDescriptor test, TestExecutionResult result) {
      result.getThrowable().ifPresent(failures::add);
      if (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
        passed.add(test.getDisplayName());
      }
    }
  }

  private record Files(Path getRootDirectory) implements OutputDirectoryCreator {
    @Override
    public Path createOutputDirectory(TestDescriptor test) {
      return getRootDirectory;
    }
  }

  private record Request(Class<?> tests, OutputDirectoryCreator files)
      implements EngineDiscoveryRequest {

    @Override
    public <T extends DiscoverySelector> List<T> getSelectorsByType(Class<T> type) {
      DiscoverySelector all = DiscoverySelectors.selectClass(tests);
      return type.isInstance(all) ? List.of(type.cast(all)) : List.of();
    }

    @Override
    public <T extends DiscoveryFilter<?>> List<T> getFiltersByType(Class<T> type) {
      return new ArrayList<>();
    }

    @Override
    public OutputDirectoryCreator getOutputDirectoryCreator() {
      return files;
    }

    @Override
    public ConfigurationParameters getConfigurationParameters() {
      return new ConfigurationParameters() {
        @Override
        public Optional<String> get(String key) {
          return Optional.ofNullable(IN_PARALLEL.get(key));
        }

        @Override
        public Optional<Boolean> getBoolean(String key) {
          return get(key).map(Boolean::valueOf);
        }

        @Override
        public Set<String> keySet() {
          return IN_PARALLEL.keySet();
        }

        @Override
        @Deprecated
        public int size() {
          return IN_PARALLEL.size();
        }
      };
    }
  }
}
