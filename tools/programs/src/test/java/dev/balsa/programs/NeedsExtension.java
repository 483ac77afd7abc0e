package dev.balsa.programs;

import static org.junit.jupiter.api.extension.ConditionEvaluationResult.disabled;
import static org.junit.jupiter.api.extension.ConditionEvaluationResult.enabled;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/** Disables a test whose programs are missing, and tells {@link Program} what it has declared. */
public final class NeedsExtension
    implements ExecutionCondition,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback {

  private static final Pattern VARIANT = Pattern.compile("test-template-invocation:#\\d+]$");

  NeedsExtension() {}

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    boolean isVariant = VARIANT.matcher(context.getUniqueId()).find();
    return evaluate(context, isVariant ? context.getDisplayName() : "");
  }

  /**
   * Whether this variant of a parameterized class runs. JUnit evaluates no condition for those, so
   * the provider of the arguments has to ask.
   */
  public static boolean runsVariant(ExtensionContext context, String argument) {
    return !evaluate(context, argument).isDisabled();
  }

  /**
   * @param variant the text that shows its arguments; empty if the test has none
   */
  private static ConditionEvaluationResult evaluate(ExtensionContext context, String variant) {
    List<String> arguments = List.of(variant.split("\\W+", -1));
    List<Program> missing =
        declarations(context)
            .filter(needs -> needs.variant().isEmpty() || arguments.contains(needs.variant()))
            .flatMap(needs -> Arrays.stream(needs.value()))
            .filter(program -> program.find().isEmpty())
            .distinct()
            .toList();
    if (!missing.isEmpty()) {
      String record = System.getProperty("test.programs.skipped", "");
      if (!record.isEmpty()) {
        SkippedTests.add(Path.of(record), context.getRequiredTestClass(), missing);
      }
      return disabled(missing.stream().map(Program::command).toList() + " is not on the PATH");
    }
    return !variant.isEmpty() && "false".equals(System.getProperty("test.programs.other.variants"))
        ? disabled("this variant needs no program")
        : enabled("the programs are installed");
  }

  /** The annotations of a test and of everything that contains it. */
  private static Stream<Needs> declarations(ExtensionContext context) {
    return Stream.iterate(
            Optional.of(context), Optional::isPresent, each -> each.orElseThrow().getParent())
        .map(each -> AnnotationSupport.findAnnotation(each.orElseThrow().getElement(), Needs.class))
        .flatMap(Optional::stream);
  }

  private static void declare(ExtensionContext context) {
    System.setProperty(
        Program.DECLARED,
        declarations(context)
            .flatMap(needs -> Arrays.stream(needs.value()))
            .map(Program::name)
            .collect(Collectors.joining(",")));
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    declare(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    declare(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    declare(enclosingClass(context));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    declare(context.getParent().orElseThrow());
  }

  private static ExtensionContext enclosingClass(ExtensionContext context) {
    return context.getTestMethod().isEmpty()
        ? context
        : enclosingClass(context.getParent().orElseThrow());
  }
}
