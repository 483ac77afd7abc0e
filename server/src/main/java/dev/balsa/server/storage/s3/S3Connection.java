package dev.balsa.server.storage.s3;

import dev.balsa.server.storage.archive.UnreadableFileException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * A configured S3 client whose failures are {@link IOException}s. The SDK retries timeouts, server
 * errors and throttling with exponential backoff. Thread-safe.
 */
final class S3Connection implements AutoCloseable {

  private static final int MAX_ATTEMPTS = 5;

  private final S3Location location;
  private final AwsSettings settings;
  private final AwsHttpClient http;

  /**
   * Created at the first call, because finding the region may need the network. Guarded by this,
   * like the fields below.
   */
  private S3Client client;

  private ReloadingCredentials credentials;
  private boolean closed;

  /**
   * @param timeout how long a request may send and receive nothing
   * @throws IllegalArgumentException if the endpoint in the environment is invalid
   */
  S3Connection(S3Location location, AwsSettings settings, Duration timeout) {
    if (location.endpoint().isEmpty()) {
      var unused = settings.endpointInVariables("S3");
    }
    this.location = location;
    this.settings = settings;
    this.http = new AwsHttpClient(settings, timeout);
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
      S3Error error = S3Error.of(e).orElseThrow();
      if (!name.isEmpty() && error.isMissing()) {
        throw (IOException) new NoSuchFileException(target).initCause(e);
      }
      throw new IOException(
          "cannot %s %s: %s".formatted(action, target, error.describe(location.bucket())), e);
    } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
      throw new IOException("cannot %s %s: %s".formatted(action, target, reason(e)), e);
    }
  }

  /**
   * Makes a call that reads a file.
   *
   * @throws UnreadableFileException if the store refuses this file
   */
  <T> T read(String name, Function<S3Client, T> call) throws IOException {
    try {
      return call("read", name, call);
    } catch (IOException e) {
      throw is(e.getCause(), S3Error::concernsOneObject)
          ? new UnreadableFileException(e.getMessage(), e.getCause())
          : e;
    }
  }

  /** Makes a call that removes something, which another member or attempt may have done. */
  void remove(String action, String name, Function<S3Client, ?> call) throws IOException {
    try {
      call(action, name, call);
    } catch (IOException e) {
      if (!is(e.getCause(), S3Error::isAlreadyRemoved)) {
        throw e;
      }
    }
  }

  private static boolean is(Throwable failure, Predicate<S3Error> kind) {
    return S3Error.of(failure).filter(kind).isPresent();
  }

  private static String reason(RuntimeException e) {
    String message = String.valueOf(e.getMessage());
    return message.startsWith("Unable to load region")
        ? "found no region; set AWS_REGION, or AWS_ENDPOINT_URL for a store other than AWS"
        : message.replace("Unable to execute HTTP request: ", "");
  }

  private synchronized S3Client client() {
    if (closed) {
      throw AbortedException.create("the connection was closed");
    }
    if (client == null) {
      settings.forgetProfiles(); // the last attempt may have failed because of them
      Optional<URI> endpoint = location.endpoint().or(() -> settings.endpoint("S3"));
      Region region = region(endpoint.isPresent());
      S3ClientBuilder builder =
          S3Client.builder()
              .httpClient(http)
              .region(region)
              // Many compatible stores lack virtual hosts, and the SDK's checksums in trailers.
              // Uploads carry Content-MD5 instead, and the files have checksums of their own.
              .forcePathStyle(
                  location.pathStyle().or(settings::pathStyle).orElse(endpoint.isPresent()))
              .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
              .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
              .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
              .overrideConfiguration(calls -> configure(calls, settings));
      endpoint.ifPresent(builder::endpointOverride);
      credentials = new ReloadingCredentials(settings, http, region);
      client = builder.credentialsProvider(credentials).build();
    }
    return client;
  }

  /** Sets what the clients for S3 and STS have in common. */
  static void configure(ClientOverrideConfiguration.Builder calls, AwsSettings settings) {
    calls
        .defaultProfileFile(settings.profiles())
        .defaultProfileName(settings.profileName())
        .retryStrategy(
            AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .retryOnException(failure -> is(failure, S3Error::isTransient))
                .maxAttempts(settings.maxAttempts().orElse(MAX_ATTEMPTS))
                .build());
  }

  /** Most stores other than AWS have no regions, and accept the first one in signatures. */
  private Region region(boolean otherStore) {
    return location
        .region()
        .or(settings::region)
        .map(Region::of)
        .orElseGet(
            () -> otherStore ? Region.US_EAST_1 : new DefaultAwsRegionProviderChain().getRegion());
  }

  /** Aborts running requests, so that a store that does not answer cannot delay a shutdown. */
  @Override
  public void close() {
    http.close();
    synchronized (this) {
      closed = true;
      if (client != null) {
        client.close();
        credentials.close();
        client = null;
      }
    }
  }
}
