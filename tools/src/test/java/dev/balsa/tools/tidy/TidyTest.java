package dev.balsa.tools.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks every source against the project's rules. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TidyTest {

  private List<SourceFile> sources;

  @BeforeAll
  void readTheSources() throws IOException {
    sources = Sources.load(Sources.root());
    assertTrue(
        sources.stream().filter(SourceFile::isMain).count() > 50, "the sources were not found");
  }

  @Test
  void modulesUseOnlyAllowedDependencies() {
    check(new ModuleArrows());
  }

  @Test
  void eachGroupOfTheServerUsesOnlyThoseBelowIt() {
    check(new ServerArrows());
  }

  @Test
  void packagesFormNoCycles() {
    check(new PackageCycles(sources));
  }

  @Test
  void theClientsCyclesOfClassesDoNotGrow() {
    check(new ClassCycles(sources));
  }

  @Test
  void theServersPackageDocumentationListsItsGroupsInOrder() {
    SourceFile page =
        sources.stream()
            .filter(file -> file.path().endsWith("dev/balsa/server/package-info.java"))
            .findAny()
            .orElseThrow();
    assertEquals(ServerArrows.GROUPS, ServerArrows.listedOn(page));
  }

  @Test
  void timeRandomnessAndThreadsComeFromTheEnvironment() {
    check(new BannedCalls());
  }

  @Test
  void nothingDependsOnHashOrder() {
    check(new HashOrder());
  }

  @Test
  void onlyBoundariesCatchErrors() {
    check(new ErrorBoundaries());
    Set<String> unused = new TreeSet<>(ErrorBoundaries.BOUNDARIES);
    unused.addAll(ErrorBoundaries.OWNERS);
    sources.stream()
        .filter(ErrorBoundaries::catchesErrors)
        .forEach(file -> unused.remove(file.className()));
    assertEquals(
        Set.of(), unused, "these catch no Error any more: remove them from ErrorBoundaries");
  }

  @Test
  void errorTextsComeFromOneTable() {
    check(new ErrorTexts());
  }

  @Test
  void noStaticIsMutable() {
    check(PlainRules::noMutableStatics);
  }

  @Test
  void onlyMainMethodsEndTheProcess() {
    check(PlainRules::noExit);
  }

  @Test
  void everyTestRunsInTheGateOrInTheExtendedProfile() {
    check(new TestProfiles());
  }

  @Test
  void testsDeclareTheProgramsThatTheyNeed() {
    check(new ProgramLookups());
  }

  @Test
  void noTestUnloadsTheNativeLibrariesOfOtherTests() {
    check(PlainRules::noCollectableLoaders);
  }

  @Test
  void noWorkIsDeferred() {
    check(PlainRules::nothingPutOff);
  }

  @Test
  void noDocCommentIsEmpty() {
    check(PlainRules::noEmptyDocs);
  }

  @Test
  void noFileContainsMachineSpecificPaths() {
    check(PlainRules::noWorkplace);
  }

  @Test
  void noFileExceedsTheLineLimit() {
    check(PlainRules::notTooLong);
  }

  @Test
  void everyPackageIsDocumented() {
    assertEquals(List.of(), List.copyOf(packagesWithoutInfo(sources)));
  }

  @Test
  void everyPublicApiTypeIsDocumented() {
    check(new PublicDocs());
  }

  /** Packages of main code without package-info. */
  static Set<String> packagesWithoutInfo(List<SourceFile> sources) {
    Set<String> packages =
        sources.stream()
            .filter(file -> file.isMain() && !file.className().equals("module-info"))
            .map(SourceFile::packageName)
            .collect(Collectors.toCollection(TreeSet::new));
    sources.stream()
        .filter(file -> file.isMain() && file.className().equals("package-info"))
        .forEach(file -> packages.remove(file.packageName()));
    return packages;
  }

  private void check(Rule rule) {
    List<Violation> violations =
        sources.stream().flatMap(file -> rule.check(file).stream()).toList();
    assertEquals(
        0,
        violations.size(),
        () ->
            "\n"
                + violations.stream().map(Violation::toString).collect(Collectors.joining("\n"))
                + "\n");
  }
}
