package dev.balsa.tools.tidy;

import java.util.List;
import java.util.Set;

/** The texts of etcd's errors are spelled in one table, so that all code recognizes them alike. */
final class ErrorTexts implements Rule {

  private static final String LITERAL = "\"etcdserver:";

  /** The watch module cannot see the table, and the checkers must not trust it. */
  private static final Set<String> INDEPENDENT_MODULES = Set.of("watch", "jepsen-tests");

  @Override
  public List<Violation> check(SourceFile file) {
    if (!file.isMain()
        || !file.text().contains(LITERAL)
        || Set.of("ServerError", "package-info").contains(file.className())
        || INDEPENDENT_MODULES.contains(file.module())) {
      return List.of();
    }
    return List.of(
        file.violation(
            file.text().indexOf(LITERAL), "take this text from dev.balsa.api.ServerError"));
  }
}
