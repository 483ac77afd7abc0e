package dev.balsa.tools.tidy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A text file of the project.
 *
 * @param path from the root of the project, such as {@code
 *     raft/src/main/java/dev/balsa/raft/Entry.java}
 * @param code for Java: the text with comments and the content of literals replaced by blanks, so
 *     that offsets stay the same
 */
record SourceFile(Path path, String text, String code) {

  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");

  /** Comments, strings and characters. */
  private static final Pattern NO_CODE =
      Pattern.compile(
          "//[^\n]*|(?s:/\\*.*?\\*/|\"\"\".*?\"\"\")"
              + "|\"(?:\\\\.|[^\"\\\\\n])*+\"|'(?:\\\\.|[^'\\\\\n])*+'");

  static SourceFile of(Path path, String text) {
    return new SourceFile(path, text, path.toString().endsWith(".java") ? code(text) : "");
  }

  private static String code(String text) {
    char[] code = text.toCharArray();
    Matcher noCode = NO_CODE.matcher(text);
    for (int at = 0; at < code.length; ) {
      boolean mayBegin = code[at] == '/' || code[at] == '"' || code[at] == '\'';
      if (mayBegin && noCode.region(at, code.length).lookingAt()) {
        for (; at < noCode.end(); at++) {
          code[at] = code[at] == '\n' ? '\n' : ' ';
        }
      } else {
        at++;
      }
    }
    return new String(code);
  }

  boolean isJava() {
    return path.toString().endsWith(".java");
  }

  /** Whether it is Java main code rather than test code. */
  boolean isMain() {
    return isJava() && path.toString().contains("src/main/java/");
  }

  /** The folder of the module, such as {@code raft}; for other files, the top-level folder. */
  String module() {
    int end = path.toString().indexOf("/src/");
    return end < 0 ? path.getName(0).toString() : path.toString().substring(0, end);
  }

  /** The file name without extension. */
  String className() {
    String name = path.getFileName().toString();
    return name.substring(0, name.lastIndexOf('.'));
  }

  String packageName() {
    Matcher matcher = PACKAGE.matcher(code);
    return matcher.find() ? matcher.group(1) : "";
  }

  /** The number of lines that are neither blank nor only a comment. */
  int codeLineCount() {
    List<String> all = text.lines().map(String::strip).toList();
    List<String> blanked = code.lines().toList();
    int count = 0;
    for (int i = 0; i < blanked.size(); i++) {
      String line = all.get(i);
      // The content of literals is blanked, too, but counts.
      boolean comment = blanked.get(i).isBlank() && (line.startsWith("/") || line.startsWith("*"));
      count += line.isEmpty() || comment ? 0 : 1;
    }
    return count;
  }

  /** A violation for every match of a pattern in the code. */
  List<Violation> violations(Pattern pattern, String message) {
    return violations(code, pattern, message);
  }

  /** A violation for every match of a pattern in a given view of this file. */
  List<Violation> violations(String in, Pattern pattern, String message) {
    List<Violation> found = new ArrayList<>();
    Matcher matcher = pattern.matcher(in);
    while (matcher.find()) {
      found.add(violation(matcher.start(), message));
    }
    return found;
  }

  /** The same for several patterns. */
  List<Violation> violations(String in, List<Pattern> patterns, String message) {
    return patterns.stream().flatMap(each -> violations(in, each, message).stream()).toList();
  }

  /** A violation at an offset of the text. */
  Violation violation(int offset, String message) {
    int line = 1 + (int) text.substring(0, offset).chars().filter(c -> c == '\n').count();
    return new Violation(path, line, message);
  }
}
