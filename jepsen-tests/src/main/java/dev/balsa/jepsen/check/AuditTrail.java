package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RecordedEvent;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that every applied write has a line in the audit log of the member that served it. The
 * line of an acknowledged write has its revision and all keys that it changed. If the client never
 * learned the outcome and a watch or a final state shows the value, a line without a revision is
 * enough. Keys must be ASCII without quotes. Not thread-safe.
 */
public final class AuditTrail {

  private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
  private static final Pattern KEY = Pattern.compile("\"key\":\"([^\"]*)\"");
  private static final long NO_REVISION = 0;

  private record Mention(String member, String key, long revision) {}

  private final Set<Mention> mentions = new HashSet<>();

  /** Adds a line of a member's audit log. */
  public void add(String member, String line) {
    Matcher found = REVISION.matcher(line);
    long revision = found.find() ? Long.parseLong(found.group(1)) : NO_REVISION;
    KEY.matcher(line)
        .results()
        .forEach(key -> mentions.add(new Mention(member, key.group(1), revision)));
  }

  /**
   * Describes the applied writes without a line.
   *
   * @param excused the operations whose line may have been lost with a process
   */
  public List<String> missing(RunHistory history, Predicate<Operation> excused) {
    Map<List<String>, Long> seen = revisionsByKeyAndValue(history);
    List<String> missing = new ArrayList<>();
    for (Operation operation : history.operations()) {
      if (!isLogged(operation, seen) && !excused.test(operation)) {
        missing.add("an applied write has no audit line: " + operation);
      }
    }
    return missing;
  }

  private boolean isLogged(Operation operation, Map<List<String>, Long> seen) {
    String member = operation.member();
    RecordedReply reply = operation.reply();
    if (reply != null) {
      return changedKeys(operation.request(), reply)
          .allMatch(key -> mentions.contains(new Mention(member, key, reply.revision())));
    }
    return operation
        .request()
        .puts()
        .allMatch(
            put -> {
              Long revision = seen.get(List.of(put.key(), put.value()));
              return revision == null
                  || mentions.contains(new Mention(member, put.key(), revision))
                  || mentions.contains(new Mention(member, put.key(), NO_REVISION));
            });
  }

  private static Stream<String> changedKeys(Request request, RecordedReply reply) {
    if (!reply.madeRevision()) {
      return Stream.empty();
    }
    return switch (request) {
      case Request.Put put -> Stream.of(put.key());
      case Request.Delete delete -> Stream.of(delete.key());
      case Request.Txn txn -> {
        var result = (RecordedReply.Txn) reply;
        List<Request> branch = result.succeeded() ? txn.success() : txn.failure();
        yield IntStream.range(0, branch.size())
            .boxed()
            .flatMap(i -> changedKeys(branch.get(i), result.replies().get(i)));
      }
      case Request.Range _,
          Request.Compact _,
          Request.Grant _,
          Request.Revoke _,
          Request.KeepAlive _,
          Request.TimeToLive _ ->
          throw new IllegalArgumentException("changes no key that it names: " + request);
    };
  }

  private static Map<List<String>, Long> revisionsByKeyAndValue(RunHistory history) {
    Map<List<String>, Long> seen = new HashMap<>();
    Stream.concat(
            history.messages().stream()
                .flatMap(message -> message.events().stream())
                .filter(event -> !event.delete())
                .map(RecordedEvent::kv),
            history.finals().stream().flatMap(state -> state.kvs().stream()))
        .forEach(kv -> seen.put(List.of(kv.key(), kv.value()), kv.modRevision()));
    return seen;
  }
}
