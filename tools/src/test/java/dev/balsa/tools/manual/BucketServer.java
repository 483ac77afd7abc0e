package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.OutputLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** S3Proxy as a process with one bucket, whose objects outlast a change of its access keys. */
final class BucketServer implements AutoCloseable {

  private final Path directory;
  private final Path bucket;
  private final String url;
  private Process process;

  BucketServer(Path directory, String url) throws IOException {
    this.directory = directory;
    this.bucket = Files.createDirectories(directory.resolve("objects/bucket"));
    this.url = url;
  }

  /** Starts anew with these keys only; the key {@code X} is {@code X_ID} with {@code X_SECRET}. */
  void accept(String... keys) throws IOException, InterruptedException {
    close();
    Path jar = Path.of(System.getProperty("test.build.directory", "target"), "s3proxy.jar");
    List<String> command = ChildJvm.quick("-XX:+UseSerialGC").commandWithoutClass("-jar", jar);
    for (String key : keys) {
      String settings =
          """
          s3proxy.endpoint=%s
          s3proxy.authorization=aws-v2-or-v4
          s3proxy.identity=%s_ID
          s3proxy.credential=%s_SECRET
          jclouds.provider=filesystem
          jclouds.filesystem.basedir=%s
          jclouds.identity=unused
          jclouds.credential=unused
          """
              .formatted(url, key, key, bucket.getParent());
      command.add("--properties");
      command.add(Files.writeString(directory.resolve(key), settings).toString());
    }
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    OutputLines output = new OutputLines(100);
    Thread unused = output.follow(process, line -> {}, () -> {});
    assertTrue(
        output.await(".ServerConnector@", 1, Machine.TIMEOUT_SECONDS),
        () -> String.join("\n", output.all()));
  }

  /** The files in which the objects are. */
  Set<Path> objects() throws IOException {
    try (Stream<Path> files = Files.walk(bucket)) {
      return files.filter(Files::isRegularFile).collect(Collectors.toSet());
    }
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
