/**
 * Recipes built on the client: {@link dev.balsa.client.recipes.KeyRangeCache a local cache} of a
 * key range, {@link dev.balsa.client.recipes.LeaderWork a task} that only the leader runs, {@link
 * dev.balsa.client.recipes.ScheduledJob jobs} that miss no run, {@link
 * dev.balsa.client.recipes.PartitionGroup partitions} that are spread over the live instances,
 * {@link dev.balsa.client.recipes.WorkQueue a queue} of tasks for them, and {@link
 * dev.balsa.client.recipes.Stm software transactional memory}.
 *
 * <pre>{@code
 * Stm.with(client).run(tx -> {
 *   long from = Long.parseLong(tx.get("account/a").orElse("0"));
 *   long to = Long.parseLong(tx.get("account/b").orElse("0"));
 *   tx.put("account/a", "" + (from - 10));
 *   tx.put("account/b", "" + (to + 10));
 *   return from - 10;
 * });
 * }</pre>
 */
@NullMarked
package dev.balsa.client.recipes;

import org.jspecify.annotations.NullMarked;
