package dev.balsa.tools.balsactl;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberAddResponse;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberPromoteResponse;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.MemberRemoveResponse;
import dev.balsa.api.MemberUpdateRequest;
import dev.balsa.api.MemberUpdateResponse;
import dev.balsa.api.ObserverMethods;
import dev.balsa.api.ResponseHeader;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.tools.output.Table;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl member …}. IDs are hexadecimal. */
@Command(
    name = "member",
    subcommands = RebuildCommand.class,
    description = "Manages the members of the cluster.")
final class MemberCommand extends CtlCommand {

  private static final List<String> COLUMNS =
      List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");

  @Command(name = "list", description = "Lists all members.")
  int list(
      @Option(
              names = "--consistency",
              paramLabel = "l|s",
              defaultValue = "l",
              description =
                  "l for linearizable (the default), or s for serializable: this member's"
                      + " own list, which is also available without a leader.")
          String consistency) {
    if (!List.of("l", "s").contains(consistency)) {
      throw new UserError(
          UserError.BAD_FEATURE, "unknown consistency flag \"" + consistency + "\"");
    }
    MemberListResponse response =
        read(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(consistency.equals("l")).build());
    List<List<String>> rows = response.getMembersList().stream().map(MemberCommand::row).toList();
    return print(
        output(response)
            .simple(() -> rows.stream().map(row -> RawBytes.of(String.join(", ", row))).toList())
            .table(() -> new Table(COLUMNS, rows))
            .fields(fields(response)));
  }

  /** With {@code --hex}, the IDs in JSON are hexadecimal strings. */
  private CommandOutput output(Message response) {
    CommandOutput output = CommandOutput.of(response);
    return ctl().flags().hex() ? output.json(() -> withHexIds(GoJson.of(response))) : output;
  }

  private static JsonElement withHexIds(JsonElement json) {
    if (json.isJsonArray()) {
      json.getAsJsonArray().forEach(MemberCommand::withHexIds);
    } else if (json instanceof JsonObject object) {
      for (String name : List.copyOf(object.keySet())) {
        if (List.of("ID", "cluster_id", "member_id").contains(name)) {
          object.addProperty(name, object.get(name).getAsBigInteger().toString(16));
        } else {
          object.add(name, withHexIds(object.get(name)));
        }
      }
    }
    return json;
  }

  private static List<String> row(Member member) {
    return List.of(
        Long.toHexString(member.getID()),
        member.getName().isEmpty() ? "unstarted" : "started",
        member.getName(),
        String.join(",", member.getPeerURLsList()),
        String.join(",", member.getClientURLsList()),
        Boolean.toString(member.getIsLearner()));
  }

  private static FieldsOutput fields(MemberListResponse response) {
    FieldsOutput fields = FieldsOutput.of(response.getHeader());
    for (Member each : response.getMembersList()) {
      fields.id("ID", each.getID()).quoted("Name", each.getName());
      each.getPeerURLsList().forEach(url -> fields.quoted("PeerURL", url));
      each.getClientURLsList().forEach(url -> fields.quoted("ClientURL", url));
      fields.add("IsLearner", each.getIsLearner()).blank();
    }
    return fields;
  }

  @Command(
      name = "add",
      description = "Adds a member, and prints the settings with which to start it.")
  int add(
      @Parameters(paramLabel = "NAME", arity = "0..*") List<String> arguments,
      @Option(names = "--peer-urls", paramLabel = "URLS", split = ",") List<String> urls,
      @Option(
              names = "--learner",
              description = "Add it as a learner, which has no vote until it is promoted.")
          boolean learner,
      @Option(
              names = "--observer",
              description = "Add it as an observer: a non-voting read replica.")
          boolean observer) {
    if (orEmpty(arguments).isEmpty()) {
      throw new UserError(UserError.BAD_ARGS, "member name not provided");
    }
    exactly(1, arguments, "too many arguments");
    MemberAddRequest request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(checked(urls))
            .setIsLearner(learner || observer)
            .build();
    MemberAddResponse response =
        observer ? addObserver(request) : write(ClusterGrpc.getMemberAddMethod(), request);
    return print(output(response).simple(() -> added(arguments.get(0), urls, observer, response)));
  }

  /** etcd and older members only know observers as learners. */
  private MemberAddResponse addObserver(MemberAddRequest request) {
    try {
      return write(ObserverMethods.getMemberAddMethod(), request);
    } catch (InvalidRequestException refused) {
      if (Status.fromThrowable(refused).getCode() != Status.Code.UNIMPLEMENTED) {
        throw refused;
      }
      return write(ClusterGrpc.getMemberAddMethod(), request);
    }
  }

  /** etcd leaves this check to its clients: it stores any text as the URL of a member. */
  private static List<String> checked(List<String> urls) {
    if (orEmpty(urls).stream().allMatch(String::isEmpty)) {
      throw new UserError(UserError.BAD_ARGS, "member peer urls not provided");
    }
    for (String url : urls) {
      try {
        var unused = UrlList.parseOne(url.strip());
      } catch (IllegalArgumentException e) {
        throw new UserError(UserError.FAILED, "given member URLs are invalid: " + e.getMessage());
      }
    }
    return urls.stream().distinct().toList();
  }

  private List<String> added(
      String name, List<String> urls, boolean observer, MemberAddResponse response) {
    long id = response.getMember().getID();
    List<String> all = new ArrayList<>();
    for (Member each : response.getMembersList()) {
      String its = each.getID() == id ? name : each.getName();
      each.getPeerURLsList().forEach(url -> all.add(its + "=" + url));
    }
    boolean asLearner = response.getMember().getIsLearner();
    List<String> lines =
        new ArrayList<>(
            List.of(
                changed(id, asLearner ? "added as learner to" : "added to", response.getHeader()),
                "",
                "ETCD_NAME=" + RawBytes.quoted(name),
                "ETCD_INITIAL_CLUSTER=" + RawBytes.quoted(String.join(",", all)),
                "ETCD_INITIAL_ADVERTISE_PEER_URLS=" + RawBytes.quoted(String.join(",", urls)),
                "ETCD_INITIAL_CLUSTER_STATE=\"existing\""));
    if (observer) {
      lines.add(ClusterSettings.OBSERVER.variable() + "=\"true\"");
    }
    return lines;
  }

  private static String changed(long id, String how, ResponseHeader header) {
    return String.format(
        Locale.ROOT, "Member %16x %s cluster %16x", id, how, header.getClusterId());
  }

  private static long id(List<String> arguments) {
    if (orEmpty(arguments).size() != 1) {
      throw new UserError(UserError.BAD_ARGS, "member ID is not provided");
    }
    return memberId(arguments.get(0));
  }

  @Command(name = "remove", description = "Removes a member, which then stops.")
  int remove(@Parameters(paramLabel = "ID", arity = "0..*") List<String> arguments) {
    long id = id(arguments);
    MemberRemoveResponse response =
        write(
            ClusterGrpc.getMemberRemoveMethod(),
            MemberRemoveRequest.newBuilder().setID(id).build());
    return print(output(response).simple(changed(id, "removed from", response.getHeader())));
  }

  @Command(name = "update", description = "Changes the peer URLs of a member.")
  int update(
      @Parameters(paramLabel = "ID", arity = "0..*") List<String> arguments,
      @Option(names = "--peer-urls", paramLabel = "URLS", split = ",") List<String> urls) {
    long id = id(arguments);
    MemberUpdateResponse response =
        write(
            ClusterGrpc.getMemberUpdateMethod(),
            MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(checked(urls)).build());
    return print(output(response).simple(changed(id, "updated in", response.getHeader())));
  }

  @Command(
      name = "promote",
      description = "Promotes a learner that has caught up to a voting member.")
  int promote(@Parameters(paramLabel = "ID", arity = "0..*") List<String> arguments) {
    long id = id(arguments);
    MemberPromoteResponse response =
        write(
            ClusterGrpc.getMemberPromoteMethod(),
            MemberPromoteRequest.newBuilder().setID(id).build());
    return print(output(response).simple(changed(id, "promoted in", response.getHeader())));
  }
}
