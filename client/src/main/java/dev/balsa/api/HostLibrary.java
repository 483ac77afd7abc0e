package dev.balsa.api;

import com.google.common.base.Verify;
import com.google.gson.ToNumberPolicy;
import io.grpc.NameResolverRegistry;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * A library whose version the application chooses. For Balsa's own packages.
 *
 * <p>A fat jar keeps no versions, so the check links a part that the unfit versions lack. {@code
 * client/bin/linking-versions} shows that the others lack nothing.
 *
 * @param artifact the library, or its BOM if it has several jars
 * @param version the one to recommend
 * @param probe uses that part; a lambda, because a method reference would link too early
 */
public record HostLibrary(String group, String artifact, String version, Supplier<?> probe) {

  /** An older one writes null for a local record. */
  public static final HostLibrary GSON =
      new HostLibrary("com.google.code.gson", "gson", "2.8.9", () -> ToNumberPolicy.DOUBLE);

  private static final List<HostLibrary> OF_CLIENT =
      List.of(
          GSON,
          new HostLibrary(
              "com.google.guava",
              "guava",
              "33.8.0-jre",
              () -> {
                Verify.verify(true, "the overload that gRPC needs: %s", Verify.class);
                return null;
              }),
          // From 4.26 to 4.27.3 it lacks the base classes of what protobuf 3 has generated.
          new HostLibrary(
              "com.google.protobuf",
              "protobuf-java",
              "4.37.1",
              () -> LeaseTimeToLiveResponse.newBuilder()),
          new HostLibrary(
              "io.grpc",
              "grpc-bom",
              "1.62.2",
              () ->
                  (BiFunction<NameResolverRegistry, String, ?>)
                      NameResolverRegistry::getProviderForScheme));

  /** Checks the libraries of the client, which a member needs, too; see {@link #require}. */
  public static void requireThoseOfClient() {
    OF_CLIENT.forEach(HostLibrary::require);
  }

  /**
   * Checks the version on the class path.
   *
   * @throws IllegalStateException with the lines for Maven and Gradle that correct it
   */
  public void require() {
    try {
      var unused = probe.get();
    } catch (LinkageError e) {
      boolean bom = artifact.endsWith("bom");
      String id = group + ":" + artifact + ":" + version;
      throw new IllegalStateException(
          """
          the %s on the class path is missing, or Balsa cannot work with its version: %s
          Choose another, such as %s. In Maven:
            <dependencyManagement><dependencies><dependency>
              <groupId>%s</groupId><artifactId>%s</artifactId><version>%3$s</version>%s
            </dependency></dependencies></dependencyManagement>
          In Gradle:
            implementation(%s)"""
              .formatted(
                  artifact.replaceFirst(".bom$", ""),
                  e,
                  version,
                  group,
                  artifact,
                  bom ? "<type>pom</type><scope>import</scope>" : "",
                  bom ? "enforcedPlatform(\"" + id + "\")" : "\"" + id + "!!\""),
          e);
    }
  }
}
