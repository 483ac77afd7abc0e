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
        "Prints one level of the key hierarchy with the number of keys below each entry;"
            + " fast even with millions of keys (Balsa servers only).")
final class TreeCommand extends CtlCommand {

  @Parameters(
      paramLabel = "[PREFIX]",
      arity = "0..1",
      description = "The prefix to list (default: the top level).")
  private String prefix = "";

  @Option(
      names = "--separator",
      paramLabel = "TEXT",
      description = "Separator between levels (default: ${DEFAULT-VALUE}).")
  private String separator = "/";

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description = "List the keys at this point in time: " + Moment.EXAMPLES + ".")
  private String moment;

  @Override
  public Integer call() {
    JsonObject request = new JsonObject();
    request.addProperty("prefix", HistoryCommand.base64(bytes(prefix)));
    request.addProperty("separator", HistoryCommand.base64(bytes(separator)));
    request.addProperty("limit", 1_000);
    if (moment != null) {
      Ranges range = Ranges.prefix(bytes(prefix));
      request.addProperty("revision", new MomentResolver(this).revision("--at", moment, range));
    }
    JsonCalls calls = new JsonCalls(ctl());
    JsonObject response = calls.post("tree", request);
    JsonObject part = response;
    while (part.has("next")) {
      request.add("from", part.get("next"));
      part = calls.post("tree", request);
      response.getAsJsonArray("entries").addAll(part.getAsJsonArray("entries"));
    }
    response.remove("next");
    return print(CommandOutput.of(() -> response).simple(() -> lines(response)));
  }

  private List<String> lines(JsonObject response) {
    List<String> lines = new ArrayList<>();
    for (JsonElement each : response.getAsJsonArray("entries")) {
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
