package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberListRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.tools.grammar.DurationConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "top",
    customSynopsis = "balsactl top [FLAGS] [KEY [RANGE_END]]",
    description =
        "Shows the busiest prefixes, keys, users, clients and methods, slow watchers, and"
            + " leases that are about to expire (Balsa servers only). In a terminal, refreshes"
            + " until Ctrl-C. With a key or range, shows only the requests and watchers that use"
            + " it.")
final class TopCommand extends CtlCommand {

  /**
   * Each member returns more entries than are shown: a key that is rare on each member may be
   * frequent overall.
   */
  private static final int MERGED = 5;

  enum Order {
    requests,
    bytes,
    cpu
  }

  @Mixin private KeyArguments keys;

  @Option(
      names = "--client",
      paramLabel = "ADDRESS",
      description = "Only the requests and watchers of this IP address.")
  private String client = "";

  @Option(
      names = "--sort",
      paramLabel = "FIGURE",
      description = "Sort by requests, bytes or cpu (default: ${DEFAULT-VALUE}).")
  private Order sort = Order.requests;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "Rows per list (default: ${DEFAULT-VALUE}).")
  private int limit = 5;

  @Option(
      names = "--cluster",
      description = "Combine all members instead of showing one of --endpoints.")
  private boolean cluster;

  @Option(names = "--once", description = "Print once and exit, even in a terminal.")
  private boolean once;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      defaultValue = "2s",
      converter = DurationConverter.class,
      description = "Refresh interval in a terminal (default: ${DEFAULT-VALUE}).")
  private Duration interval;

  @Override
  public Integer call() {
    if (limit < 1) {
      throw new UserError(UserError.BAD_ARGS, "--limit must be at least 1");
    }
    Map<String, BalsaClient> members = new LinkedHashMap<>();
    try {
      for (String endpoint : cluster ? members() : List.<String>of()) {
        members.computeIfAbsent(
            endpoint, _ -> ctl().flags().connect(List.of(endpoint), terminal()));
      }
      return show(members);
    } finally {
      members.values().forEach(BalsaClient::close);
    }
  }

  /** Prints the load of these members, or without {@code --cluster} that of one endpoint. */
  private int show(Map<String, BalsaClient> members) {
    boolean live =
        !once
            && ctl().flags().format() == CommandOutput.Format.simple
            && !terminal().coloured(Terminal.Colour.QUIET, "").isEmpty(); // a terminal
    TopView view = new TopView(limit, sort.name());
    if (!live) {
      JsonObject response = query(members, view);
      return print(CommandOutput.of(() -> response).simple(() -> view.lines(response)));
    }
    do {
      List<String> lines = view.lines(query(members, view));
      terminal().replaceScreen(String.join("\n", lines));
    } while (terminal().pause(interval));
    return 0;
  }

  /** One address of each member. */
  private List<String> members() {
    List<String> endpoints = new ArrayList<>();
    for (Member each :
        read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
            .getMembersList()) {
      if (each.getClientURLsCount() > 0) {
        endpoints.add(each.getClientURLs(0));
      }
    }
    return endpoints;
  }

  private JsonObject query(Map<String, BalsaClient> members, TopView view) {
    JsonObject request = new JsonObject();
    request.addProperty("sort", sort.name());
    request.addProperty("limit", cluster ? Math.min(1_000, limit * MERGED) : limit);
    request.addProperty("client", client);
    if (keys.isGiven()) {
      Ranges range = keys.range("top");
      request.addProperty("key", HistoryCommand.base64(range.key()));
      request.addProperty("range_end", HistoryCommand.base64(range.end()));
    }
    if (!cluster) {
      return new JsonCalls(ctl()).post("top", request);
    }
    JsonArray responses = new JsonArray();
    members.forEach(
        (endpoint, connected) -> {
          try {
            CurrentMember member = new CurrentMember(connected, ctl().flags().commandTimeout());
            responses.add(new JsonCalls(member).post("top", request));
          } catch (UserError | BalsaException e) {
            terminal().printError(endpoint + ": " + BalsaCtl.explain(e));
          }
        });
    if (responses.isEmpty()) {
      throw new UserError(UserError.FAILED, "no member responded");
    }
    return view.merged(responses);
  }
}
