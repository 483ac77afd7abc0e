package dev.balsa.server.state.history;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.command.RequestHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records which user wrote each revision, if authentication is on: a mark is added whenever the
 * user changes. The apply thread adds marks, any thread may query.
 *
 * <pre>
 *   meta   balsaTimesBy | first revision (8 B)    marks, see {@link TimeMarkStore}; 0 means no user
 *          balsaTimesUsers                        the names, each followed by a zero byte; the first is 1
 * </pre>
 */
final class RevisionAuthors {

  private static final byte[] USERS = "balsaTimesUsers".getBytes(StandardCharsets.US_ASCII);
  private static final int HEADER =
      (InternalRaftRequest.HEADER_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private final Store store;
  private final TimeMarkStore records;
  private final int maxMarks;
  private volatile TimeMarks marks = TimeMarks.NONE;
  private volatile List<String> users = List.of();

  RevisionAuthors(Store store, int maxMarks) {
    this.store = store;
    this.maxMarks = maxMarks;
    this.records = new TimeMarkStore(store, "balsaTimesBy");
  }

  void reload() {
    byte[] names = store.getAux(Space.META, USERS);
    users = names == null ? List.of() : names(new String(names, StandardCharsets.UTF_8));
    marks = records.load();
  }

  private static List<String> names(String all) {
    return List.of(all.substring(0, all.length() - 1).split("\0", -1));
  }

  /** Records the user who wrote a revision; an empty name means no user. */
  void wrote(long revision, String user) {
    TimeMarks known = marks;
    int number = user.isEmpty() ? 0 : number(user);
    long before = known.size() == 0 ? 0 : known.number(known.size() - 1);
    if (number == before) {
      return;
    }
    TimeMarks next = known.with(revision, number);
    if (records.keepLast(next)) {
      next = records.withoutBefore(store.scheduledCompactRevision(), next);
      if (next.size() > maxMarks) {
        next = records.withoutBefore(next.revision(next.size() / 2), next);
      }
    }
    marks = next;
  }

  private int number(String user) {
    int found = users.indexOf(user);
    if (found < 0) {
      List<String> more = new ArrayList<>(users);
      more.add(user);
      users = List.copyOf(more);
      found = more.size() - 1;
      store.putAux(
          Space.META, USERS, (String.join("\0", more) + "\0").getBytes(StandardCharsets.UTF_8));
    }
    return found + 1;
  }

  /** The user who wrote a revision; empty if that is not known, or authentication was off. */
  Optional<String> of(long revision) {
    TimeMarks known = marks;
    int at = known.upTo(revision);
    int number = at < 0 ? 0 : (int) known.number(at);
    return number == 0 ? Optional.empty() : Optional.of(users.get(number - 1));
  }

  /**
   * The user in the data of a log entry; empty if there is none, or if the server itself proposed
   * the command, as when a lease expires.
   */
  static String userOf(byte[] data) {
    CodedInputStream in = CodedInputStream.newInstance(data);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == HEADER) {
          RequestHeader header = RequestHeader.parseFrom(in.readByteArray());
          boolean byServer = header.getAuthRevision() == Caller.SERVER.revision();
          return byServer ? "" : header.getUsername();
        }
        if (!in.skipField(tag)) {
          return "";
        }
      }
    } catch (IOException e) {
      return ""; // not a request: the apply thread reports the error
    }
    return "";
  }
}
