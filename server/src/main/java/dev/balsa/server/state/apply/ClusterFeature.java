package dev.balsa.server.state.apply;

import java.util.Arrays;
import java.util.List;

/**
 * A rule or stored form that an earlier release would misread, and that therefore waits for a
 * {@link ClusterFormat}. Ask {@link ClusterSnapshot#has} before using it.
 *
 * <p>Without format 3, concurrent writes that make the values kept by an {@code ignore_value}
 * transaction many times larger can exhaust the members' heaps. And if all members restart
 * together, the loss of their tokens can end a watch of etcd's Go client.
 *
 * <p>A new feature gets the format {@link ClusterFormat#LATEST}. If a release has that format
 * already, raise the constant first.
 */
public enum ClusterFeature {
  LEASE_CHECKPOINTS(2, "leases that keep their remaining time when the leader changes"),
  EXACTLY_ONCE_WRITES(3, "exactly-once writes for the Java client"),
  KEPT_VALUES_LIMIT(3, "an exact limit for the values that a transaction keeps"),
  STORED_TOKENS(3, "simple tokens that survive a restart"),
  SECRET_TLS(4, "the refusal of unencrypted peers by all members that have a join secret");

  private final int format;
  private final String description;

  /**
   * @param description completes "finishing the upgrade enables" for the operator
   */
  ClusterFeature(int format, String description) {
    this.format = format;
    this.description = description;
  }

  /** The first cluster format with this feature. */
  public int format() {
    return format;
  }

  /** Describes the features that a cluster with the given format lacks. */
  public static List<String> missingIn(int format) {
    return Arrays.stream(values())
        .filter(feature -> feature.format > format)
        .map(feature -> feature.description)
        .toList();
  }
}
