package dev.balsa.server.storage.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * A configured S3 client whose failures are {@link IOException}s. The SDK finds the credentials,
 * and retries timeouts, server errors and throttling with exponential backoff. Thread-safe.
 */
final class S3Connection implements AutoCloseable {

  private static final int MAX_ATTEMPTS = 5;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** Sockets have no timeout for writing, so a stalled upload needs this one. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(5);

  private final S3Location location;
  private final Optional<URI> endpoint;

  /** The requests that may still be running. Guarded by this, like the fields below. */
  private final Set<ExecutableHttpRequest> requests =
      Collections.newSetFromMap(new WeakHashMap<>());

  /** Created at the first call, because finding the region may need the network. */
  private S3Client client;

  private boolean closed;

  /**
   * @throws IllegalArgumentException if the endpoint in the environment is invalid
   */
  S3Connection(S3Location location) {
    this.location = location;
    this.endpoint =
        location
            .endpoint()
            .or(
                () ->
                    setting("aws.endpointUrlS3", "AWS_ENDPOINT_URL_S3")
                        .map(S3Location::parseEndpoint))
            .or(
                () ->
                    setting("aws.endpointUrl", "AWS_ENDPOINT_URL").map(S3Location::parseEndpoint));
  }

  private static Optional<String> setting(String property, String... variables) {
    return Stream.concat(
            Stream.of(System.getProperty(property)), Stream.of(variables).map(System::getenv))
        .filter(value -> value != null && !value.isBlank())
        .map(String::strip)
        .findFirst();
  }

  /**
   * Makes a call.
   *
   * @param action what is done, for the message: "read", "list"
   * @param name the file; empty for the whole location
   * @throws NoSuchFileException if the file does not exist, or was replaced while it was read
   */
  <T> T call(String action, String name, Function<S3Client, T> call) throws IOException {
    String target = name.isEmpty() ? location.toString() : location + "/" + name;
    try {
      return call.apply(client());
    } catch (AwsServiceException e) {
      String code = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
      if (!name.isEmpty()
          && ("NoSuchKey".equals(code) || e.statusCode() == HttpURLConnection.HTTP_PRECON_FAILED)) {
        throw (IOException) new NoSuchFileException(target).initCause(e);
      }
      throw new IOException("cannot %s %s: %s".formatted(action, target, reason(e, code)), e);
    } catch (SdkException | UncheckedIOException e) {
      throw new IOException("cannot %s %s: %s".formatted(action, target, reason(e)), e);
    }
  }

  private String reason(AwsServiceException e, String code) {
    if ("NoSuchBucket".equals(code)) {
      return "the bucket " + location.bucket() + " does not exist; create it";
    }
    String hint =
        switch (e.statusCode()) {
          case HttpURLConnection.HTTP_FORBIDDEN -> "; check the credentials and their permissions";
          case HttpURLConnection.HTTP_MOVED_PERM -> "; set AWS_REGION to the bucket's region";
          default -> "";
        };
    return (code == null ? "" : code + ", ") + "HTTP status " + e.statusCode() + hint;
  }

  private String reason(RuntimeException e) {
    String message = String.valueOf(e.getMessage());
    if (message.startsWith("Unable to load credentials")) {
      return "found no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a"
          + " profile or a role";
    } else if (message.startsWith("Unable to load region")) {
      return "found no region; set AWS_REGION, or AWS_ENDPOINT_URL for a store other than AWS";
    }
    return message + endpoint.map(url -> " at " + url).orElse("");
  }

  private synchronized S3Client client() {
    requireOpen();
    if (client == null) {
      S3ClientBuilder builder =
          S3Client.builder()
              .httpClient(new AbortingHttpClient())
              // Many compatible stores lack virtual hosts, and the SDK's checksums in trailers.
              // Uploads carry Content-MD5 instead, and the files have checksums of their own.
              .forcePathStyle(location.pathStyle().orElse(endpoint.isPresent()))
              .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .overrideConfiguration(
                  calls ->
                      calls
                          .apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                          .retryStrategy(
                              AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                  .maxAttempts(MAX_ATTEMPTS)
                                  .build()));
      endpoint.ifPresent(builder::endpointOverride);
      location
          .region()
          .or(() -> setting("aws.region", "AWS_REGION", "AWS_DEFAULT_REGION"))
          .map(Region::of)
          .or(() -> endpoint.map(unused -> regionOfOtherStore()))
          .ifPresent(builder::region);
      client = builder.build();
    }
    return client;
  }

  /** Most stores other than AWS have no regions, and accept this one in signatures. */
  private static Region regionOfOtherStore() {
    try {
      return new AwsProfileRegionProvider().getRegion();
    } catch (SdkException notInProfile) {
      return Region.US_EAST_1;
    }
  }

  private synchronized void requireOpen() {
    if (closed) {
      throw AbortedException.create("the connection was closed");
    }
  }

  private synchronized ExecutableHttpRequest register(ExecutableHttpRequest request) {
    requireOpen();
    requests.add(request);
    return request;
  }

  /** Aborts running requests, so that a store that does not answer cannot delay a shutdown. */
  @Override
  public void close() {
    List<ExecutableHttpRequest> running;
    S3Client last;
    synchronized (this) {
      closed = true;
      running = List.copyOf(requests);
      requests.clear();
      last = client;
      client = null;
    }
    running.forEach(ExecutableHttpRequest::abort);
    if (last != null) {
      last.close();
    }
  }

  /** The JDK's HTTP client, with its requests registered for {@link #close}. */
  private final class AbortingHttpClient implements SdkHttpClient {

    private final SdkHttpClient http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(READ_TIMEOUT)
            .build();

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
      return register(http.prepareRequest(request));
    }

    @Override
    public void close() {
      http.close();
    }
  }
}
