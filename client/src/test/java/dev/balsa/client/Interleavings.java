package dev.balsa.client;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import dev.balsa.client.engine.restore.ResponseFacts;
import dev.balsa.client.engine.restore.RestoreDetector;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.kotlinx.lincheck.util.ExceptionResult;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.verifier.Verifier;

/**
 * Runs methods of an object on threads of their own under Lincheck's model checker, whose seed is
 * fixed. It fails with the interleaving in which a method throws or the threads hang.
 */
public final class Interleavings {

  /** Classes without state that threads share. Switching threads in them would show nothing new. */
  private static final List<String> UNSHARED =
      List.of(
          "com.google.",
          "io.grpc.",
          "dev.balsa.api.",
          "java.time.",
          "java.util.stream.",
          Bytes.class.getName(),
          Compare.class.getName(),
          Delete.class.getName(),
          Get.class.getName(),
          KeyPrefix.class.getName(),
          KeyRange.class.getName(),
          ProtoConverter.class.getName(),
          Put.class.getName(),
          QueueKeys.class.getName(),
          QueuePolicy.class.getName(),
          ResponseFacts.class.getName(),
          Txn.class.getName());

  /** Classes that call no other part of the client, and are not under test. */
  private static final List<String> ATOMIC =
      List.of(InlineServer.class.getName(), RestoreDetector.class.getName());

  private Interleavings() {}

  /**
   * @param subject has a public constructor, and a method {@code check} that runs after the threads
   * @param scenarios each names the methods that run at the same time, separated by spaces
   */
  static void explore(int interleavings, Class<?> subject, String... scenarios) {
    long startNanos = System.nanoTime();
    ModelCheckingOptions options = new ModelCheckingOptions();
    for (String each : scenarios) {
      List<List<Actor>> threads =
          Arrays.stream(each.split(" ")).map(name -> List.of(actor(subject, name))).toList();
      options.addCustomScenario(
          new ExecutionScenario(List.of(), threads, List.of(actor(subject, "check")), null));
    }
    options
        .iterations(0)
        .invocationsPerIteration(interleavings)
        .minimizeFailedScenario(false)
        .verifier(NothingThrows.class)
        .addGuarantee(
            forClasses(name -> UNSHARED.stream().anyMatch(name::startsWith)).allMethods().ignore())
        .addGuarantee(forClasses(ATOMIC::contains).allMethods().treatAsAtomic())
        .check(subject);
    System.out.printf(
        "%s %s: up to %d interleavings each, %d ms%n",
        subject.getSimpleName(),
        List.of(scenarios),
        interleavings,
        (System.nanoTime() - startNanos) / 1_000_000);
  }

  private static Actor actor(Class<?> subject, String method) {
    try {
      return new Actor(subject.getMethod(method), List.of());
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** The methods make their own assertions. */
  public static final class NothingThrows implements Verifier {

    /** Lincheck passes the sequential specification, which is not needed. */
    public NothingThrows(Class<?> unused) {}

    @Override
    public boolean verifyResults(ExecutionScenario scenario, ExecutionResult results) {
      return Stream.concat(
              results.getParallelResultsWithClock().stream()
                  .flatMap(List::stream)
                  .map(each -> each.getResult()),
              results.getPostResults().stream())
          .noneMatch(ExceptionResult.class::isInstance);
    }
  }
}
