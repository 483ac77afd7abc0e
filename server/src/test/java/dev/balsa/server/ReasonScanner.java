package dev.balsa.server;

import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * Finds the texts with which a member stops, refuses to start, waits or raises an alarm, by the
 * calls and methods that carry them in the source. Text that reaches one of these from another
 * method is not found.
 */
final class ReasonScanner extends TreeScanner<Void, Void> {
  private static final String CALLS =
      "StartException|DataDamagedException|Wait|(.*\\.)?waitFor|.*\\.alarm";

  /** Methods whose results or log lines are reasons, as {@code Class.method}. */
  private static final String METHODS =
      "DamagePolicy\\.(obstacle.*|backoff|tooManyDamaged)|StartupMonitor\\.reason"
          + "|BalsaServer\\.stopBecauseOf|DuplicateGuard\\.stop|RebuildSurvey\\.refusal"
          + "|.*Phase\\.obstacle|Founding\\.backupReason|Admission\\.refusal";

  private static final Pattern RELEVANT =
      Pattern.compile(
          "StartException|DataDamagedException|Wait\\(|waitFor\\(|\\.alarm\\(|class"
              + " (Admission|DamagePolicy|HistoryMismatch|MemberRemoved)");

  /** Shorter texts only join others. */
  private static final int MIN_WORDS = 3;

  /** A text, with {@code …} for its variable parts. */
  record Reason(String className, String text) {}

  private final List<Reason> found = new ArrayList<>();
  private final Map<String, ExpressionTree> variables = new HashMap<>();
  private String className;
  private boolean inReasonMethod;

  private ReasonScanner() {}

  static List<Reason> reasonsIn(Path sources) throws IOException {
    List<Path> relevant = new ArrayList<>();
    try (Stream<Path> all = Files.walk(sources)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        if (RELEVANT.matcher(Files.readString(file)).find()) {
          relevant.add(file);
        }
      }
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    ReasonScanner scanner = new ReasonScanner();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var task =
          compiler.getTask(
              null,
              files,
              null,
              List.of("-proc:none"),
              null,
              files.getJavaFileObjectsFromPaths(relevant));
      for (var unit : ((JavacTask) task).parse()) {
        scanner.className = unit.getSourceFile().getName().replaceAll(".*[/\\\\]|\\.java", "");
        scanner.variables.clear();
        scanner.scan(unit, null);
      }
    }
    return scanner.found;
  }

  @Override
  public Void visitVariable(VariableTree variable, Void unused) {
    variables.put(variable.getName().toString(), variable.getInitializer());
    return super.visitVariable(variable, null);
  }

  @Override
  public Void visitMethod(MethodTree method, Void unused) {
    inReasonMethod = (className + "." + method.getName()).matches(METHODS);
    return super.visitMethod(method, null);
  }

  @Override
  public Void visitReturn(ReturnTree result, Void unused) {
    if (inReasonMethod) {
      note(textOf(result));
    }
    return super.visitReturn(result, null);
  }

  @Override
  public Void visitNewClass(NewClassTree creation, Void unused) {
    if (creation.getIdentifier().toString().matches(CALLS)) {
      note(textOf(creation.getArguments().get(0)));
    }
    return super.visitNewClass(creation, null);
  }

  @Override
  public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
    String name = call.getMethodSelect().toString().replaceAll("\\s", "");
    if (name.matches(CALLS)
        || (name.equals("super") && className.endsWith("Exception"))
        || (inReasonMethod && name.matches("LOG\\.(warn|error)"))) {
      note(call.getArguments().stream().map(this::textOf).collect(Collectors.joining(" ")));
    }
    return super.visitMethodInvocation(call, null);
  }

  private void note(String text) {
    if (Pattern.compile("[a-z][a-z-]+").matcher(text).results().count() >= MIN_WORDS) {
      found.add(new Reason(className, text.replaceAll("(%[sdx]|…)+", "…")));
    }
  }

  /** Joins the string literals of an expression, and those of the variables that it uses. */
  private String textOf(Tree expression) {
    StringBuilder text = new StringBuilder();
    Set<String> resolved = new HashSet<>();
    new TreeScanner<Void, Void>() {
      @Override
      public Void visitLiteral(LiteralTree literal, Void unused) {
        text.append(literal.getValue() instanceof String words ? words : "…");
        return null;
      }

      @Override
      public Void visitIdentifier(IdentifierTree identifier, Void unused) {
        String name = identifier.getName().toString();
        if (variables.get(name) != null && resolved.add(name)) {
          return scan(variables.get(name), null);
        }
        text.append('…');
        return null;
      }
    }.scan(expression, null);
    return text.toString();
  }
}
