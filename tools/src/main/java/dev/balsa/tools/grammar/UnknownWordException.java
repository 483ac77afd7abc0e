package dev.balsa.tools.grammar;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** An unknown command or flag, with cobra's message and picocli's suggestions. */
final class UnknownWordException extends UnmatchedArgumentException {

  private static final long serialVersionUID = 1L;

  private final String message;

  UnknownWordException(CommandLine command, String word, String message) {
    super(command, List.of(word));
    this.message = message;
  }

  @Override
  public String getMessage() {
    return message;
  }
}
