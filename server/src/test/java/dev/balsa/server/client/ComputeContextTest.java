package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/**
 * The function of a call that returns a reply never sees the context of its caller; that of a
 * blocking call always does.
 */
@BalsaTest(shared = true)
class ComputeContextTest {

  private static final ScopedValue<String> SCOPED = ScopedValue.newInstance();
  private static final ThreadLocal<String> LOCAL = new ThreadLocal<>();
  private static final ThreadLocal<String> INHERITED = new InheritableThreadLocal<>();

  @Test
  void onTheDefaultExecutor(EmbeddedBalsa balsa) {
    assertSeenOnlyByBlockingCalls(balsa.clientBuilder());
  }

  @Test
  void onAnExecutorThatRunsTasksDirectly(EmbeddedBalsa balsa) {
    assertSeenOnlyByBlockingCalls(balsa.clientBuilder().executor(Runnable::run));
  }

  private static void assertSeenOnlyByBlockingCalls(BalsaClient.Builder builder) {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    BiFunction<String, String, String> function =
        (_, old) -> {
          seen.add(SCOPED.orElse("none") + " " + LOCAL.get() + " " + INHERITED.get());
          return old + "x";
        };
    LOCAL.set("caller");
    INHERITED.set("caller");
    try (BalsaClient client = builder.build()) {
      SharedMap<String> map = client.kv().map("context/", ValueCodec.text());
      ScopedValue.where(SCOPED, "caller")
          .run(
              () -> {
                for (int i = 0; i < 5; i++) {
                  map.compute("id", function).await();
                  map.rewriteAll(function).await();
                }
                assertEquals(Set.of("none null null"), seen);
                seen.clear();
                for (int i = 0; i < 5; i++) {
                  map.asMap().compute("id", function);
                  map.asMap().computeIfPresent("id", function);
                  map.asMap().merge("id", "", function);
                  map.asMap().replaceAll(function);
                }
              });
    } finally {
      LOCAL.remove();
      INHERITED.remove();
    }
    assertEquals(Set.of("caller caller caller"), seen);
  }
}
