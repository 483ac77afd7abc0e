package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberListRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "top",
    customSynopsis = "balsactl top [FLAGS] [KEY [RANGE_END]]",
    description =
        "Prints which prefixes, keys, users, clients and methods cost most at present, which"
            + " watchers are slow, and which leases are about to run out (Balsa's servers only). In"
            + " a terminal again and again, until Ctrl-C. With a key or a range, only the requests"
            + " and watchers that use it.")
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
      description = "By requests, bytes or cpu (default: ${DEFAULT-VALUE}).")
  private Order sort = Order.requests;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description = "Lines of each list (default: ${DEFAULT-VALUE}).")
  private int limit = 5;

  @Option(names = "--cluster", description = "All members together, not one of --endpoints.")
  private boolean cluster;

  @Option(names = "--once", description = "Print it once, in a terminal too.")
  private boolean once;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      defaultValue = "2s",
      converter = GlobalFlags.GoDuration.class,
      description = "How often it is printed in a terminal (default: ${DEFAULT-VALUE}).")
  private Duration interval;

  @Override
  public Integer call() {
    if (limit < 1) {
      throw new UserError(UserError.BAD_ARGS, "--limit is 1 or more");
    }
    List<String> endpoints = cluster ? members() : List.of();
    boolean live =
        !once
            && ctl().flags().format() == CommandOutput.Format.simple
            && !terminal().coloured(Terminal.Colour.QUIET, "").isEmpty(); // a terminal
    TopView view = new TopView(limit, sort.name());
    if (!live) {
      JsonObject answer = ask(endpoints, view);
      return print(CommandOutput.of(() -> answer).simple(() -> view.lines(answer)));
    }
    do {
      List<String> lines = view.lines(ask(endpoints, view));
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

  private JsonObject ask(List<String> endpoints, TopView view) {
    JsonObject question = new JsonObject();
    question.addProperty("sort", sort.name());
    question.addProperty("limit", endpoints.isEmpty() ? limit : Math.min(1_000, limit * MERGED));
    question.addProperty("client", client);
    if (keys.isGiven()) {
      Ranges range = keys.range("top");
      question.addProperty("key", HistoryCommand.base64(range.key()));
      question.addProperty("range_end", HistoryCommand.base64(range.end()));
    }
    JsonCalls calls = new JsonCalls(ctl());
    if (endpoints.isEmpty()) {
      return calls.ask("top", question);
    }
    JsonArray answers = new JsonArray();
    for (String endpoint : endpoints) {
      try {
        Optional<JsonObject> answer = calls.find(List.of(endpoint), "top", question);
        answer.ifPresentOrElse(
            answers::add,
            () -> terminal().printError(endpoint + " is no Balsa, or has no console"));
      } catch (UserError unreachable) {
        terminal().printError(endpoint + ": " + unreachable.getMessage());
      }
    }
    if (answers.isEmpty()) {
      throw new UserError(UserError.FAILED, "no member has answered");
    }
    return view.merged(answers);
  }
}
