package dev.balsa.spring.embedded;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.SpringProperties;
import org.springframework.util.StringUtils;

/**
 * The properties under {@code balsa.embedded}, which start a member inside the application.
 *
 * @param join the addresses or DNS names at which the instances look for each other; without them
 *     the member is a cluster of its own
 * @param directory where the member keeps its data, on a volume that outlasts the instance. With
 *     balsa.embedded.join, either this or balsa.embedded.temporary-directory is required
 * @param port with join, the port at which the other members reach this one; by default the first
 *     free one that balsa.embedded.join lists for this host, or 2380
 * @param clientPort with join, the port for etcd clients and for instances whose member is down; 0
 *     for a free one, -1 for none. The default is 2379 if the other members reach this one at 2380,
 *     and otherwise a free port. With a join secret, clients need that secret
 * @param name the member's name; by default that of the host, or m1 without join
 * @param clusterName the name of the cluster; members of other clusters are ignored
 * @param voters how many members vote; by default 3. It can raise the number that the cluster has
 *     stored, unless you have run set-voters, but never lowers it
 * @param joinSecret a file with a secret from openssl rand -hex 32 that members and clients share.
 *     It authenticates them and encrypts their traffic
 * @param joinSecretValue that secret itself
 * @param insecure whether members and clients without the join secret are served, so that anyone
 *     who can reach a port can read and change all data
 * @param encryptionKey a file with the key that encrypts the member's data
 * @param tls the files for mutual TLS on all ports
 * @param startTimeout how long the start may wait for other members; by default without a limit. It
 *     also limits the wait for the correction of a stored value, by default to 5 minutes
 * @param async whether the application starts without waiting for its member
 * @param flags further flags of the server, by name without the leading dashes
 */
@ConfigurationProperties(EmbeddedProperties.PREFIX)
public record EmbeddedProperties(
    @DefaultValue List<String> join,
    String directory,
    Integer port,
    Integer clientPort,
    String name,
    String clusterName,
    Integer voters,
    String joinSecret,
    String joinSecretValue,
    @DefaultValue("false") boolean insecure,
    String encryptionKey,
    @DefaultValue TlsFiles tls,
    Duration startTimeout,
    @DefaultValue("false") boolean async,
    @DefaultValue Map<String, String> flags) {

  static final String PREFIX = "balsa.embedded";

  /**
   * The PEM files for mutual TLS.
   *
   * @param certificate the member's certificate, valid for a server and for a client
   * @param key the private key of the member's certificate
   * @param authority the authority that has signed the certificates of all members and clients
   */
  public record TlsFiles(String certificate, String key, String authority) {}

  static EmbeddedProperties from(Binder binder) {
    return binder.bindOrCreate(PREFIX, EmbeddedProperties.class);
  }

  @Override
  public String toString() { // without the secret and the flags, which may have passwords
    return "EmbeddedProperties[join=" + join + ", directory=" + directory + "]";
  }

  /** An empty value, such as from an empty variable, does not count. */
  boolean joins() {
    return join.stream().anyMatch(StringUtils::hasText);
  }

  /** Whether the properties ask for a member. */
  static boolean isEnabled(Binder binder) {
    EmbeddedProperties properties = from(binder);
    return properties.joins() || properties.hasStorage(binder) || isTrainingWithoutSettings(binder);
  }

  /** Whether the properties say where the member keeps its data. */
  boolean hasStorage(Binder binder) {
    return StringUtils.hasText(directory)
        || flag("datadir").isPresent()
        || StringUtils.hasText(OperatorProperties.get(binder, "temporary-directory", String.class));
  }

  /** Returns the value of a flag, by the {@link #letters} of its name. */
  Optional<String> flag(String letters) {
    return flags.entrySet().stream()
        .filter(flag -> letters(flag.getKey()).equals(letters))
        .map(Map.Entry::getValue)
        .filter(StringUtils::hasText)
        .findFirst();
  }

  /** Files and variables spell the name of a flag differently. */
  static String letters(String flag) {
    return flag.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }

  /**
   * Whether Spring ends the JVM once it has created the beans, for an AOT cache or a CDS archive.
   */
  static boolean isTrainingRun() {
    return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
  }

  /**
   * The member's settings often come from a manifest, which the build of an image does not have.
   */
  private static boolean isTrainingWithoutSettings(Binder binder) {
    return isTrainingRun()
        && MemberHolder.hasServer()
        && !binder.bind("balsa.endpoints", String[].class).isBound();
  }
}
