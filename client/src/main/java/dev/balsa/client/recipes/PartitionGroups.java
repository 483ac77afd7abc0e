package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Shows the {@link PartitionGroup partition groups} of all instances, from any client. A group's
 * keys end with its instances, so the store knows no group without one. The methods wait for the
 * store. Thread-safe.
 */
public final class PartitionGroups {

  private final BalsaClient client;

  private PartitionGroups(BalsaClient client) {
    this.client = Objects.requireNonNull(client, "client");
  }

  /** Returns the groups that this client can reach. */
  public static PartitionGroups of(BalsaClient client) {
    return new PartitionGroups(client);
  }

  /** Returns the status of a group; empty if it has no live instance. */
  public Optional<GroupStatus> status(String name) {
    return GroupStatus.of(name, client.kv().get(Get.prefix(name + GroupKeys.INFIX)).await().kvs());
  }

  /**
   * Returns the groups whose names begin with a prefix, in the order of their names. It reads all
   * keys with that prefix, without their values.
   */
  public List<GroupStatus> list(String prefix) {
    return RecipeNames.find(client, prefix, GroupKeys.INFIX).stream()
        .flatMap(name -> status(name).stream())
        .toList();
  }
}
