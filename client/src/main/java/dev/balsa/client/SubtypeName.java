package dev.balsa.client;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Keeps the stored name of a subtype of a sealed type when you rename it. Without it, {@link
 * Kv#map(String, Class)} stores the simple name of the class.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface SubtypeName {

  /** Returns the name that is stored. */
  String value();
}
