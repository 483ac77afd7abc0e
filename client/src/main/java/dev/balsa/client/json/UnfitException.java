package dev.balsa.client.json;

import dev.balsa.api.RedactedException;
import dev.balsa.api.UnusableValueException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;

/** Says what is wrong with a type or a value, without quoting it. The catcher knows the field. */
@SuppressWarnings("serial")
final class UnfitException extends RuntimeException {

  UnfitException(String reason, Object... arguments) {
    super(reason.formatted(arguments));
  }

  static UnfitException ofType(Class<?> type, String reason) {
    return new UnfitException(
        "would not read back: %s %s. Use another type, or ValueCodec.ofJson with a mapper of your own",
        type.getTypeName(), reason);
  }

  static void require(boolean fits, String form) {
    if (!fits) {
      throw new UnfitException("has a stored value that is not %s", form);
    }
  }

  /** Names the field at a path. */
  static UnusableValueException at(String path, String reason) {
    String subject = path.isEmpty() ? "the value" : "the field " + path.replaceFirst("^\\.", "");
    return new UnusableValueException(subject + " " + reason);
  }

  static RuntimeException about(Field field, Exception failure) {
    String name = field.getDeclaringClass().getName() + "." + field.getName();
    return about("the field " + name, failure);
  }

  /** Gives any failure its subject, unless it already names a field. */
  static RuntimeException about(String subject, Exception failure) {
    return switch (failure) {
      case UnusableValueException named -> named;
      case UnfitException _ -> new UnusableValueException(subject + " " + failure.getMessage());
      default -> causedBy(subject + " cannot be converted", failure);
    };
  }

  static RuntimeException causedBy(String text, Exception failure) {
    if (failure.getCause() instanceof Error error) { // a full heap says nothing about the record
      throw error;
    }
    boolean isWrapped = failure instanceof InvocationTargetException;
    var cause = new RedactedException(isWrapped ? failure.getCause() : failure);
    return (RuntimeException)
        new UnusableValueException(text + ": " + cause.getMessage()).initCause(cause);
  }
}
