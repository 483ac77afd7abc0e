package dev.balsa.mvcc.backend;

import java.util.Optional;

/**
 * Finds out whether the RocksDB on the class path is too old, without loading its native library.
 * Its jar names no version, so this looks for the newest features that the store uses.
 */
public final class RocksVersion {

  /** The version with which Balsa is built. */
  public static final String TESTED = "11.14.0";

  private RocksVersion() {}

  /** Returns the cause and the remedy if the store cannot work with this RocksDB. */
  public static Optional<String> conflict() {
    try {
      load("TablePropertiesCollectorFactory");
      load("CompactRangeOptions").getMethod("setCanceled", boolean.class);
      var unused =
          load("CompactRangeOptions$BottommostLevelCompaction").getField("kForceOptimized");
      load("RocksIterator").getMethod("value", byte[].class);
      return Optional.empty();
    } catch (ReflectiveOperationException | LinkageError e) {
      return Optional.of(
          """
          the RocksDB on the class path (org.rocksdb:rocksdbjni) is missing or too old: %s
          With balsa-testkit, add org.rocksdb:rocksdbjni:%s to the test dependencies.
          %s"""
              .formatted(e, TESTED, correction(TESTED)));
    }
  }

  /** Tells an application how to choose this version. */
  static String correction(String version) {
    return """
        Another library, such as Kafka Streams, may have chosen the older RocksDB. Choose version %1$s. In Maven:
          <dependencyManagement><dependencies><dependency>
            <groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>%1$s</version>
          </dependency></dependencies></dependencyManagement>
        In Gradle:
          implementation("org.rocksdb:rocksdbjni:%1$s!!")
        If that library does not work with a newer RocksDB, upgrade it, or use balsa-client with separate servers."""
        .formatted(version);
  }

  private static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName("org.rocksdb." + name, false, RocksVersion.class.getClassLoader());
  }
}
