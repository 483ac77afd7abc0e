package dev.balsa.server.platform.errors;

import dev.balsa.client.pem.FileErrors;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** Describes a failure with all its causes, for the messages with which a member ends. */
public final class Causes {

  private Causes() {}

  /** Joins the messages of a failure and of its causes, without repeating any. */
  public static String describe(Throwable failure) {
    StringBuilder text = new StringBuilder();
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Throwable each = failure; each != null && seen.add(each); each = each.getCause()) {
      if (!onlyWraps(each) && !isPartOf(text, each)) {
        text.append(text.isEmpty() ? "" : "; caused by: ").append(say(each));
      }
    }
    return text.toString();
  }

  private static boolean onlyWraps(Throwable failure) {
    return failure.getCause() != null && failure.getCause().toString().equals(failure.getMessage());
  }

  private static boolean isPartOf(StringBuilder text, Throwable cause) {
    boolean messageSuffices = cause instanceof Error && cause.getMessage() != null;
    return text.indexOf(messageSuffices ? cause.getMessage() : say(cause)) >= 0;
  }

  private static String say(Throwable failure) {
    if (isDeniedUnsafe(failure)) {
      return "the JVM denies the use of sun.misc.Unsafe, which a library needs: start Java with"
          + " --sun-misc-unsafe-memory-access=allow";
    } else if (isFullHeap(failure)) {
      return failure + ": the Java heap is too small; raise -Xmx";
    } else if (failure instanceof IOException file) {
      return FileErrors.say(file);
    }
    // The message of an error or of a bug, such as the name of a class, means little by itself.
    boolean needsType =
        failure.getMessage() == null
            || failure instanceof Error
            || failure instanceof IndexOutOfBoundsException
            || failure instanceof ReflectiveOperationException
            || failure instanceof UnsupportedOperationException;
    return needsType ? failure.toString() : failure.getMessage();
  }

  /** Whether the heap has run out, and not another kind of memory, or the threads. */
  public static boolean isFullHeap(Throwable failure) {
    String message = failure instanceof OutOfMemoryError ? failure.getMessage() : null;
    return message != null
        && (message.startsWith("Java heap space") || message.startsWith("GC overhead limit"));
  }

  private static boolean isDeniedUnsafe(Throwable failure) {
    StackTraceElement[] stack = failure.getStackTrace();
    return failure instanceof UnsupportedOperationException
        && stack.length > 0
        && stack[0].getClassName().equals("sun.misc.Unsafe");
  }
}
