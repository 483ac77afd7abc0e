package dev.balsa.client;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the one field that identifies an element of a list or set in a stored record, as in {@code
 * record Line(@ListKey String sku, int count)}. An update that changes the element then keeps the
 * fields that its class does not know; see {@link ValueCodec#ofJson}.
 *
 * <p>Choose a field that is unique in its list and never changes, so not a position. An element
 * with another key is another element. The annotation does not change what is stored.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface ListKey {}
