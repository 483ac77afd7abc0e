package dev.balsa.tools.tidy;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds tests and scenarios that neither {@code mvn verify} nor {@code -Pextended} would run. */
final class TestProfiles implements Rule {

  private static final Pattern TEST_METHOD =
      Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory|Property|Example)\\b");

  private static final Pattern SWITCHED_OFF =
      Pattern.compile("@(Disabled|(Enabled|Disabled)If(SystemProperty|EnvironmentVariable))\\b");

  private static final Pattern OTHER_TAG =
      Pattern.compile("(?m)^ *@Tag\\((?!\"(extended|needs-programs)\")");

  /** A switch that no profile sets. Those that rewrite a generated file end with ".update". */
  private static final Pattern OWN_SWITCH =
      Pattern.compile("Boolean\\.getBoolean\\(\"(?!test\\.all\\.variants\"|[\\w.]+\\.update\")");

  private static final Pattern CHOSEN_SCENARIOS =
      Pattern.compile("@EnumSource\\([^)]*LiveScenario\\.class[^)]*names");

  @Override
  public List<Violation> check(SourceFile file) {
    List<Violation> found = new ArrayList<>();
    if (!file.isJava() || file.isMain()) {
      return found;
    }
    boolean isInherited = file.code().contains("abstract class " + file.className());
    if (!file.className().endsWith("Test") && !isInherited) {
      found.addAll(file.violations(TEST_METHOD, "Maven only runs classes named *Test"));
    }
    String tag = "; tag a long test \"extended\" instead";
    found.addAll(file.violations(SWITCHED_OFF, "no profile runs this" + tag));
    found.addAll(file.violations(file.text(), OTHER_TAG, "no profile knows this tag" + tag));
    found.addAll(
        file.violations(file.text(), OWN_SWITCH, "no profile sets this; use test.all.variants"));
    found.addAll(file.violations(CHOSEN_SCENARIOS, "run every scenario" + tag));
    return found;
  }
}
