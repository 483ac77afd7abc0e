package dev.balsa.jepsen.live.scenario;

import dev.balsa.programs.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;

/** The features that a cluster under random faults may use, in any combination. */
public enum Feature {
  /** Authentication is enabled, and clients log in. */
  USERS,
  /** Clients and members use TLS and present certificates. */
  TLS,
  /** Every member encrypts its data with a key of its own. */
  ENCRYPTION,
  AUDIT,
  /** Every member takes backups and archives its log. */
  BACKUPS,
  OBSERVERS,
  /** The cluster is founded by etcd, and Balsa takes over the data directories. */
  FROM_ETCD;

  /** Selects each feature with a probability of one half. */
  public static Set<Feature> draw(long seed) {
    // Another stream than that of the faults, which starts from the same seed.
    SplittableRandom random = new SplittableRandom(~seed);
    Set<Feature> drawn = EnumSet.noneOf(Feature.class);
    for (Feature feature : values()) {
      if (random.nextBoolean()) {
        drawn.add(feature);
      }
    }
    return drawn;
  }

  /** What the feature needs and this run does not have; null if nothing is missing. */
  public String missing(Path program, Path etcd) {
    if (this == USERS) {
      return Program.ETCDCTL.find().isPresent() ? null : "etcdctl is not on the PATH";
    } else if (this != TLS && program.endsWith("etcd")) {
      return "the server is not Balsa";
    }
    return this == FROM_ETCD && !Files.isExecutable(etcd) ? etcd + " does not exist" : null;
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
