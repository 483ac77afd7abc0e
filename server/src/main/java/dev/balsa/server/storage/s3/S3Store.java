package dev.balsa.server.storage.s3;

import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.archive.BackupStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/**
 * Keeps backups as the objects directly below a prefix. An object appears only when its upload is
 * complete, so there are no temporary names.
 */
public final class S3Store implements BackupStore {

  private static final Log LOG = Log.of(S3Store.class);

  /** How long a request may send and receive nothing. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final S3Location location;
  private final S3Connection connection;

  /**
   * Does not use the network yet.
   *
   * @throws IllegalArgumentException if the endpoint in the environment is invalid
   */
  public S3Store(S3Location location) {
    this(location, System.getenv(), TIMEOUT);
  }

  S3Store(S3Location location, Map<String, String> variables, Duration timeout) {
    this.location = location;
    this.connection = new S3Connection(location, new AwsSettings(variables), timeout);
  }

  @Override
  public List<String> list() throws IOException {
    return List.copyOf(objects("", null).keySet());
  }

  @Override
  public List<String> list(String prefix, String after) throws IOException {
    return List.copyOf(objects(prefix, location.prefix() + after).tailMap(after, false).keySet());
  }

  @Override
  public Map<String, Long> sizes(Set<String> names) throws IOException {
    Map<String, Long> sizes = objects("", null);
    sizes.keySet().retainAll(names);
    return sizes;
  }

  /**
   * The sizes of objects by their names. As in a directory, folders are among them.
   *
   * @param afterKey null for all
   */
  private NavigableMap<String, Long> objects(String prefix, String afterKey) throws IOException {
    ListObjectsV2Request.Builder request =
        ListObjectsV2Request.builder()
            .bucket(location.bucket())
            .prefix(location.prefix())
            .delimiter("/");
    // The directory buckets of S3 Express take neither a start nor a part of a name.
    if (!location.bucket().endsWith("--x-s3")) {
      request.prefix(location.prefix() + prefix).startAfter(afterKey);
    }
    return connection.call(
        "list",
        "",
        s3 -> {
          NavigableMap<String, Long> sizes = new TreeMap<>();
          // The SDK's paginator would send the start along with each token, which S3Proxy refuses.
          ListObjectsV2Request.Builder next = request.build().toBuilder();
          String token;
          do {
            var page = s3.listObjectsV2(next.build());
            page.contents().forEach(object -> sizes.put(nameOf(object.key()), object.size()));
            page.commonPrefixes().forEach(folder -> sizes.put(nameOf(folder.prefix()), 0L));
            token = page.nextContinuationToken();
            next.startAfter(null).continuationToken(token);
          } while (token != null && !token.isEmpty());
          sizes.keySet().removeIf(name -> !name.startsWith(prefix));
          return sizes;
        });
  }

  private String nameOf(String key) {
    return key.substring(location.prefix().length());
  }

  @Override
  public InputStream open(String name) throws IOException {
    return new S3Download(connection, location, name);
  }

  /** Lists first, because a policy that allows only a folder refuses the key of its name. */
  @Override
  public Optional<Instant> timeAsFile() throws IOException {
    if (location.prefix().isEmpty() || !list().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(head(ITSELF).lastModified());
    } catch (IOException e) {
      if (S3Error.of(e.getCause()).filter(S3Error::isMissing).isEmpty()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  @Override
  public long sizeBytes(String name) throws IOException {
    return head(name).contentLength();
  }

  private HeadObjectResponse head(String name) throws IOException {
    return connection.call(
        "read",
        name,
        s3 -> s3.headObject(head -> head.bucket(location.bucket()).key(location.key(name))));
  }

  @Override
  public Upload create(String name, String temporaryName) {
    return new S3Upload(connection, location, name);
  }

  /** The parts of an interrupted upload are invisible, but cost money until it is aborted. */
  @Override
  public void deleteUnfinished(Predicate<String> names) {
    ListMultipartUploadsRequest request =
        ListMultipartUploadsRequest.builder()
            .bucket(location.bucket())
            .prefix(location.prefix())
            .build();
    try {
      for (MultipartUpload upload :
          connection.call(
              "list the uploads in",
              "",
              s3 -> s3.listMultipartUploadsPaginator(request).uploads().stream().toList())) {
        if (upload.key().startsWith(location.prefix()) && names.test(nameOf(upload.key()))) {
          S3Upload.abort(connection, location, nameOf(upload.key()), upload.uploadId());
        }
      }
    } catch (IOException e) {
      // This needs a permission of its own, whose absence must not prevent backups.
      LOG.warn("failed to remove interrupted uploads", "error", e.getMessage());
    }
  }

  @Override
  public void delete(String name) throws IOException {
    connection.remove(
        "delete",
        name,
        s3 -> s3.deleteObject(one -> one.bucket(location.bucket()).key(location.prefix() + name)));
  }

  @Override
  public Path path(String name) {
    return Path.of(location.bucket(), location.prefix(), name);
  }

  @Override
  public boolean isLocal() {
    return false;
  }

  @Override
  public void close() {
    connection.close();
  }

  @Override
  public String toString() {
    return location.toString();
  }
}
