package dev.balsa.tools.tidy;

import java.util.List;

/**
 * A rule for sources. A pattern that searches all of them should begin with plain text, which the
 * JDK finds many times faster than a word boundary or a choice.
 */
@FunctionalInterface
interface Rule {

  /** The violations in this file; empty if there are none. */
  List<Violation> check(SourceFile file);
}
