package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** A client library for etcd. */
enum Library {
  JETCD,
  GO,
  ETCD3GW,
  PYTHON_ETCD3,
  /** gRPC stubs in an application that embeds the members; see {@link HostRun}. */
  IN_PROCESS;

  /** Starts the library's driver from the sources in a checkout. */
  RealClient.Factory start(Path checkout) throws IOException, InterruptedException {
    Path module = checkout.resolve("tools/bench");
    return switch (this) {
      case JETCD -> JetcdClient.factory();
      case GO -> new DriverProcess(buildGoDriver(checkout));
      case ETCD3GW -> python(Program.PYTHON3_ETCD3GW, module, "etcd3gw_driver.py");
      case PYTHON_ETCD3 -> python(Program.PYTHON3_ETCD3, module, "etcd3_driver.py");
      case IN_PROCESS -> throw new IllegalStateException("the stubs run in their host");
    };
  }

  private static DriverProcess python(Program python, Path module, String script)
      throws IOException {
    Path file = module.resolve("src/test/python").resolve(script);
    return new DriverProcess(python.path().toString(), "-B", file.toString());
  }

  /** Returns the path of the program. */
  static String buildGoDriver(Path checkout) throws IOException, InterruptedException {
    Path module = checkout.resolve("tools/bench");
    String driver = module.resolve("target/go-driver").toString();
    ProcessBuilder builder =
        new ProcessBuilder(Program.GO.path().toString(), "build", "-buildvcs=false", "-o", driver)
            .directory(module.resolve("src/test/go").toFile())
            .redirectErrorStream(true);
    builder.environment().put("CGO_ENABLED", "0");
    Process build = builder.start();
    String output = new String(build.getInputStream().readAllBytes(), UTF_8);
    if (build.waitFor() != 0) {
      throw new IOException("cannot build the driver for Go:\n" + output);
    }
    return driver;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
