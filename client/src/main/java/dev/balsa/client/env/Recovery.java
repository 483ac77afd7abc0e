package dev.balsa.client.env;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs the handlers that keep a timer, a stream or a chain of callbacks going after one of its
 * steps has thrown. The likeliest cause is a full heap, on which the handler fails, too. So a
 * handler is created before it is needed, does no harm if it runs twice, and is repeated until
 * there is memory again.
 */
public final class Recovery {

  /** The pause before the client repeats a step of its own that has thrown. */
  public static final long PAUSE_NANOS = 20_000_000;

  private static final int MAX_OTHER_FAILURES = 3;

  private Recovery() {}

  /**
   * Runs a step, and a handler if it throws. Never throws.
   *
   * @param step must capture nothing, such as {@code Type::method}, because a new lambda needs
   *     memory
   */
  public static <T> void guard(Consumer<T> step, T subject, Consumer<Throwable> onThrow) {
    guard(accept(), step, subject, onThrow);
  }

  /** The same for a step with an argument. */
  public static <T, A> void guard(
      BiConsumer<T, A> step, T subject, A argument, Consumer<Throwable> onThrow) {
    try {
      step.accept(subject, argument);
    } catch (Throwable thrown) { // other JVM languages throw checked exceptions, too
      run(onThrow, thrown);
    }
  }

  /** The same for a handler that needs the argument, too. */
  public static <T, A> void guardWith(
      BiConsumer<T, A> step, T subject, A argument, BiConsumer<A, Throwable> onThrow) {
    try {
      step.accept(subject, argument);
    } catch (Throwable thrown) {
      run(onThrow, argument, thrown);
    }
  }

  /** Returns a handler that only logs. */
  public static Consumer<Throwable> logging(Class<?> source, String message) {
    return thrown -> log(source, message, thrown);
  }

  /** Runs a handler, and blocks for as long as it runs out of memory. Never throws. */
  public static <T> void run(Consumer<T> handler, T argument) {
    repeat(accept(), handler, argument, PAUSE_NANOS);
  }

  /** The same for a handler with two arguments. */
  public static <T, A> void run(BiConsumer<T, A> handler, T subject, A argument) {
    repeat(handler, subject, argument, PAUSE_NANOS);
  }

  /**
   * Takes the way through a full heap once, while there is memory. The JVM needs some to load and
   * link a class at its first use, so an untried recovery would throw just when it is needed.
   */
  static void rehearse() {
    Iterator<Error> errors = List.<Error>of(new InternalError(new OutOfMemoryError())).iterator();
    Consumer<Iterator<Error>> throwOnce =
        left -> {
          if (left.hasNext()) {
            throw left.next();
          }
        };
    repeat(accept(), throwOnce, errors, 0);
  }

  /**
   * Compares two records. The first time, that initializes classes of the JDK, and if a full heap
   * interrupts that, every later attempt throws.
   */
  static void rehearseJdk() {
    record Sample(Object object, long number) {}
    boolean unused = new Sample("", 0).equals(new Sample("", 1));
  }

  /** One lambda for all callers, so that the rehearsal links it. */
  private static <T> BiConsumer<Consumer<T>, T> accept() {
    return Consumer::accept;
  }

  private static <T, A> void repeat(
      BiConsumer<T, A> handler, T subject, A argument, long pauseNanos) {
    int otherFailures = 0;
    boolean full = false;
    while (true) {
      try {
        if (full) {
          full = false;
          Waits.forMemory(pauseNanos);
        }
        handler.accept(subject, argument);
        return;
      } catch (Throwable thrown) {
        if (thrown instanceof OutOfMemoryError || thrown.getCause() instanceof OutOfMemoryError) {
          full = true;
        } else if (++otherFailures == MAX_OTHER_FAILURES) {
          log(Recovery.class, "failed to recover from an error", thrown);
          return;
        }
      }
    }
  }

  /**
   * Like {@link CompletionStage#whenComplete}, which would hide what its action throws.
   *
   * @param action receives a failure without the {@link CompletionException} around it
   * @param onThrow the handler for what the action throws
   */
  public static <T> void whenDone(
      CompletionStage<T> stage, BiConsumer<T, Throwable> action, Consumer<Throwable> onThrow) {
    var unused =
        stage.handle(
            (result, failure) -> {
              try {
                boolean wrapped =
                    failure instanceof CompletionException && failure.getCause() != null;
                action.accept(result, wrapped ? failure.getCause() : failure);
              } catch (Throwable thrown) {
                run(onThrow, thrown);
              }
              return null;
            });
  }

  /**
   * Logs an error.
   *
   * @return false if the logger has thrown, which must not end the caller's work
   */
  public static boolean log(Class<?> source, String message, Throwable thrown) {
    try {
      System.getLogger(source.getName()).log(System.Logger.Level.ERROR, message, thrown);
      return true;
    } catch (Throwable noWayToReport) {
      return false;
    }
  }
}
