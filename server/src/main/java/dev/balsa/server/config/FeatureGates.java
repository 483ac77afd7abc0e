package dev.balsa.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The parsed value of {@code --feature-gates}, with the names of etcd 3.7. A name that etcd does
 * not know prevents the start; changing a gate that has no effect here gives a warning.
 */
public final class FeatureGates {

  /** Members compare their data before they serve clients. */
  public static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck";

  /** The leader compares the members' data at the compacted revision. */
  public static final String COMPACT_HASH_CHECK = "CompactHashCheck";

  /** The leader records the time of leases in the log. On by default, unlike in etcd. */
  public static final String LEASE_CHECKPOINT = "LeaseCheckpoint";

  /** Checkpoints are always stored, so this gate follows {@link #LEASE_CHECKPOINT}. */
  private static final String LEASE_CHECKPOINT_PERSIST = "LeaseCheckpointPersist";

  private static final String ALL_ALPHA = "AllAlpha";
  private static final String ALL_BETA = "AllBeta";

  private static final Set<String> ALPHA =
      Set.of(
          "StopGRPCServiceOnDefrag",
          INITIAL_CORRUPT_CHECK,
          COMPACT_HASH_CHECK,
          LEASE_CHECKPOINT,
          LEASE_CHECKPOINT_PERSIST,
          "SetMemberLocalAddr",
          "PriorityRequest");

  private static final Set<String> BETA =
      Set.of("TxnModeWriteWithSharedBuffer", "FastLeaseKeepAlive");

  private static final Set<String> EFFECTIVE =
      Set.of(INITIAL_CORRUPT_CHECK, COMPACT_HASH_CHECK, LEASE_CHECKPOINT);

  private final Map<String, Boolean> given;

  private FeatureGates(Map<String, Boolean> given) {
    this.given = given;
  }

  /**
   * Parses the value of the flag.
   *
   * @throws ConfigException if a gate is unknown, or the text is not a list of NAME=BOOL
   */
  static FeatureGates parse(String text) {
    TreeMap<String, Boolean> given = new TreeMap<>();
    for (String part : text.split(",", -1)) {
      String trimmed = part.strip();
      if (trimmed.isEmpty()) {
        continue;
      }
      int equals = trimmed.indexOf('=');
      if (equals < 0) {
        throw new ConfigException("missing bool value for feature gate " + trimmed);
      }
      String name = trimmed.substring(0, equals).strip();
      String value = trimmed.substring(equals + 1).strip();
      if (!ALPHA.contains(name)
          && !BETA.contains(name)
          && !name.equals(ALL_ALPHA)
          && !name.equals(ALL_BETA)) {
        throw new ConfigException("unrecognized feature gate: " + name);
      }
      if (!value.equals("true") && !value.equals("false")) {
        throw new ConfigException("invalid value of " + name + ": " + value + ", want a bool");
      }
      given.put(name, value.equals("true"));
    }
    FeatureGates gates = new FeatureGates(given);
    if (gates.isOn(LEASE_CHECKPOINT_PERSIST) && !gates.isOn(LEASE_CHECKPOINT)) {
      throw new ConfigException(
          "enabling feature gate LeaseCheckpointPersist requires enabling feature gate"
              + " LeaseCheckpoint");
    }
    return gates;
  }

  /** Whether a feature is on. */
  public boolean isOn(String name) {
    Boolean own = given.get(name);
    if (own != null) {
      return own;
    }
    return name.equals(LEASE_CHECKPOINT_PERSIST)
        ? defaultOf(name)
        : given.getOrDefault(ALPHA.contains(name) ? ALL_ALPHA : ALL_BETA, defaultOf(name));
  }

  private boolean defaultOf(String name) {
    return name.equals(LEASE_CHECKPOINT_PERSIST)
        ? isOn(LEASE_CHECKPOINT)
        : name.equals(LEASE_CHECKPOINT) || !ALPHA.contains(name);
  }

  /** Whether a feature is on and changes what Balsa does. */
  public boolean isInEffect(String name) {
    if (name.equals(LEASE_CHECKPOINT_PERSIST)) {
      return isOn(LEASE_CHECKPOINT);
    } else if (name.equals(ALL_ALPHA)) {
      return given.getOrDefault(name, false);
    }
    return EFFECTIVE.contains(name) && isOn(name);
  }

  /**
   * A feature gate.
   *
   * @param stage how mature the feature is in etcd: ALPHA or BETA
   */
  public record Gate(String name, String stage, boolean isOn) {}

  /** Returns all gates sorted by name, after the gates that switch a whole stage. */
  public List<Gate> all() {
    List<Gate> all = new ArrayList<>();
    all.add(new Gate(ALL_ALPHA, "ALPHA", given.getOrDefault(ALL_ALPHA, false)));
    all.add(new Gate(ALL_BETA, "BETA", given.getOrDefault(ALL_BETA, false)));
    for (String name : new TreeSet<>(ALPHA)) {
      all.add(new Gate(name, "ALPHA", isOn(name)));
    }
    for (String name : new TreeSet<>(BETA)) {
      all.add(new Gate(name, "BETA", isOn(name)));
    }
    return all;
  }

  /** Returns the gates that were set explicitly but have no effect here. */
  SortedSet<String> withoutEffect() {
    TreeSet<String> idle = new TreeSet<>(given.keySet());
    idle.removeAll(EFFECTIVE);
    idle.removeIf(
        name ->
            name.equals(ALL_ALPHA) || name.equals(ALL_BETA) || given.get(name) == defaultOf(name));
    return idle;
  }
}
