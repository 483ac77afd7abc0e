package dev.balsa.programs;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Declares the installed programs that a test class or method uses. Where one is not on the PATH,
 * the test is disabled: neither it nor its set-up and tear-down run.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("needs-programs")
@ExtendWith(NeedsExtension.class)
public @interface Needs {

  /** The programs. */
  Program[] value();

  /**
   * For a parameterized test: the argument of the only variant that uses the programs, as its
   * display name shows it. The other variants run without them.
   */
  String variant() default "";
}
