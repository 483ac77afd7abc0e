package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a singleton bean for each partition of a {@link PartitionGroup} that this
 * instance owns, on a thread of its own. The work starts after all other beans, and stops first.
 *
 * <pre>{@code
 * @BalsaPartitioned(name = "groups/mailboxes", partitions = "64")
 * void deliver(Partition partition) throws InterruptedException {
 *   while (!Thread.interrupted()) {
 *     deliverNextMail(partition);
 *   }
 * }
 * }</pre>
 *
 * <p>The method returns {@code void}, takes a {@link Partition}, and {@linkplain
 * PartitionGroup.Work#run works until it is interrupted}. Attributes may contain {@code ${...}}
 * placeholders.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface BalsaPartitioned {

  /** The name of the group in the store. It has no default, so that renaming the method is safe. */
  String name();

  /** The number of partitions, from 1 to 10,000. It must be the same on all instances. */
  String partitions();

  /**
   * How long the group waits for an instance that died or lost contact; seconds if it has no unit.
   */
  String ttl() default "10s";
}
