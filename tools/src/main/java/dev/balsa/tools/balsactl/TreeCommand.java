package dev.balsa.tools.balsactl;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.balsa.server.state.history.Moment;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "tree",
    description =
        "Prints one level of the keys, with how many keys are below; quick over millions (Balsa's"
            + " servers only).")
final class TreeCommand extends CtlCommand {

  @Parameters(
      paramLabel = "[PREFIX]",
      arity = "0..1",
      description = "Where; everything if not said.")
  private String prefix = "";

  @Option(
      names = "--separator",
      paramLabel = "TEXT",
      description = "What ends a level (default: ${DEFAULT-VALUE}).")
  private String separator = "/";

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description = "As it was then: " + Moment.EXAMPLES + ".")
  private String moment;

  @Override
  public Integer call() {
    JsonObject question = new JsonObject();
    question.addProperty("prefix", HistoryCommand.base64(bytes(prefix)));
    question.addProperty("separator", HistoryCommand.base64(bytes(separator)));
    question.addProperty("limit", 1_000);
    if (moment != null) {
      Ranges range = Ranges.prefix(bytes(prefix));
      question.addProperty("revision", new MomentResolver(this).revision("--at", moment, range));
    }
    JsonCalls calls = new JsonCalls(ctl());
    JsonObject answer = calls.ask("tree", question);
    JsonObject part = answer;
    while (part.has("next")) {
      question.add("from", part.get("next"));
      part = calls.ask("tree", question);
      answer.getAsJsonArray("entries").addAll(part.getAsJsonArray("entries"));
    }
    answer.remove("next");
    return print(CommandOutput.of(() -> answer).simple(() -> lines(answer)));
  }

  private List<String> lines(JsonObject answer) {
    List<String> lines = new ArrayList<>();
    for (JsonElement each : answer.getAsJsonArray("entries")) {
      JsonObject entry = each.getAsJsonObject();
      lines.add(
          entry.has("prefix")
              ? keyName(HistoryCommand.bytes(entry, "prefix"))
                  + "  "
                  + entry.get("keys").getAsString()
              : keyName(HistoryCommand.bytes(entry, "key")));
    }
    return lines;
  }
}
