package dev.balsa.jepsen.sweep;

import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs trials in one warm JVM. It reads lines {@code SCENARIO TAB VARIANT}, for the points, or with
 * {@code TAB FAILURE TAB POINT} for a case. Each line of an answer begins with one of the
 * constants.
 */
public final class SweepWorker implements FileHook.Listener {

  static final String POINT = "point ";
  static final String FINDING = "finding ";
  static final String MESSAGE = "message ";
  static final String UNREACHED = "unreached";

  /** This JVM is not fit for another trial. */
  static final String SPENT = "spent";

  static final String END = "end";

  private static final Logger MEMBERS = Logger.getLogger("dev.balsa");

  private final Path root;
  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  /** The same for all trials, because the fixtures contain them. */
  private final int[] ports = Ports.free(4);

  private final Map<String, Fixture> fixtures = new HashMap<>();
  private volatile Injector injector;
  private int trials;

  private SweepWorker(Path root) {
    this.root = root;
  }

  @Override
  public int before(String call, String path) {
    return injector.before(call, path);
  }

  private Fixture fixture(Scenario scenario, Variant variant) throws IOException {
    String name = scenario + "." + variant;
    if (!fixtures.containsKey(name)) {
      Fixture fixture = new Fixture(root.resolve(name), new Ledger());
      try (Trial trial =
          new Trial(fixture.directory(), variant, ports, fixture.ledger(), null, null)) {
        injector = trial.injector;
        Files.createDirectories(trial.member.directory);
        Files.writeString(
            trial.keyFile(),
            Base64.getEncoder().encodeToString(Arrays.copyOf(Ledger.valueOf("key"), 32)));
        Files.setPosixFilePermissions(
            trial.keyFile(), PosixFilePermissions.fromString("rw-------"));
        scenario.configure(trial);
        scenario.prepare(trial);
      }
      fixtures.put(name, fixture);
    }
    return fixtures.get(name);
  }

  private void answer(String[] request) throws IOException {
    Scenario scenario = Scenario.valueOf(request[0]);
    Variant variant = Variant.valueOf(request[1]);
    Failure failure = request.length > 2 ? Failure.parse(request[2]) : null;
    Point point = request.length > 2 ? Point.parse(request[3]) : null;
    Fixture fixture = fixture(scenario, variant);
    // A new name, because locks that a trial has leaked are known by their path.
    Path directory = root.resolve("trial-" + trials++);
    Fixture.copy(fixture.directory(), directory);
    Trial trial = new Trial(directory, variant, ports, fixture.ledger().copy(), point, failure);
    try (trial) {
      injector = trial.injector;
      trial.run(scenario);
    }
    trial.injector.points().forEach(each -> out.println(POINT + each));
    trial.findings.lines().forEach(line -> print(FINDING, line, directory));
    trial.messages.all().forEach(line -> print(MESSAGE, line, directory));
    if (point != null && !trial.injector.hasFired()) {
      out.println(UNREACHED);
    }
    if (trial.hasLeaked()) {
      out.println(SPENT);
    }
    Scratch.delete(directory);
    out.println(END);
  }

  private void print(String kind, String line, Path directory) {
    out.println(kind + line.replace(directory + "/", "").replace('\n', ' '));
  }

  /** Arguments: {@code LIBRARY DIRECTORY}. */
  @SuppressWarnings("restricted") // loads the file hook
  public static void main(String[] arguments) throws IOException {
    Logger log = Logger.getLogger("");
    Arrays.stream(log.getHandlers()).forEach(log::removeHandler);
    MEMBERS.setLevel(Level.WARNING); // each line costs a walk of the stack
    SweepWorker worker = new SweepWorker(Path.of(arguments[1]).toRealPath());
    System.load(arguments[0]);
    FileHook.install(worker.root.toString(), worker);
    // Keeps gRPC's shared event loops open, whose descriptors would count as a trial's otherwise.
    var unused =
        NettyChannelBuilder.forAddress("127.0.0.1", worker.ports[1]).usePlaintext().build();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        worker.answer(line.split("\t", -1));
      }
    } catch (IOException | RuntimeException e) {
      e.printStackTrace(worker.out);
      System.exit(1);
    }
    System.exit(0);
  }
}
