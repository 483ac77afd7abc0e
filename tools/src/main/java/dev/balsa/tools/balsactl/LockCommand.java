package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.client.HeldLock;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.UnavailableException;
import dev.balsa.server.platform.env.UserEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lock",
    description =
        "Acquires a lock, prints its key and holds it until stopped. With a command, holds"
            + " the lock while the command runs and sets ETCD_LOCK_KEY and ETCD_LOCK_REV for it."
            + " Put -- before a command that has flags.")
final class LockCommand extends CtlCommand {

  @Parameters(
      paramLabel = "NAME [COMMAND...]",
      hideParamSyntax = true,
      description = "The lock's name, and a command to run while holding it.")
  private List<String> arguments;

  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      description =
          "Time after which the lock is released if its owner crashes (default: "
              + "${DEFAULT-VALUE}).")
  private long ttlSeconds = 10;

  @Override
  public Integer call() {
    List<String> words = orEmpty(arguments);
    if (words.isEmpty()) {
      throw new UserError(
          UserError.BAD_ARGS, "lock takes a lock name argument and an optional command to execute");
    }
    List<String> command = words.subList(1, words.size());
    Duration ttl = ttlSeconds > 0 ? Duration.ofSeconds(ttlSeconds) : SESSION_TTL;
    HeldLock lock = awaitUnlessInterrupted(client().locks().acquire(words.get(0), ttl));
    // A signal does not cut the command short: the next owner must not start while it runs.
    try {
      return command.isEmpty() ? hold(lock) : run(lock, command);
    } finally {
      release(lock);
    }
  }

  /** Revokes the lease, too: the process takes no further lock. */
  private static void release(HeldLock lock) {
    try {
      lock.lease().close();
    } catch (LeaseLostException reported) {
      // The command has checked for a loss, and failed in etcdctl's words.
    }
  }

  private int hold(HeldLock lock) {
    ByteString key = lock.key().toByteString();
    printHolder(read(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build()));
    if (holdUntilLost(lock.lost())) {
      throw new UserError(UserError.FAILED, "session expired");
    }
    return 0;
  }

  /** The cluster may know of a loss before the client does. */
  private boolean isStillHeld(HeldLock lock) {
    if (!lock.isHeld()) {
      return false;
    }
    try {
      return client().kv().get(lock.key()).await().isPresent();
    } catch (UnavailableException | RetryLaterException outage) {
      return true; // the lease has outlasted the command
    }
  }

  private int run(HeldLock lock, List<String> command) {
    ProcessBuilder builder = UserEnvironment.restore(new ProcessBuilder(command).inheritIO());
    builder.environment().put("ETCD_LOCK_KEY", lock.key().toString());
    builder.environment().put("ETCD_LOCK_REV", Long.toString(lock.fence()));
    try {
      int exitCode = builder.start().waitFor();
      if (exitCode != 0) {
        throw new UserError(exitCode, "exit status " + exitCode);
      }
      if (!isStillHeld(lock)) {
        throw new UserError(
            UserError.FAILED,
            "session expired: the lock was lost before the command ended, so another owner may"
                + " have run at the same time");
      }
      return 0;
    } catch (IOException e) {
      throw new UserError(UserError.FAILED, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return UserError.FAILED;
    }
  }
}
