package dev.balsa.tools.tidy;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The groups of packages in the server: each may use only the groups below it. */
final class ServerArrows implements Rule {

  /** From top to bottom; the root package is above all. */
  static final List<String> GROUPS =
      List.of(
          "bootstrap",
          "api",
          "etcdcompat",
          "cluster",
          "member",
          "storage",
          "state",
          "config",
          "platform");

  /** Packages that count as part of the root package: that of a main class. */
  private static final List<String> ROOT = List.of("training");

  private static final Pattern ROOT_CLASS = Pattern.compile("dev\\.balsa\\.server\\.[A-Z]\\w*");

  private static final Pattern MENTION = Pattern.compile("dev\\.balsa\\.server\\.([a-z]\\w*)\\b");

  /** A group in the list of the server's package documentation. */
  private static final Pattern LISTED = Pattern.compile("(?m)^ \\* {3}([a-z]+) {2,}\\S");

  @Override
  public List<Violation> check(SourceFile file) {
    List<Violation> violations = new ArrayList<>();
    Matcher ownGroup = MENTION.matcher(file.packageName());
    if (!file.isMain() || !ownGroup.find() || ROOT.contains(ownGroup.group(1))) {
      return violations;
    }
    String own = ownGroup.group(1);
    Matcher matcher = MENTION.matcher(file.code());
    while (matcher.find()) {
      String other = matcher.group(1);
      if (!other.equals(own) && !isAbove(own, other)) {
        violations.add(
            file.violation(matcher.start(), "server." + own + " must not use server." + other));
      }
    }
    Matcher rootClass = ROOT_CLASS.matcher(file.code());
    while (rootClass.find()) {
      violations.add(
          file.violation(
              rootClass.start(), "server." + own + " must not use " + rootClass.group()));
    }
    return violations;
  }

  /** The groups that the server's package documentation lists, in its order. */
  static List<String> listedOn(SourceFile page) {
    return LISTED.matcher(page.text()).results().map(found -> found.group(1)).toList();
  }

  private static boolean isAbove(String own, String other) {
    return GROUPS.contains(own) && GROUPS.indexOf(own) < GROUPS.indexOf(other);
  }
}
