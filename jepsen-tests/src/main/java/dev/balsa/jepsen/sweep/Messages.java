package dev.balsa.jepsen.sweep;

import com.google.common.base.Throwables;
import dev.balsa.jepsen.sweep.Failure.Cause;
import dev.balsa.jepsen.sweep.Findings.Kind;
import dev.balsa.server.platform.errors.DataDamagedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Stream;

/** What the members of one trial have told the operator and the clients. Thread-safe. */
final class Messages extends Handler {

  private static final int MAX_LINES = 200;

  /** RocksDB drops the errno of some calls, and reports these causes instead. */
  private static final List<String> GUESSES =
      List.of("exists but is not a directory", "Direct I/O is not supported");

  private final Set<String> warnings = new CopyOnWriteArraySet<>();
  private final Set<String> errorsOfCalls = new CopyOnWriteArraySet<>();

  /** Why the member has refused to start, or has stopped. */
  private final Set<String> fatal = new CopyOnWriteArraySet<>();

  @Override
  public void publish(LogRecord line) {
    if (line.getLevel().intValue() >= Level.WARNING.intValue() || line.getThrown() != null) {
      Object[] facts = line.getParameters();
      String text = facts == null ? line.getMessage() : String.valueOf(facts[0]);
      warning(
          line.getThrown() == null
              ? text
              : text + ": " + Throwables.getCausalChain(line.getThrown()));
    }
  }

  void warning(String text) {
    if (warnings.size() < MAX_LINES) {
      warnings.add(text);
    }
  }

  void errorOfCall(String text) {
    errorsOfCalls.add(text);
  }

  void fatal(Throwable cause) {
    fatal.add(textOf(cause));
  }

  /** The one line that an application would print. */
  static String textOf(Throwable error) {
    if (error instanceof CompletionException) {
      return textOf(error.getCause());
    }
    return error instanceof DataDamagedException damage
        ? damage.details()
        : String.valueOf(error.getMessage());
  }

  List<String> all() {
    return Stream.of(fatal, warnings, errorsOfCalls).flatMap(Set::stream).toList();
  }

  /**
   * Checks that a fatal message names the cause, that a failed call has its cause somewhere, and
   * that each line about a file error names a file in {@code directory}.
   */
  void check(Cause cause, Path directory, Findings findings) {
    for (String text : fatal) {
      if (!names(text, cause)) {
        findings.add(Kind.MESSAGE, "no cause in: " + text);
      }
    }
    if (!explainFailedCalls(cause)) {
      findings.add(Kind.MESSAGE, "no cause for: " + errorsOfCalls.iterator().next());
    }
    Stream.concat(fatal.stream(), warnings.stream())
        .filter(text -> cause != Cause.OOM && names(text, cause) && !namesFile(text, directory))
        .findFirst()
        .ifPresent(text -> findings.add(Kind.MESSAGE, "no file in: " + text));
  }

  /** Whether no call has failed, or a message has the cause. It may come after the failure. */
  boolean explainFailedCalls(Cause cause) {
    return errorsOfCalls.isEmpty() || all().stream().anyMatch(text -> names(text, cause));
  }

  /** Whether a member that joins has said that it waits because of damage. */
  boolean reportsWaitForRebuild() {
    return warnings.stream()
        .anyMatch(text -> text.contains("yet: this member has stopped because"));
  }

  /** Whether a running member has said that its data are damaged. */
  boolean reportsDamage() {
    return warnings.stream().anyMatch(text -> text.contains("has found damage in its data"));
  }

  /** Whether a member stays up so that its data can be saved, as the only voter does. */
  boolean reportsRunningWithDamage() {
    return warnings.stream().anyMatch(text -> text.contains("keeps running despite its damage"));
  }

  /** A backup is known by its name alone, because it may be in a bucket. */
  private static boolean namesFile(String text, Path directory) {
    return text.contains(directory.toString()) || text.matches("(?s).*balsa-\\S+\\.db.*");
  }

  private static boolean names(String text, Cause cause) {
    return text.toLowerCase(Locale.ROOT).contains(cause.words)
        || GUESSES.stream().anyMatch(text::contains);
  }

  @Override
  public void flush() {
    // nothing is buffered
  }

  @Override
  public void close() {
    // nothing to close
  }
}
