package dev.balsa.tools.balsactl;

import com.google.gson.JsonObject;
import dev.balsa.api.GrpcError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import dev.balsa.server.state.history.Moment;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.function.Supplier;

/** Resolves points in time that users name to revisions, and revisions to times. */
final class MomentResolver {

  private static final String TIME = "yyyy-MM-dd HH:mm:ss";

  private static final String BACKUP_HINT =
      ("%nto go further back, use a backup: balsautl snapshot restore --bump-revision 0, then"
              + " balsactl undo --from-server")
          .formatted();

  /** The revision of a new store, before the first change. */
  private static final long FIRST_REVISION = 1;

  private final CtlCommand command;
  private final Supplier<BalsaClient> client;

  /** For the servers of the command. */
  MomentResolver(CtlCommand command) {
    this(command, command::client);
  }

  /**
   * For other servers.
   *
   * @param client called only when a request is needed
   */
  MomentResolver(CtlCommand command, Supplier<BalsaClient> client) {
    this.command = command;
    this.client = client;
  }

  private BalsaClient client() {
    return client.get();
  }

  /**
   * The revision that was current at a point in time.
   *
   * @param range what will be read: a user without permission for all keys may still ask for this
   *     range
   */
  long revision(String flag, String text, Ranges range) {
    Moment moment;
    try {
      moment = Moment.parse(text, command.terminal().now());
    } catch (IllegalArgumentException e) {
      throw new UserError(UserError.BAD_ARGS, flag + " " + e.getMessage());
    }
    return switch (moment) {
      case Moment.Now _ -> newest(range);
      case Moment.Time(var instant) -> {
        // The server's refusal of this request says itself how far the history goes back.
        long then = reading(() -> client().history().revisionAt(instant).await(), () -> "");
        if (then <= FIRST_REVISION) {
          command
              .terminal()
              .printError(
                  "the store was empty at that time: its first change is " + described(then + 1));
        }
        yield then;
      }
      case Moment.Revision(long number) -> {
        long newest = newest(range);
        if (number > newest) {
          throw new UserError(
              UserError.BAD_ARGS,
              "%s %d: a plain number means a revision, and the current revision is %d"
                  .formatted(flag, number, newest));
        }
        yield number;
      }
    };
  }

  long newest(Ranges range) {
    return client().kv().get(Get.range(keys(range)).countOnly()).await().header().revision();
  }

  static KeyRange keys(Ranges range) {
    return KeyRange.between(Bytes.from(range.key()), Bytes.from(range.end()));
  }

  /**
   * Runs a read; if its revision is no longer available, the error says how far the history goes
   * back.
   */
  <T> T reading(Supplier<T> read) {
    return reading(read, this::oldestRevisionHint);
  }

  private <T> T reading(Supplier<T> read, Supplier<String> extent) {
    try {
      return read.get();
    } catch (CompactedException e) {
      throw new UserError(UserError.FAILED, e.getMessage() + extent.get() + BACKUP_HINT);
    } catch (InvalidRequestException e) {
      throw GrpcError.UNKNOWN_SERVICE.is(e)
          ? new UserError(
              UserError.FAILED,
              "this server does not record the times of changes (etcd never does):"
                  + " specify a revision")
          : e;
    }
  }

  /** The oldest available revision. A compacted watch reports it, a compacted read does not. */
  private String oldestRevisionHint() {
    try (WatchIterator watch = client().watches().iterate(Watch.key("\0").fromRevision(1))) {
      watch.poll(command.ctl().flags().dialTimeout());
      return "";
    } catch (CompactedException e) {
      return e.compactRevision() == 0
          ? ""
          : ": the history reaches back to " + described(e.compactRevision());
    } catch (RuntimeException e) {
      return ""; // without permission, the message lacks this detail
    }
  }

  /** Says that older changes are missing if the history was compacted. */
  void hintAtCompaction(JsonObject changes) {
    long compacted = changes.get("compact_revision").getAsLong();
    if (compacted > 0) {
      command
          .terminal()
          .printError(
              "older changes were compacted: the history reaches back to "
                  + described(compacted)
                  + BACKUP_HINT);
    }
  }

  String described(long revision) {
    return "revision " + revision + time(revision).map(at -> " (" + shown(at) + ")").orElse("");
  }

  private Optional<Instant> time(long revision) {
    try {
      return client().history().timeOf(revision).await();
    } catch (InvalidRequestException e) {
      return Optional.empty(); // etcd has no such call
    }
  }

  /** A time in the user's time zone. */
  String shown(Instant time) {
    return DateTimeFormatter.ofPattern(TIME)
        .format(time.atZone(command.terminal().now().getZone()));
  }
}
