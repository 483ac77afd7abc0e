package dev.balsa.tools.output;

import dev.balsa.client.pem.FileErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/**
 * Describes failures for users of a command, without Java class names and stack traces, unless
 * {@code -Dbalsa.debug=true} is set.
 */
public final class FailureText {

  private static final Pattern CLASS_NAME =
      Pattern.compile("\\b(?:[a-z_][\\w]*\\.)+[A-Z][\\w$]*(?:Exception|Error)\\b(?:: )?");

  /** Netty's format for errors of system calls. */
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("\\w+\\(\\.\\.\\) failed with error\\(-\\d+\\): ");

  private static final Pattern JAVA_TYPE =
      Pattern.compile("is not an? (?:int|long|double|float|short|byte)\\b");

  private static final Pattern CONVERSION =
      Pattern.compile("cannot convert '(.*)' to (?:interface |class )?[\\w.$]+");

  private FailureText() {}

  /** One line about a failure. */
  public static String of(Throwable failure) {
    if (failure instanceof FileSystemException file) {
      return ControlCharacters.escape(FileErrors.say(file));
    }
    if (failure instanceof UnknownHostException) {
      return ControlCharacters.escape("unknown host " + failure.getMessage());
    }
    Throwable cause = failure.getCause();
    boolean wraps =
        failure instanceof UncheckedIOException
            || failure instanceof CompletionException
            || failure instanceof ExecutionException;
    String message = failure.getMessage();
    if (cause != null && (wraps || message == null || message.equals(cause.toString()))) {
      return of(cause);
    }
    if (message == null || isBug(failure)) {
      return "internal error; set BALSA_TOOLS_JAVA_OPTS=-Dbalsa.debug=true for a stack trace";
    }
    return plain(message);
  }

  /** A library's message without the names of classes, types and system calls. */
  public static String plain(String message) {
    String text = CLASS_NAME.matcher(ControlCharacters.escapeLines(message)).replaceAll("");
    text = SYSTEM_CALL.matcher(text).replaceAll("");
    text = CONVERSION.matcher(text).replaceAll("'$1' cannot be used");
    return JAVA_TYPE.matcher(text).replaceAll("is not a number");
  }

  /** Whether writing failed because the reader has had enough, as with {@code | head}. */
  public static boolean isClosedPipe(IOException failure) {
    return String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT).contains("pipe");
  }

  /** Says that the standard output could not be written. */
  public static String lostOutput(IOException failure) {
    return "cannot write to the standard output: " + of(failure);
  }

  /** Prints the description, with the stack trace if that is enabled. */
  public static void print(String prefix, Throwable failure, PrintWriter err) {
    err.println(prefix + of(failure));
    if (Boolean.getBoolean("balsa.debug")) {
      failure.printStackTrace(err);
    }
    err.flush();
  }

  private static boolean isBug(Throwable failure) {
    return failure instanceof NullPointerException
        || failure instanceof IndexOutOfBoundsException
        || failure instanceof ClassCastException
        || failure instanceof Error;
  }
}
