package dev.balsa.api;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stands in for an exception whose message may quote a stored value, which may be a secret. It has
 * the type, the position in the text, the stack trace and the causes of the original, but none of
 * their messages. For Balsa's own modules.
 */
public final class RedactedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 10;

  /** As Jackson, Gson, SnakeYAML and the JDK write it. */
  private static final Pattern POSITION =
      Pattern.compile("\\bline:? (\\d{1,7}),? column:? (\\d{1,7})|byte offset: #(\\d{1,9})");

  /** Creates the stand-in for an exception. */
  public RedactedException(Throwable original) {
    this(original, MAX_CAUSES);
  }

  private RedactedException(Throwable original, int causes) {
    super(
        original.getClass().getName() + position(original),
        original.getCause() == null || causes == 0
            ? null
            : new RedactedException(original.getCause(), causes - 1));
    setStackTrace(original.getStackTrace());
  }

  private static String position(Throwable original) {
    String last = ""; // an earlier one is where the enclosing element begins
    for (Matcher found = POSITION.matcher(String.valueOf(original.getMessage())); found.find(); ) {
      last =
          found.group(3) == null
              ? " at line " + found.group(1) + ", column " + found.group(2)
              : " at byte " + found.group(3);
    }
    return last;
  }
}
