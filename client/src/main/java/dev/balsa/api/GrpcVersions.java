package dev.balsa.api;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Finds out whether the gRPC artifacts on the class path fit together. For Balsa's own packages.
 *
 * <p>gRPC prefers the transport that Balsa brings to one of the application. If that transport does
 * not link with the application's {@code grpc-core}, no gRPC server in the JVM starts.
 */
public final class GrpcVersions {

  private static final String CORE = "io.grpc.internal.GrpcUtil";

  private GrpcVersions() {}

  /** Returns the version of the artifact with this class; empty if it is missing or unknown. */
  public static String of(String className) {
    try {
      Package its =
          Class.forName(className, false, GrpcVersions.class.getClassLoader()).getPackage();
      String version = its == null ? null : its.getImplementationVersion();
      return version == null ? "" : version;
    } catch (ClassNotFoundException e) {
      return "";
    }
  }

  /**
   * Returns the cause and the remedy if gRPC servers cannot start. Different versions alone are no
   * conflict, because many combinations work. Opens no socket.
   */
  public static Optional<String> conflict() {
    NettyDefaults.apply();
    try {
      var unusedServer =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      var unusedChannel = NettyChannelBuilder.forTarget("localhost:1");
      return Optional.empty();
    } catch (LinkageError e) {
      return Optional.of(advice(of(CORE), of(NettyServerBuilder.class.getName()), e));
    }
  }

  private static String advice(String core, String transport, LinkageError cause) {
    return """
        gRPC's artifacts do not fit together (grpc-core %s, grpc-netty-shaded %s), so no gRPC server can start in this JVM: %s
        Give all of them one version, 1.62 or newer. In Maven:
          <dependencyManagement><dependencies><dependency>
            <groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>%4$s</version><type>pom</type><scope>import</scope>
          </dependency></dependencies></dependencyManagement>
        In Gradle:
          implementation(enforcedPlatform("io.grpc:grpc-bom:%4$s"))"""
        .formatted(
            core.isEmpty() ? "unknown" : core,
            transport.isEmpty() ? "unknown" : transport,
            cause,
            core.isEmpty() ? "VERSION" : core);
  }
}
