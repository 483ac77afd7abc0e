package dev.balsa.api;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.DefaultEventLoop;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.lang.module.ModuleDescriptor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out whether the gRPC artifacts on the class path fit together. For Balsa's own packages.
 *
 * <p>gRPC prefers the transport that Balsa brings to one of the application. If that transport does
 * not link with the application's {@code grpc-core}, no gRPC server in the JVM starts.
 */
public final class GrpcVersions {

  private static final String CORE = "io.grpc.internal.GrpcUtil";
  private static final String OLDEST = "1.62.2";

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
      buildServer();
      var unusedChannel = NettyChannelBuilder.forTarget("localhost:1");
      return Optional.empty();
    } catch (LinkageError e) {
      return Optional.of(advice(of(CORE), of(NettyServerBuilder.class.getName()), e));
    }
  }

  /** Whether the transport that Balsa uses has another version than gRPC's core. */
  public static boolean transportDiffers() {
    return !of(CORE).equals(of(NettyChannelBuilder.class.getName()));
  }

  /**
   * An older transport links with a newer core, and fails only when the core calls it. The event
   * loop never starts a thread; without it, the server would keep gRPC's shared ones.
   */
  private static void buildServer() {
    DefaultEventLoop idle = new DefaultEventLoop();
    NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .bossEventLoopGroup(idle)
        .workerEventLoopGroup(idle)
        .channelType(NioServerSocketChannel.class)
        .build()
        .shutdown();
  }

  /**
   * Warns if a transport of the application, such as jetcd's, has another version than gRPC's core.
   * Balsa works then, but the application's calls may fail with a {@link LinkageError}.
   */
  public static void warnOfOtherTransports() {
    warnOf("grpc-netty", of("io.grpc.netty.NettyChannelBuilder"));
    warnOf("grpc-okhttp", of("io.grpc.okhttp.OkHttpChannelBuilder"));
  }

  private static void warnOf(String artifact, String version) {
    String core = version.isEmpty() ? "" : of(CORE);
    if (!core.isEmpty() && !core.equals(version)) {
      String cause =
          "gRPC's artifacts have different versions (grpc-core %s, %s %s), so jetcd and other users of %2$s may fail.\n"
              .formatted(core, artifact, version);
      System.getLogger(GrpcVersions.class.getName())
          .log(System.Logger.Level.WARNING, cause + remedy(version));
    }
  }

  private static String advice(String core, String transport, LinkageError cause) {
    return "gRPC's artifacts do not fit together (grpc-core %s, grpc-netty-shaded %s), so no gRPC server can start in this JVM: %s\n"
            .formatted(
                core.isEmpty() ? "unknown" : core,
                transport.isEmpty() ? "unknown" : transport,
                cause)
        + remedy(own(core, transport));
  }

  /**
   * Which of the two is the application's depends on the order of its dependencies; it is the
   * older.
   */
  private static String own(String core, String transport) {
    return Stream.of(core, transport)
        .filter(version -> version.matches("\\d[\\w.-]*\\w"))
        .min(Comparator.comparing(ModuleDescriptor.Version::parse))
        .orElse("VERSION");
  }

  /** Recommends the application's own version, unless that is too old for Balsa. */
  private static String remedy(String own) {
    boolean tooOld = own.matches("1\\.([1-5]?\\d|6[01])\\..*");
    return """
        If only your tests use Balsa, depend on dev.balsa:balsa-testkit instead, which changes no version.
        Otherwise give all of them one version, 1.62 or newer. In Maven:
          <dependencyManagement><dependencies><dependency>
            <groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>%1$s</version><type>pom</type><scope>import</scope>
          </dependency></dependencies></dependencyManagement>
        In Gradle:
          implementation(enforcedPlatform("io.grpc:grpc-bom:%1$s"))"""
        .formatted(tooOld ? OLDEST : own);
  }
}
