package dev.balsa.raft.node;

import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the steps of a shutdown, each one even if an earlier one throws, also an {@link Error}:
 * ports and locks must be free for the next start, and no caller may be left waiting. Each method
 * throws the first failure at its end, with the others suppressed.
 */
public final class CloseSteps {

  /** A full heap can make the steps for thousands of calls fail. */
  private static final int MAX_SUPPRESSED = 16;

  private CloseSteps() {}

  /** Runs the steps in their order. Allocates nothing. */
  public static void runAll(Runnable... steps) {
    Throwable first = null;
    for (Runnable step : steps) {
      try {
        step.run();
      } catch (RuntimeException | Error e) {
        first = first == null ? e : first;
        suppress(first, e);
      }
    }
    throwIfAny(first);
  }

  /** Runs a step for a component, unless that is null because it was never started. */
  public static <T> Runnable ifStarted(T component, Consumer<? super T> step) {
    return component == null ? () -> {} : () -> step.accept(component);
  }

  /** Runs a step for each element, none of which may be null. */
  public static <T> void forEach(Iterable<T> elements, Consumer<? super T> step) {
    Iterator<T> each = elements.iterator();
    drain(() -> each.hasNext() ? each.next() : null, step);
  }

  /** Runs a step for each element that {@code poll} returns, until it returns null. */
  public static <T> void drain(Supplier<T> poll, Consumer<? super T> step) {
    Throwable first = null;
    int failures = 0;
    for (T element = poll.get(); element != null; element = poll.get()) {
      try {
        step.accept(element);
      } catch (RuntimeException | Error e) {
        if (first == null) {
          first = e;
        } else if (failures++ < MAX_SUPPRESSED) {
          suppress(first, e);
        }
      }
    }
    throwIfAny(first);
  }

  private static void throwIfAny(Throwable first) {
    if (first instanceof Error error) {
      throw error;
    } else if (first instanceof RuntimeException exception) {
      throw exception;
    }
  }

  /** Closes what a failed start has opened. The caller then throws the failure. */
  public static void closeAfter(Throwable failure, AutoCloseable opened) {
    try {
      opened.close();
    } catch (Exception | Error e) {
      suppress(failure, e);
    }
  }

  @SuppressWarnings("ReferenceEquality") // the JVM throws the same OutOfMemoryError repeatedly
  private static void suppress(Throwable first, Throwable later) {
    try {
      if (first != later) {
        first.addSuppressed(later);
      }
    } catch (OutOfMemoryError full) {
      // The first failure is still reported, and the remaining steps matter more.
    }
  }
}
