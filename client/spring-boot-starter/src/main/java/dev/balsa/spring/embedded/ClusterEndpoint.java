package dev.balsa.spring.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.embedded.ClusterAdmin;
import dev.balsa.embedded.EmbeddedMember;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.util.StringUtils;

/**
 * {@code /actuator/balsa}: the cluster's status, and an operator's commands. Many applications
 * expose all endpoints without authentication, so it is read-only unless configured otherwise, and
 * never responds with the store's data.
 */
@WebEndpoint(id = "balsa", defaultAccess = Access.READ_ONLY)
final class ClusterEndpoint {

  private static final System.Logger LOG = System.getLogger(ClusterEndpoint.class.getName());

  /** No path, and none of the names that scheduled backups in the same directory have. */
  private static final Pattern FILE_NAME = Pattern.compile("(?!balsa-)\\w[\\w.-]{0,99}");

  private final EmbeddedMember member;
  private final Supplier<BalsaClient> clients;
  private final String snapshotDirectory;

  /**
   * @param clients creates the client for one command
   */
  ClusterEndpoint(EmbeddedMember member, Supplier<BalsaClient> clients, String snapshotDirectory) {
    this.member = member;
    this.clients = clients;
    this.snapshotDirectory = snapshotDirectory;
  }

  @ReadOperation
  public WebEndpointResponse<Object> status() throws InterruptedException {
    return member
        .monitor()
        .queryStatus()
        .map(WebEndpointResponse<Object>::new)
        .orElseGet(() -> new WebEndpointResponse<>(MemberCheck.of(member).details(), 503));
  }

  /**
   * {@code POST voters/COUNT}, {@code shrink-to/NAME}, {@code backup/FILE}, or without a quorum
   * {@code last-copy/FILE}.
   */
  @WriteOperation
  public WebEndpointResponse<Object> run(@Selector String command, @Selector String argument) {
    try (BalsaClient client = clients.get()) {
      return switch (command) {
        case "voters" -> setVoters(new ClusterAdmin(client), argument);
        case "shrink-to" -> shrinkTo(new ClusterAdmin(client), argument);
        case "backup" -> backUp(new ClusterAdmin(client), argument, false);
        case "last-copy" -> backUp(new ClusterAdmin(client), argument, true);
        default ->
            error(
                404,
                "the commands are voters/COUNT, shrink-to/NAME, backup/FILE and last-copy/FILE");
      };
    } catch (NotAllowedException e) {
      return error(403, "balsa.user needs the role root: " + e.getMessage());
    } catch (InvalidRequestException e) {
      return error(400, e.getMessage());
    } catch (OutcomeUnknownException e) {
      return error(503, "the command may still take effect: " + e.getMessage());
    } catch (BalsaException e) {
      return error(503, e.getMessage());
    } catch (FileAlreadyExistsException e) {
      return error(409, e.getFile() + " exists already");
    } catch (IOException e) {
      return error(500, "cannot write the backup: " + e);
    }
  }

  private static WebEndpointResponse<Object> setVoters(ClusterAdmin admin, String count) {
    if (!count.matches("[0-9]{1,9}")) {
      return error(400, "voters needs a number, as in voters/3");
    }
    Object status = admin.setVoters(Integer.parseInt(count));
    LOG.log(System.Logger.Level.INFO, "an operator has set the number of voters to " + count);
    return new WebEndpointResponse<>(status);
  }

  private static WebEndpointResponse<Object> shrinkTo(ClusterAdmin admin, String name) {
    Object status = admin.shrinkTo(name);
    LOG.log(System.Logger.Level.INFO, "an operator has shrunk the cluster to " + name);
    return new WebEndpointResponse<>(status);
  }

  private WebEndpointResponse<Object> backUp(ClusterAdmin admin, String name, boolean lastCopy)
      throws IOException {
    if (!StringUtils.hasText(snapshotDirectory)) {
      return error(400, "set balsa.embedded.snapshot-directory to take backups");
    } else if (!FILE_NAME.matcher(name).matches()) {
      return error(
          400,
          "a backup needs a file name such as monday.db: up to 100 letters, digits, dots, dashes and"
              + " underscores, not starting with balsa-");
    }
    Path directory = Path.of(snapshotDirectory).toAbsolutePath();
    if (!Files.isDirectory(directory)) { // creating it would hide a volume that is not mounted
      return error(500, "balsa.embedded.snapshot-directory is not a directory: " + directory);
    }
    Path file = directory.resolve(name);
    long bytes = lastCopy ? admin.saveLastCopy(file) : admin.saveSnapshot(file);
    LOG.log(System.Logger.Level.INFO, "an operator has saved a backup as " + file);
    return new WebEndpointResponse<>(Map.of("file", file.toString(), "bytes", bytes));
  }

  private static WebEndpointResponse<Object> error(int status, String message) {
    return new WebEndpointResponse<>(Map.of("error", message), status);
  }
}
