package dev.balsa.jepsen.requests;

import static dev.balsa.jepsen.requests.Command.ctl;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.TxnRequest;
import dev.balsa.jepsen.live.tls.TlsFiles;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The commands of {@code balsactl} for keys, leases, users and the cluster. */
record ToolSteps(Dice dice, Keys keys, StoreModel model) {
  private static final String PROTOBUF = "--write-out=protobuf";

  Step any() {
    Keys.Group group = keys.group();
    long past = Math.min(model.revision(), Math.max(model.compactRevision(), keys.revision()));
    return switch (dice.below(14)) {
      case 0, 1 -> get(group, past);
      case 2 -> write(group);
      case 3, 4 -> reading(dice.of(pastOf(group, past)));
      case 5 -> undo(group, past);
      case 6 -> mirror(group);
      case 7 -> streaming(group, past);
      case 8 -> leases();
      case 9 -> account();
      case 10 -> other();
      default -> reading(dice.of(aboutTheCluster()));
    };
  }

  private static Path run(Session session, Command command, String... reasons)
      throws IOException, InterruptedException {
    return command.run(session.members, session.plainRoute().member(), reasons);
  }

  /** Commands that may change these keys. */
  private static Step changing(
      Predicate<ByteString> keys, List<Command> commands, Step.Action run) {
    return new Step(
        commands,
        session -> {
          try {
            run.run(session);
          } finally {
            session.adopt(keys);
          }
        });
  }

  private static Step reading(Command command) {
    return changing(key -> false, List.of(command), session -> run(session, command));
  }

  /** A command that prints the response of a call, which the model knows. */
  private Step sending(Command command, Call call) {
    return changing(
        key -> true,
        List.of(command),
        session -> {
          Path output = run(session, command.plus(PROTOBUF), EtcdError.DELETION_TOO_LARGE.text());
          if (Files.size(output) > 0) {
            try (InputStream in = Files.newInputStream(output)) {
              Message printed = Values.parse(in, call.emptyResponse());
              new Answer(Status.OK, List.of(printed)).requireEqual(Execution.of(model, call));
            }
          }
        });
  }

  private Step get(Keys.Group group, long past) {
    Command command = ctl("get", group.prefix(), "--prefix", "--rev", past);
    RangeRequest.Builder range = group.all().range().setRevision(past);
    return sending(
        dice.oneIn(3) ? command.plus("--stream") : command,
        Call.of(KVGrpc.getRangeMethod(), range));
  }

  private Step write(Keys.Group group) {
    ByteString key = keys.key(group);
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key);
    put.setValue(ByteString.copyFromUtf8("v"));
    return switch (dice.below(3)) {
      case 0 ->
          sending(
              ctl("put", key, "v", "--prev-kv"),
              Call.of(KVGrpc.getPutMethod(), put.setPrevKv(true)));
      case 1 ->
          sending(
              ctl("del", group.prefix(), "--prefix", "--prev-kv"),
              Call.of(KVGrpc.getDeleteRangeMethod(), group.all().delete().setPrevKv(true)));
      default ->
          sending(
              ctl("txn")
                  .reading(
                      "\nput %s v\nget %s --prefix\n\n\n"
                          .formatted(key.toStringUtf8(), group.prefix().toStringUtf8())),
              Call.of(
                  KVGrpc.getTxnMethod(),
                  TxnRequest.newBuilder()
                      .addSuccess(KvSteps.op(put))
                      .addSuccess(KvSteps.op(group.all().range()))));
    };
  }

  private List<Command> pastOf(Keys.Group group, long past) {
    return List.of(
        ctl("tree", group.prefix(), "--at", past),
        ctl("history", group.prefix(), "--prefix", "--limit", dice.of(List.of(5, 1_000))),
        ctl("history", "--pattern", "d/*/00000*"),
        ctl("job list", group.prefix()),
        ctl("group list", group.prefix()),
        ctl("queue list", group.prefix()),
        ctl("diff", group.prefix(), "--prefix", "--from", past),
        ctl("undo", group.prefix(), "--prefix", "--to", past, "--dry-run"));
  }

  private List<Command> aboutTheCluster() {
    return List.of(
        ctl("top", "--once"),
        ctl("cluster status"),
        ctl("cluster finish-upgrade"),
        ctl("member list"),
        ctl("endpoint hashkv"),
        ctl("endpoint health"),
        ctl("endpoint status"),
        ctl("alarm list"),
        ctl("alarm disarm"),
        ctl("defrag"),
        ctl("verify"),
        ctl("auth status"),
        ctl("user list"),
        ctl("role list"),
        ctl("lease list"),
        ctl("downgrade cancel"),
        ctl("finish-move", "--yes"));
  }

  /** The keys and digests of a span, without their prefix. */
  private List<ByteString> contents(Span span, long revision) {
    return model.read(span, revision).stream()
        .flatMap(kv -> Stream.of(kv.getKey().substring(span.key().size()), kv.getValue()))
        .toList();
  }

  private Step undo(Keys.Group group, long past) {
    Command undo = ctl("undo", group.prefix(), "--prefix", "--to", past, "-y", "--without-leases");
    Step step = changing(group.all()::contains, List.of(undo), session -> run(session, undo));
    return new Step(
        step.requests(),
        session -> {
          step.action().run(session);
          Messages.requireEqual(
              "after undo", contents(group.all(), past), contents(group.all(), model.revision()));
        });
  }

  /** Mirrors a group to another cluster, which has a small heap, too. */
  private Step mirror(Keys.Group group) {
    Command mirror =
        ctl(
            "make-mirror",
            "--prefix",
            group.prefix(),
            "--until-equal",
            "--expiring-keys=permanent");
    return new Step(
        List.of(mirror),
        session -> {
          Members members = session.members;
          Path data = members.scratch("mirror");
          try (ServerProcess process = members.startAlone(data, Ports.free(2));
              Connection destination = members.connect(process)) {
            Command command = mirror.plus(destination.url());
            for (String flag : members.tls().map(TlsFiles::clientFlags).orElse(List.of())) {
              command = command.plus("--dest-" + flag.substring(2));
            }
            run(session, command);
            Answer copy =
                Route.plain(destination).ask(Call.of(KVGrpc.getRangeMethod(), group.all().range()));
            Messages.requireEqual(
                "the mirror's values",
                model.read(group.all()).stream().map(KeyValue::getValue).toList(),
                copy.as(RangeResponse.class).getKvsList().stream()
                    .map(KeyValue::getValue)
                    .toList());
          } finally {
            Scratch.delete(data);
          }
        });
  }

  /** Commands that run until they are stopped, which happens once they print or have had time. */
  private Step streaming(Keys.Group group, long past) {
    Command command =
        dice.oneIn(2)
            ? ctl("watch", group.prefix(), "--prefix", "--prev-kv", "--rev", past)
            : dice.oneIn(2) ? ctl("elect", "election", "proposal") : ctl("lock", "election");
    return changing(
        Span.below("election/")::contains,
        List.of(command),
        session -> {
          Process process = command.start(session.members, session.plainRoute().member());
          try {
            Violation.require(
                !process.waitFor(3, TimeUnit.SECONDS),
                "%s has ended: %s",
                command,
                Command.errors(session.members));
          } finally {
            process.destroyForcibly().waitFor();
          }
        });
  }

  private Step leases() {
    String id = Long.toHexString(keys.lease());
    Command command =
        dice.of(
            List.of(
                ctl("lease grant", 100),
                ctl("lease keep-alive", id, "--once"),
                ctl("lease timetolive", id, "--keys"),
                ctl("lease revoke", "abc")));
    return changing(
        key -> false, List.of(command), session -> run(session, command, "not found", "expired"));
  }

  private Step account() {
    String name = "t" + dice.positive();
    List<Command> commands =
        List.of(
            ctl("user add", name + ":first"),
            ctl("user passwd", name, "--interactive=false").reading("second\n"),
            ctl("role add", name),
            ctl("role grant-permission", name, "read", "d/", "--prefix"),
            ctl("user grant-role", name, name),
            ctl("user get", name, "--detail"),
            ctl("role get", name),
            ctl("role revoke-permission", name, "d/", "--prefix"),
            ctl("user revoke-role", name, name),
            ctl("role delete", name),
            ctl("user delete", name));
    return new Step(
        commands,
        session -> {
          for (Command command : commands) {
            run(session, command);
          }
        });
  }

  /** Commands that the server may refuse; {@link AdminSteps} lets their calls succeed. */
  private Step other() {
    String manual = "does not manage its own membership";
    Map.Entry<Command, String> refused =
        dice.of(
            List.of(
                Map.entry(ctl("compaction", model.revision() + 1_000), "future revision"),
                Map.entry(ctl("member add", "spare", "--peer-urls=ftp://127.0.0.1"), "URL"),
                Map.entry(ctl("member promote", "abc"), "not found"),
                Map.entry(ctl("member remove", "abc"), "not found"),
                Map.entry(ctl("member update", "abc", "--peer-urls=ftp://127.0.0.1"), "URL"),
                Map.entry(ctl("move-leader", "abc"), "leader"),
                Map.entry(ctl("cluster pause"), manual),
                Map.entry(ctl("cluster resume"), manual),
                Map.entry(ctl("cluster set-voters", 0), "voters"),
                Map.entry(ctl("cluster shrink-to", "nobody"), "no member has the name"),
                Map.entry(ctl("auth enable"), "root"),
                Map.entry(ctl("downgrade validate", "3.1"), "invalid downgrade"),
                Map.entry(ctl("downgrade enable", "3.1"), "invalid downgrade"),
                Map.entry(ctl("check perf", "--duration=1s", "--prefix=perf/"), "FAIL")));
    return changing(
        Span.below("perf/")::contains,
        List.of(refused.getKey()),
        session -> run(session, refused.getKey(), refused.getValue()));
  }
}
