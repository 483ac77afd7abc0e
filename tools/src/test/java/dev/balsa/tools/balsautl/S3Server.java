package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.OutputLines;
import dev.balsa.programs.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * S3Proxy as a process on the loopback interface, with its objects in memory. While it runs, S3
 * clients in this JVM have its credentials, and never look for those of a cloud.
 */
final class S3Server implements AutoCloseable {

  private static final Map<String, String> CLIENT_SETTINGS =
      Map.of(
          "aws.accessKeyId", "test-key",
          "aws.secretAccessKey", "test-secret",
          "aws.region", "us-east-1",
          "aws.disableEc2Metadata", "true");

  private final int port = Ports.free();
  private final Process process;
  private final S3Client client;

  S3Server(Path directory) throws IOException, InterruptedException {
    CLIENT_SETTINGS.forEach(System::setProperty);
    Path settings =
        Files.writeString(
            directory.resolve("s3proxy.properties"),
            """
            s3proxy.endpoint=%s
            s3proxy.authorization=aws-v2-or-v4
            s3proxy.identity=test-key
            s3proxy.credential=test-secret
            jclouds.provider=transient
            jclouds.identity=unused
            jclouds.credential=unused
            """
                .formatted(Ports.url(port)));
    Path jar = Path.of(System.getProperty("test.build.directory", "target"), "s3proxy.jar");
    ChildJvm jvm = ChildJvm.quick("-XX:+UseSerialGC");
    process =
        new ProcessBuilder(jvm.commandWithoutClass("-jar", jar, "--properties", settings))
            .redirectErrorStream(true)
            .start();
    OutputLines output = new OutputLines(100);
    output.follow(process, line -> {}, () -> {});
    client =
        S3Client.builder()
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .endpointOverride(URI.create(Ports.url(port)))
            .region(Region.US_EAST_1)
            .forcePathStyle(true)
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .build();
    boolean started = output.await(".ServerConnector@", 1, 120);
    if (!started) {
      close();
    }
    assertTrue(started, () -> String.join("\n", output.all()));
  }

  int port() {
    return port;
  }

  /** A client for what tests do behind Balsa's back. */
  S3Client client() {
    return client;
  }

  /** Creates a bucket, and returns the URL of a prefix in it. */
  String newBucket(String name) {
    client.createBucket(bucket -> bucket.bucket(name));
    return url(name, port);
  }

  static String url(String bucket, int port) {
    return "s3://" + bucket + "/some prefix/?endpoint=" + Ports.url(port);
  }

  @Override
  public void close() {
    client.close();
    process.destroyForcibly().onExit().join();
    CLIENT_SETTINGS.keySet().forEach(System::clearProperty);
  }
}
