package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.TaskRun;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a singleton bean for the tasks of a {@link WorkQueue}. The worker starts after
 * all other beans, and stops first.
 *
 * <pre>{@code
 * @BalsaWorker(queue = "queues/deliveries", concurrency = "32")
 * void deliver(Delivery delivery) throws IOException {
 *   send(delivery);
 * }
 * }</pre>
 *
 * <p>The method returns {@code void}, and takes the task's value or a {@link TaskRun} of it. The
 * task is {@linkplain Worker.Handler#handle done when the method returns}, and its transaction, if
 * it has one, has committed. Each call has the observation {@code balsa.queue.task}.
 *
 * <p>If a {@code WorkQueue} bean has the queue's name, the worker uses it, with its client and
 * codec. Declare one if you add tasks with a codec, or if their type is generic. Otherwise the
 * values are read as {@link WorkQueue#of(dev.balsa.client.BalsaClient, String, Class) JSON of the
 * parameter's class}.
 *
 * <p>Attributes may contain {@code ${...}} placeholders. A time without a unit is in seconds.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface BalsaWorker {

  /** The name of the queue. Only one method of an application may have it. */
  String queue();

  /** How many tasks this instance runs at once, from 1 to 10,000. */
  String concurrency() default "1";

  /** After how many {@linkplain Worker.Builder#attempts attempts} a task becomes a dead letter. */
  String attempts() default "20";

  /** The {@linkplain Worker.Builder#backoff delay} before the second attempt; it then doubles. */
  String backoff() default "1s";

  /** The longest delay between two attempts. */
  String maxBackoff() default "5m";

  /** How long an instance keeps its tasks after it died or lost contact. */
  String ttl() default "10s";
}
