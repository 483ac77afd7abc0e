package dev.balsa.tools.tidy;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Rules that consist of a single pattern. */
final class PlainRules {

  /** Comments and blank lines do not count, so that no comment is shortened to fit. */
  static final int MAX_CODE_LINES = 460;

  // Concatenated, so that this file does not violate its own rules.
  private static final List<Pattern> LATER =
      Stream.of("TO" + "DO", "FIX" + "ME", "XX" + "X", "for n" + "ow")
          .map(word -> Pattern.compile(word + "\\b(?<=\\b" + word + ")"))
          .toList();
  private static final Pattern EMPTY_DOC = Pattern.compile("/\\*\\*[\\s*]*\\*/");
  private static final List<Pattern> WORKPLACE =
      Stream.of(
              "/wo" + "rk/",
              "/tm" + "p/w/",
              "/ro" + "ot/",
              "repo1?\\.maven\\b",
              "quay\\.io\\b",
              "ghcr\\.io\\b",
              "gcr\\.io\\b",
              "docker\\.io\\b",
              "registry\\.[a-z]+\\.(?:io|org|com)\\b")
          .map(Pattern::compile)
          .toList();
  private static final Pattern MUTABLE_STATIC =
      Pattern.compile(
          "(?m)^ *+(?:(?:private|protected|public|volatile|transient)\\s+)*static\\s+(?!final\\b|class\\b|interface\\b|enum\\b|record\\b|abstract\\b|sealed\\b|non-sealed\\b|synchronized\\b|native\\b|strictfp\\b)"
              + "(?:volatile\\s+)?[\\w.<>\\[\\],? ]+?\\s+\\w+\\s*(?:=[^=]|;)");
  private static final Pattern MUTABLE_CONSTANT =
      Pattern.compile(
          "static\\s+final\\s+[\\w.<>\\[\\],? ]+\\s+\\w+\\s*=\\s*new\\s+(?:Atomic\\w+|LongAdder|\\w*(?:HashMap|HashSet|TreeMap|TreeSet|ArrayList|LinkedList|ArrayDeque|Queue|ThreadLocal))\\b");
  private static final List<Pattern> EXIT =
      List.of(
          Pattern.compile("System\\s*\\.\\s*exit\\b"),
          Pattern.compile("Runtime\\s*\\.\\s*getRuntime\\(\\)\\s*\\.\\s*halt\\b"));
  private static final Pattern LOADER =
      Pattern.compile("(?:new|extends) (?:URL)?ClassLoader\\b|URLClassLoader\\.newInstance");
  private static final Pattern MAIN = Pattern.compile("static\\s+void\\s+main\\s*\\(");

  /**
   * Ends the process after a second signal or when closing hangs; there is no main method to return
   * to.
   */
  private static final Set<String> MAY_END_THE_PROCESS = Set.of("Shutdown");

  private PlainRules() {}

  static List<Violation> nothingPutOff(SourceFile file) {
    return file.violations(file.text(), LATER, "resolve this, or describe what is missing and why");
  }

  static List<Violation> noEmptyDocs(SourceFile file) {
    return file.violations(file.text(), EMPTY_DOC, "empty comment: fill it in or delete it");
  }

  static List<Violation> noWorkplace(SourceFile file) {
    return file.violations(
        file.text(), WORKPLACE, "machine-specific path or registry name: remove it");
  }

  static List<Violation> noMutableStatics(SourceFile file) {
    if (!file.isMain()) {
      return List.of();
    }
    List<Violation> found =
        new java.util.ArrayList<>(
            file.violations(
                MUTABLE_STATIC, "mutable static field: make it an instance field of its owner"));
    found.addAll(
        file.violations(
            MUTABLE_CONSTANT,
            "static field with mutable contents: make it an instance field of its owner"));
    return found;
  }

  static List<Violation> noExit(SourceFile file) {
    if (!file.isMain()
        || MAIN.matcher(file.code()).find()
        || MAY_END_THE_PROCESS.contains(file.className())) {
      return List.of();
    }
    return file.violations(
        file.code(),
        EXIT,
        "only a main method may exit the process: throw, or return an exit code");
  }

  static List<Violation> noCollectableLoaders(SourceFile file) {
    if (!file.isJava() || file.isMain() || file.className().equals("LastingLoader")) {
      return List.of();
    }
    return file.violations(LOADER, "use a LastingLoader, or a process");
  }

  static List<Violation> notTooLong(SourceFile file) {
    if (!file.isJava() || file.codeLineCount() <= MAX_CODE_LINES) {
      return List.of();
    }
    return List.of(
        new Violation(
            file.path(),
            MAX_CODE_LINES,
            file.codeLineCount()
                + " lines of code, more than "
                + MAX_CODE_LINES
                + ": split the file by responsibility"));
  }
}
