package dev.balsa.server.api.console;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.ZoneLabel;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.top.TopJson;
import dev.balsa.server.api.top.UsageFilter;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MemberStatus;
import dev.balsa.server.platform.env.LimitedExecutor;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.server.state.history.Moment;
import dev.balsa.server.state.history.RevisionByTime;
import dev.balsa.server.state.history.RevisionTimes;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The calls that the console needs in addition to the gateway, with the gateway's conventions:
 * JSON, bytes as base64, 64-bit numbers as strings, a token in {@code Authorization}, errors with
 * code and message. The package's description lists them.
 */
final class ConsoleApi {

  private static final int MAX_ENTRIES = 1_000;
  private static final int MAX_CHANGES = 1_000;

  /** Default length of the preview of a value. */
  private static final int PREVIEW_BYTES = 256;

  private static final int INVALID_ARGUMENT = 3;
  private static final int RESOURCE_EXHAUSTED = 8;
  private static final int INTERNAL = 13;
  private static final int UNIMPLEMENTED = 12;
  private static final int UNAVAILABLE = 14;

  private final MemberApi memberApi;
  private final LimitedExecutor background;
  private final ConsoleSettings settings;
  private final MetricsHistory metricsHistory;
  private final UsageMeter usage;
  private final ConsoleAudit audit;

  ConsoleApi(
      MemberApi memberApi,
      ConsoleSettings settings,
      MetricsHistory metricsHistory,
      UsageMeter usage,
      ConsoleAudit audit) {
    this.audit = audit;
    this.usage = usage;
    this.memberApi = memberApi;
    this.background = new LimitedExecutor(memberApi.background());
    this.settings = settings;
    this.metricsHistory = metricsHistory;
  }

  /**
   * Answers one call.
   *
   * @param name the last element of the path
   */
  void serve(String name, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    if (!request.method().equals("POST")) {
      reply.accept(ConsoleResponse.error(501, UNIMPLEMENTED, "Method Not Allowed"));
      return;
    }
    try {
      Arguments arguments = Arguments.of(request.body());
      switch (name) {
        case "about" -> reply.accept(ConsoleResponse.json(about(request.credentials())));
        case "logout" -> reply.accept(ConsoleResponse.json(logOut(request.credentials())));
        case "tree" -> tree(arguments, request, reply);
        case "changes" -> changes(arguments, request, reply);
        case "moment" -> moment(arguments, request, reply);
        case "member" -> member(arguments, request, reply);
        case "top" -> top(arguments, request, reply);
        case "figures" -> run(request, AuthSnapshot::mustBeKnown, metricsHistory::toJson, reply);
        default -> reply.accept(ConsoleResponse.error(404, 5, "Not Found"));
      }
    } catch (IllegalArgumentException e) {
      audit.refused(loggedName(name), request, request.credentials(), Status.Code.INVALID_ARGUMENT);
      reply.accept(ConsoleResponse.error(400, INVALID_ARGUMENT, e.getMessage()));
    }
  }

  /** The name of a call in the audit log; empty if it is never logged. */
  private static String loggedName(String name) {
    return switch (name) {
      case "tree" -> ConsoleAudit.TREE;
      case "changes" -> ConsoleAudit.CHANGES;
      case "moment" -> ConsoleAudit.REVISION_AT;
      case "member" -> ConsoleAudit.MEMBER;
      case "top" -> ConsoleAudit.TOP;
      default -> "";
    };
  }

  private JsonObject about(Credentials credentials) {
    JsonObject json = new JsonObject();
    json.addProperty("member_id", Long.toUnsignedString(memberApi.cluster().memberId()));
    json.addProperty("cluster_id", Long.toUnsignedString(memberApi.cluster().clusterId()));
    json.addProperty("version", settings.balsaVersion());
    json.addProperty("read_only", settings.readOnly());
    json.addProperty("auth_enabled", memberApi.authority().isEnabled());
    json.addProperty("observer", memberApi.cluster().status().observer());
    json.addProperty("zone", memberApi.cluster().zone());
    json.add("caller", CallerJson.of(memberApi.authority(), credentials));
    if (memberApi.authority().check(credentials, AuthSnapshot::mayAdminister) == null) {
      json.add("shared_flags", new Gson().toJsonTree(settings.sharedFlags()));
    }
    return json;
  }

  private JsonObject logOut(Credentials credentials) {
    Authority authority = memberApi.authority();
    boolean valid = authority.check(credentials, AuthSnapshot::mustBeKnown) == null;
    String token = credentials.token();
    JsonObject json = new JsonObject();
    json.addProperty("ended", valid && token != null && authority.tokens().endHere(token));
    return json;
  }

  /** The status of a member; of this one if no ID is given. */
  private void member(
      Arguments arguments, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    long id = arguments.id("id");
    audit.log(
        ConsoleAudit.MEMBER,
        null,
        request,
        request.credentials(),
        reply,
        logged -> member(id, request, logged));
  }

  private void member(long id, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    EtcdError refused = refusal(request, AuthSnapshot::mustBeKnown);
    if (refused != null) {
      reply.accept(refusal(refused));
    } else if (id == 0 || id == memberApi.cluster().memberId()) {
      reply.accept(
          ConsoleResponse.json(
              status(
                  MemberStatus.of(
                      memberApi.cluster(), memberApi.maintenance(), settings.apiVersion()))));
    } else {
      memberApi
          .membership()
          .queriesTo(id)
          .status(
              status ->
                  reply.accept(
                      status == null
                          ? ConsoleResponse.error(503, UNAVAILABLE, "unreachable from this member")
                          : ConsoleResponse.json(status(status))));
    }
  }

  private static JsonObject status(StatusResponse status) {
    JsonObject json = new JsonObject();
    json.addProperty("version", status.getVersion());
    json.addProperty("db_size", Long.toString(status.getDbSize()));
    json.addProperty("db_size_in_use", Long.toString(status.getDbSizeInUse()));
    json.addProperty("leader", Long.toUnsignedString(status.getLeader()));
    json.addProperty("raft_term", Long.toString(status.getRaftTerm()));
    json.addProperty("raft_index", Long.toString(status.getRaftIndex()));
    json.addProperty("raft_applied_index", Long.toString(status.getRaftAppliedIndex()));
    json.addProperty("is_learner", status.getIsLearner());
    json.addProperty("zone", ZoneLabel.of(status));
    return json;
  }

  /**
   * The current load of the member. The response contains keys, so the caller needs permission to
   * read all keys.
   */
  private void top(Arguments arguments, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    TopJson top =
        TopJson.of(arguments.text("sort", "requests"), arguments.number("limit", 10, MAX_ENTRIES));
    UsageFilter filter =
        UsageFilter.of(
            arguments.text("client", ""),
            arguments.bytes("key", ""),
            arguments.bytes("range_end", ""));
    KeyRange all = KeyRange.prefix(new byte[0]);
    audit.log(
        ConsoleAudit.TOP,
        all,
        request,
        request.credentials(),
        reply,
        logged -> top(top, filter, mayRead(all), request, logged));
  }

  private void top(
      TopJson top,
      UsageFilter filter,
      Authority.AccessRule mayReadAll,
      ConsoleRequest request,
      Consumer<ConsoleResponse> reply) {
    EtcdError refused = refusal(request, mayReadAll);
    if (refused != null) {
      reply.accept(refusal(refused));
      return;
    }
    memberApi
        .watches()
        .watchReport(
            streams ->
                run(
                    request,
                    mayReadAll,
                    () -> {
                      JsonObject json =
                          top.of(
                              usage.report(filter),
                              filter.select(streams),
                              memberApi.leases().expiringLeases());
                      json.addProperty(
                          "member_id", Long.toUnsignedString(memberApi.cluster().memberId()));
                      return json;
                    },
                    reply));
  }

  private void tree(Arguments arguments, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    byte[] prefix = arguments.bytes("prefix", "");
    byte[] separator = arguments.bytes("separator", "Lw==");
    byte[] from = arguments.bytes("from", "");
    int limit = arguments.number("limit", 200, MAX_ENTRIES);
    byte[] contains = arguments.bytes("contains", "");
    long revision = arguments.revision("revision");
    byte[] key = arguments.bytes("key", "");
    KeyRange range =
        key.length == 0
            ? KeyRange.prefix(prefix)
            : KeyRange.of(key, arguments.bytes("range_end", ""));
    Supplier<JsonElement> answer =
        () -> {
          View view = memberApi.reads().view();
          KeyTree tree = new KeyTree(view, prefix, separator, revision);
          KeyTree.Level level =
              key.length == 0 && contains.length == 0
                  ? tree.read(from, limit)
                  : tree.search(contains, range, from, limit);
          JsonArray entries = new JsonArray();
          level.entries().forEach(entry -> entries.add(entry(entry)));
          JsonObject json = revisions(view);
          json.addProperty("keys", Long.toString(level.keys()));
          json.add("entries", entries);
          if (level.next() != null) {
            json.addProperty("next", text(level.next()));
          }
          return json;
        };
    audit.log(
        ConsoleAudit.TREE,
        range,
        request,
        request.credentials(),
        reply,
        logged -> run(request, mayRead(range), answer, logged));
  }

  private static JsonObject entry(KeyTree.Entry entry) {
    return switch (entry) {
      case KeyTree.Branch branch -> {
        JsonObject json = new JsonObject();
        json.addProperty("prefix", text(branch.prefix()));
        json.addProperty("keys", Long.toString(branch.keys()));
        yield json;
      }
      case KeyTree.Leaf leaf -> key(leaf.key());
    };
  }

  private static JsonObject key(KeyValue kv) {
    JsonObject json = new JsonObject();
    json.addProperty("key", text(kv.key()));
    json.addProperty("create_revision", Long.toString(kv.createRevision()));
    json.addProperty("mod_revision", Long.toString(kv.modRevision()));
    json.addProperty("version", Long.toString(kv.version()));
    return json;
  }

  private void changes(
      Arguments arguments, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    byte[] end = arguments.bytes("range_end", "");
    byte[] key = arguments.bytes("key", end.length == 0 ? "" : "AA==");
    KeyRange range = key.length == 0 ? KeyRange.prefix(key) : KeyRange.of(key, end);
    long before = arguments.revision("before");
    int limit = arguments.number("limit", 50, MAX_CHANGES);
    int preview = arguments.number("preview", PREVIEW_BYTES, Integer.MAX_VALUE);
    Supplier<JsonElement> answer =
        () -> {
          View view = memberApi.reads().view();
          ChangeHistory.Part part =
              new ChangeHistory(view, range, preview, settings.revisionBytes()).read(before, limit);
          JsonArray changes = new JsonArray();
          part.changes().forEach(change -> changes.add(change(change)));
          JsonObject json = revisions(view);
          json.add("changes", changes);
          if (part.next() > 0) {
            json.addProperty("next", Long.toString(part.next()));
          }
          if (part.incomplete() > 0) {
            json.addProperty("incomplete_revision", Long.toString(part.incomplete()));
          }
          return json;
        };
    audit.log(
        ConsoleAudit.CHANGES,
        range,
        request,
        request.credentials(),
        reply,
        logged -> run(request, mayRead(range), answer, logged));
  }

  private JsonObject change(ChangeHistory.Change change) {
    KeyValue kv = change.kv();
    JsonObject json = new JsonObject();
    json.addProperty("type", change.deletion() ? "DELETE" : "PUT");
    json.add("kv", key(kv));
    if (!change.deletion()) {
      json.addProperty("size", Integer.toString(change.valueLength()));
      json.addProperty("preview", text(kv.value()));
      json.addProperty("lease", Long.toString(kv.lease()));
    }
    memberApi
        .reads()
        .times()
        .timeOf(kv.modRevision())
        .ifPresent(time -> json.addProperty("time_ms", Long.toString(time.toEpochMilli())));
    memberApi
        .reads()
        .times()
        .userOf(kv.modRevision())
        .ifPresent(user -> json.addProperty("user", user));
    return json;
  }

  /** The revision that was current at a given time, or the time at which a revision was written. */
  private void moment(
      Arguments arguments, ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    Moment requestedMoment = requestedMoment(arguments);
    Supplier<JsonElement> answer =
        () -> {
          RevisionTimes times = memberApi.reads().times();
          View view = memberApi.reads().view();
          long found = view.revision();
          String name = "now";
          switch (requestedMoment) {
            case Moment.Now _ -> {}
            case Moment.Revision(long number) -> {
              found = number;
              name = Long.toString(found);
            }
            case Moment.Time(var instant) -> {
              found = new RevisionByTime(times).revisionAt(instant, view);
              name = instant.truncatedTo(ChronoUnit.SECONDS).toString();
            }
          }
          JsonObject json = revisions(view);
          json.addProperty("at_revision", Long.toString(found));
          json.addProperty("moment", name);
          times
              .timeOf(found)
              .ifPresent(time -> json.addProperty("time_ms", Long.toString(time.toEpochMilli())));
          return json;
        };
    audit.log(
        requestedMoment instanceof Moment.Revision
            ? ConsoleAudit.TIME_OF
            : ConsoleAudit.REVISION_AT,
        null,
        request,
        request.credentials(),
        reply,
        logged -> run(request, AuthSnapshot::mustBeKnown, answer, logged));
  }

  private Moment requestedMoment(Arguments arguments) {
    String input = arguments.text("at", "");
    if (!input.isEmpty()) {
      return Moment.parse(input, memberApi.reads().times().now().atZone(arguments.zone("zone")));
    }
    long revision = arguments.revision("revision");
    long millis = arguments.millis("time_ms");
    return revision > 0
        ? new Moment.Revision(revision)
        : millis == 0 ? new Moment.Now() : new Moment.Time(Instant.ofEpochMilli(millis));
  }

  /** Those of the view that was read: a page takes a later one to mean that it lacks no change. */
  private static JsonObject revisions(View view) {
    JsonObject json = new JsonObject();
    json.addProperty("revision", Long.toString(view.revision()));
    json.addProperty("compact_revision", Long.toString(view.compactRevision()));
    return json;
  }

  private static Authority.AccessRule mayRead(KeyRange range) {
    // No key is empty, so a permission for all keys may begin with a zero byte.
    ByteString key = ByteString.copyFrom(range.key().length == 0 ? new byte[1] : range.key());
    ByteString end =
        range.isSingle()
            ? ByteString.EMPTY
            : ByteString.copyFrom(range.isUnbounded() ? new byte[1] : range.end());
    return (now, caller) -> now.mayRead(caller, key, end);
  }

  /** Answers in the background, if the caller has permission. */
  private void run(
      ConsoleRequest request,
      Authority.AccessRule rule,
      Supplier<JsonElement> answer,
      Consumer<ConsoleResponse> reply) {
    EtcdError refused = refusal(request, rule);
    if (refused != null) {
      reply.accept(refusal(refused));
    } else if (!background.execute(() -> answer(answer, reply))) {
      reply.accept(
          ConsoleResponse.error(
              429, RESOURCE_EXHAUSTED, EtcdError.REQUEST_TOO_MANY_REQUESTS.text()));
    }
  }

  private static void answer(Supplier<JsonElement> answer, Consumer<ConsoleResponse> reply) {
    ConsoleResponse arguments =
        ConsoleResponse.error(500, INTERNAL, "internal error; see the server log");
    try {
      arguments = answerTo(answer);
    } finally {
      reply.accept(arguments); // even after an unexpected error, because the client waits
    }
  }

  /** Null if the caller has permission. */
  private EtcdError refusal(ConsoleRequest request, Authority.AccessRule rule) {
    return memberApi.authority().check(request.credentials(), rule);
  }

  private static ConsoleResponse answerTo(Supplier<JsonElement> answer) {
    try {
      return ConsoleResponse.json(answer.get());
    } catch (StatusRuntimeException e) {
      return refusal(e.getStatus());
    } catch (MvccException e) {
      return switch (e.kind()) {
        case COMPACTED, FUTURE_REVISION ->
            refusal(Status.OUT_OF_RANGE.withDescription(e.getMessage()));
        default -> ConsoleResponse.error(500, INTERNAL, e.getMessage());
      };
    }
  }

  private static ConsoleResponse refusal(EtcdError error) {
    return refusal(error.status());
  }

  private static ConsoleResponse refusal(Status refused) {
    int status =
        switch (refused.getCode()) {
          case UNAUTHENTICATED -> 401;
          case PERMISSION_DENIED -> 403;
          default -> 400;
        };
    return ConsoleResponse.error(status, refused.getCode().value(), refused.getDescription());
  }

  private static String text(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
