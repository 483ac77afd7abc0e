package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmResponse;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MoveMethods;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.client.BalsaException;
import dev.balsa.client.NotAllowedException;
import dev.balsa.tools.balsactl.EachMember.Asking;
import dev.balsa.tools.output.Sizes;
import dev.balsa.tools.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The commands {@code balsactl endpoint …}. */
@Command(name = "endpoint", description = "Checks each endpoint.")
final class EndpointCommand extends CtlCommand {

  private static final List<String> STATUS =
      List.of(
          "ENDPOINT",
          "ID",
          "VERSION",
          "STORAGE VERSION",
          "DB SIZE",
          "IN USE",
          "PERCENTAGE NOT IN USE",
          "QUOTA",
          "IS LEADER",
          "IS LEARNER",
          "RAFT TERM",
          "RAFT INDEX",
          "RAFT APPLIED INDEX",
          "ERRORS",
          "DOWNGRADE TARGET VERSION",
          "DOWNGRADE ENABLED");

  @Option(
      names = "--cluster",
      scope = ScopeType.INHERIT,
      description = "Use the endpoints of all members of the cluster.")
  private Boolean cluster; // null unless it is given

  /** In etcdctl, this flag has a variable, too, whose invalid values count as false. */
  private EachMember members() {
    String variable = terminal().environment().getOrDefault("ETCDCTL_CLUSTER", "");
    return new EachMember(ctl(), cluster != null ? cluster : variable.matches("(?i)1|t|true"));
  }

  @Command(name = "status", description = "Prints the status of each endpoint.")
  int status() {
    EachMember members = members();
    Map<String, StatusResponse> responses =
        members.queryAll(
            "get the status",
            target ->
                target.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
    List<List<String>> rows = new ArrayList<>();
    FieldsOutput fields = new FieldsOutput();
    responses.forEach(
        (endpoint, status) -> {
          rows.add(row(endpoint, status));
          addFields(fields, endpoint, status);
        });
    print(
        CommandOutput.of(() -> json("Status", responses))
            .simple(() -> lines(rows))
            .table(() -> new Table(STATUS, rows))
            .fields(fields));
    if (responses.values().stream().anyMatch(MoveMethods::isUnfinished)) {
      terminal()
          .printError(
              "the move from etcd is unfinished: when every member runs Balsa, run balsactl"
                  + " finish-move");
    }
    return members.exitCode();
  }

  private static List<String> lines(List<List<String>> rows) {
    return rows.stream().map(row -> RawBytes.of(String.join(", ", row))).toList();
  }

  private static JsonElement json(String name, Map<String, ? extends Message> responses) {
    JsonArray all = new JsonArray();
    responses.forEach(
        (endpoint, response) -> {
          JsonObject one = new JsonObject();
          one.addProperty("Endpoint", endpoint);
          one.add(name, GoJson.of(response));
          all.add(one);
        });
    return all.isEmpty() ? JsonNull.INSTANCE : all;
  }

  private static List<String> row(String endpoint, StatusResponse status) {
    long id = status.getHeader().getMemberId();
    long percentUsed = status.getDbSizeInUse() * 100 / Math.max(1, status.getDbSize());
    return List.of(
        endpoint,
        Long.toHexString(id),
        status.getVersion(),
        status.getStorageVersion(),
        Sizes.text(status.getDbSize()),
        Sizes.text(status.getDbSizeInUse()),
        100 - percentUsed + "%",
        Sizes.text(status.getDbSizeQuota()),
        Boolean.toString(status.getLeader() == id),
        Boolean.toString(status.getIsLearner()),
        Long.toUnsignedString(status.getRaftTerm()),
        Long.toUnsignedString(status.getRaftIndex()),
        Long.toUnsignedString(status.getRaftAppliedIndex()),
        String.join(", ", status.getErrorsList()),
        status.getDowngradeInfo().getTargetVersion(),
        Boolean.toString(status.getDowngradeInfo().getEnabled()));
  }

  private static void addFields(FieldsOutput fields, String endpoint, StatusResponse status) {
    fields
        .header(status.getHeader())
        .quoted("Version", status.getVersion())
        .quoted("StorageVersion", status.getStorageVersion())
        .add("DBSize", status.getDbSize())
        .add("DBSizeInUse", status.getDbSizeInUse())
        .add("DBSizeQuota", status.getDbSizeQuota())
        .unsigned("Leader", status.getLeader())
        .add("IsLearner", status.getIsLearner())
        .unsigned("RaftIndex", status.getRaftIndex())
        .unsigned("RaftTerm", status.getRaftTerm())
        .unsigned("RaftAppliedIndex", status.getRaftAppliedIndex())
        .add("Errors", "[" + String.join(" ", status.getErrorsList()) + "]")
        .quoted("Endpoint", endpoint)
        .quoted("DowngradeTargetVersion", status.getDowngradeInfo().getTargetVersion())
        .add("DowngradeEnabled", status.getDowngradeInfo().getEnabled())
        .blank();
  }

  @Command(name = "hashkv", description = "Prints a hash of the key history of each endpoint.")
  int hashKv(
      @Option(
              names = "--rev",
              paramLabel = "REVISION",
              description = "Hash the history up to this revision.")
          long revision) {
    EachMember members = members();
    Map<String, HashKVResponse> responses =
        members.queryAll(
            "get the hash",
            target ->
                target.read(
                    MaintenanceGrpc.getHashKVMethod(),
                    HashKVRequest.newBuilder().setRevision(revision).build()));
    List<List<String>> rows = new ArrayList<>();
    FieldsOutput fields = new FieldsOutput();
    responses.forEach(
        (endpoint, hash) -> {
          String number = Integer.toUnsignedString(hash.getHash());
          String upTo = Long.toString(hash.getHashRevision());
          rows.add(List.of(endpoint, number, upTo));
          fields
              .header(hash.getHeader())
              .quoted("Endpoint", endpoint)
              .add("Hash", number)
              .add("HashRevision", upTo)
              .blank();
        });
    print(
        CommandOutput.of(() -> json("HashKV", responses))
            .simple(() -> lines(rows))
            .table(() -> new Table(List.of("ENDPOINT", "HASH", "HASH REVISION"), rows))
            .fields(fields));
    return members.exitCode();
  }

  /**
   * The result of reading a key and the alarms.
   *
   * @param learner whether the server is known to have no vote, so that the cluster's health does
   *     not depend on it
   */
  private record Health(
      String endpoint, boolean learner, boolean healthy, String took, String error) {

    JsonObject json() {
      JsonObject json = new JsonObject();
      json.addProperty("endpoint", endpoint);
      json.addProperty("health", healthy);
      json.addProperty("took", took);
      if (!error.isEmpty()) {
        json.addProperty("error", error);
      }
      return json;
    }
  }

  @Command(
      name = "health",
      description = "Checks that each endpoint answers a linearizable read and has no alarm.")
  int health() {
    List<Health> all = members().askAtOnce(EndpointCommand::health);
    FieldsOutput fields = new FieldsOutput();
    List<List<String>> rows = new ArrayList<>();
    JsonArray json = new JsonArray();
    for (Health each : all) {
      fields
          .quoted("Endpoint", each.endpoint)
          .add("Health", each.healthy)
          .add("Took", each.took)
          .add("Error", each.error)
          .blank();
      rows.add(List.of(each.endpoint, Boolean.toString(each.healthy), each.took, each.error));
      json.add(each.json());
    }
    print(
        CommandOutput.of(() -> json)
            .simple(List::of)
            .table(() -> new Table(List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"), rows))
            .fields(fields));
    if (ctl().flags().format() == CommandOutput.Format.simple) {
      for (Health each : all) {
        if (each.healthy) {
          terminal().println(healthy(each));
        } else {
          terminal().printError(unhealthy(each));
        }
      }
    }
    if (!all.stream().allMatch(each -> each.healthy || each.learner)) {
      throw new UserError(UserError.FAILED, "unhealthy cluster");
    }
    return 0;
  }

  /** A line of octets. It is coloured as a whole, so that scripts on a terminal find its words. */
  private String healthy(Health health) {
    String line = " is healthy: successfully committed proposal: took = " + health.took;
    return terminal().coloured(Terminal.Colour.GOOD, RawBytes.of(health.endpoint + line));
  }

  private String unhealthy(Health health) {
    String line =
        health.endpoint
            + " is unhealthy: failed to commit proposal: "
            + health.error
            + (health.learner ? " (this member has no vote; the cluster is not affected)" : "");
    return terminal().coloured(Terminal.Colour.BAD, line);
  }

  private static Health health(Asking target) {
    long begin = System.nanoTime();
    String error;
    try {
      RangeRequest read = RangeRequest.newBuilder().setKey(bytes("health")).build();
      var unused = ifAllowed(() -> target.read(KVGrpc.getRangeMethod(), read));
      error = ifAllowed(() -> alarms(target)).orElse("");
    } catch (BalsaException e) {
      error = BalsaCtl.explain(e);
    }
    String took = took(System.nanoTime() - begin);
    return new Health(target.endpoint(), target.learner(), error.isEmpty(), took, error);
  }

  /** A refused permission is a healthy answer, too, unlike a failed login. */
  private static <A> Optional<A> ifAllowed(Supplier<A> request) {
    try {
      return Optional.of(request.get());
    } catch (NotAllowedException denied) {
      if (BalsaCtl.isFailedLogin(denied)) {
        throw denied;
      }
      return Optional.empty();
    }
  }

  private static String alarms(Asking target) {
    AlarmResponse response =
        target.read(
            MaintenanceGrpc.getAlarmMethod(),
            AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build());
    List<String> names =
        response.getAlarmsList().stream().map(each -> each.getAlarm().toString()).toList();
    return names.isEmpty() ? "" : "Active Alarm(s): " + String.join(", ", names);
  }

  /** A duration in Go's format. */
  static String took(long nanos) {
    if (nanos >= 1_000_000_000) {
      return trimmed(nanos / 1e9) + "s";
    }
    return nanos >= 1_000_000 ? trimmed(nanos / 1e6) + "ms" : trimmed(nanos / 1e3) + "µs";
  }

  private static String trimmed(double number) {
    return java.math.BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }
}
