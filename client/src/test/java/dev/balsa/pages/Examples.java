package dev.balsa.pages;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Code examples from Javadoc and pages, each compiled in a class of its own. An example may consist
 * of types, members, statements, or one expression per line.
 */
public final class Examples {

  private static final Pattern IN_JAVADOC =
      Pattern.compile("<pre>\\{@code\\n(.*?)\\n *\\* *}</pre>", Pattern.DOTALL);
  private static final Pattern MARGIN = Pattern.compile("(?m)^ *\\* ?");
  private static final Pattern IN_CELL = Pattern.compile("`([^`]*\\([^`]*)`");

  /** A type, recognized by its first line after imports and annotations. */
  private static final Pattern TYPE =
      Pattern.compile(
          "(import [^\\n]*\\n+)*(@.*\\n)*(public |final )*(class|interface|record) .*",
          Pattern.DOTALL);

  private final List<JavaFileObject> sources = new ArrayList<>();
  private final String header;
  private final String reader;

  /**
   * Creates a collection of examples with a given context.
   *
   * @param imported names that the examples use without an import
   * @param reader members that the examples use, such as {@code BalsaClient client;}
   */
  public Examples(List<String> imported, String reader) {
    this.header =
        imported.stream().map(each -> "import " + each + "; ").collect(Collectors.joining());
    this.reader = reader;
  }

  /** Finds the project's root directory from that of a module. */
  public static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("client/README.md"))) {
      here = here.getParent();
    }
    return here;
  }

  private static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> all(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    List<String> found = new ArrayList<>();
    while (matcher.find()) {
      found.add(matcher.group(1));
    }
    return found;
  }

  /** Adds the examples in the Javadoc of a source file. */
  public Examples addJavadoc(Path file) {
    all(IN_JAVADOC, text(file)).forEach(each -> add(file, MARGIN.matcher(each).replaceAll("")));
    return this;
  }

  /** Adds the examples in the Javadoc of all source files below a directory. */
  public Examples addJavadocBelow(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      files.filter(each -> each.toString().endsWith(".java")).sorted().forEach(this::addJavadoc);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return this;
  }

  /** Adds the Java code blocks in a section of a page. */
  public Examples addBlocks(Path page, String section) {
    all(Pattern.compile("(?s)```java\\n(.*?)\\n *```"), section(page, section))
        .forEach(each -> add(page, each));
    return this;
  }

  /** Adds the calls in a column of a section's table. An ellipsis stands for no arguments. */
  public Examples addColumn(Path page, String section, int column) {
    section(page, section)
        .lines()
        .filter(line -> line.startsWith("| "))
        .flatMap(line -> all(IN_CELL, line.split(" \\| |^\\| ", -1)[column + 1]).stream())
        .forEach(each -> add(page, each.replace("…", "")));
    return this;
  }

  private static String section(Path page, String heading) {
    String text = text(page) + "\n## ";
    int begin = text.indexOf("\n## " + heading + "\n");
    if (begin < 0) {
      throw new IllegalArgumentException(page + " has no section " + heading);
    }
    return text.substring(begin, text.indexOf("\n## ", begin + 1));
  }

  private void add(Path from, String code) {
    String name = "Example" + sources.size();
    String known = "class " + name + " { " + reader;
    String whole;
    if (TYPE.matcher(code).matches()) {
      whole = header + code;
    } else if (code.startsWith("@")) {
      whole = header + known + code + "\n}";
    } else {
      whole = header + known + " void show() throws Exception { " + statements(code) + "\n}}";
    }
    URI uri = URI.create("shown:///" + from.getFileName() + "/" + name + ".java");
    sources.add(
        new SimpleJavaFileObject(uri, JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return whole;
          }

          @Override
          public boolean isNameCompatible(String simpleName, Kind kind) {
            return true;
          }
        });
  }

  /**
   * Converts expressions, which have no semicolon, to statements. An indented line continues the
   * previous one.
   */
  private static String statements(String code) {
    if (code.stripTrailing().matches("(?s).*([;}]|\\s//[^\\n]*)")) {
      return code;
    }
    String[] expressions = code.split("\\n(?! )", -1);
    StringBuilder statements = new StringBuilder();
    for (int i = 0; i < expressions.length; i++) {
      statements.append("var v").append(i).append(" = ").append(expressions[i]).append(";\n");
    }
    return statements.toString();
  }

  /** Returns the number of examples. */
  public int size() {
    return sources.size();
  }

  /** Compiles the examples and returns the errors; empty if there are none. */
  public String mistakes() {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter said = new StringWriter();
    List<String> options =
        List.of("-proc:none", "-implicit:none", "-Xlint:none", "-XDshould-stop.ifError=FLOW");
    boolean fine =
        compiler.getTask(said, new Discarded(compiler), null, options, null, sources).call();
    return fine ? "" : said.toString();
  }
}
