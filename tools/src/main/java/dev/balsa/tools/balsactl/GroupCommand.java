package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.client.recipes.GroupStatus;
import dev.balsa.client.recipes.PartitionGroups;
import dev.balsa.tools.output.ControlCharacters;
import dev.balsa.tools.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl group …}. */
@Command(name = "group", description = "Shows the partition groups of Java applications.")
final class GroupCommand extends RecipeCommand {

  @Command(
      name = "list",
      description =
          "Prints the groups that have a live instance. It reads all keys, so give a prefix in a"
              + " large store.")
  int list(
      @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Of the groups' names.")
          String prefix) {
    List<GroupStatus> groups =
        PartitionGroups.of(client()).list(prefix == null ? "" : text(prefix));
    Table table =
        new Table(
            List.of("NAME", "PARTITIONS", "INSTANCES", "RUNNING NOWHERE"),
            groups.stream()
                .map(
                    each ->
                        List.of(
                            each.name(),
                            Integer.toString(each.partitions()),
                            Integer.toString(each.instances().size()),
                            ranges(each.idle())))
                .toList());
    JsonArray json = new JsonArray();
    groups.forEach(each -> json.add(json(each)));
    return print(
        CommandOutput.of(() -> json).simple(() -> octets(table.asciiLines())).table(() -> table));
  }

  @Command(
      name = "status",
      description = "Prints the owners of a group's partitions, and those that run nowhere.")
  int status(
      @Parameters(
              paramLabel = "NAME",
              description = "The group's name, after the client's namespace if it has one.")
          String argument) {
    String name = text(argument);
    String missing = "no live instance has a group " + name + "; see balsactl group list";
    GroupStatus group =
        PartitionGroups.of(client())
            .status(name)
            .orElseThrow(() -> new UserError(UserError.FAILED, missing));
    Table owners =
        new Table(
            List.of("INSTANCE", "OWNS", "FAILS ON"),
            group.instances().stream()
                .map(each -> List.of(each.name(), ranges(each.owned()), ranges(each.failing())))
                .toList());
    List<String> lines = new ArrayList<>();
    lines.add("Group:           " + ControlCharacters.escape(name));
    lines.add("Partitions:      " + group.partitions());
    lines.add("Running nowhere: " + ranges(group.idle()));
    lines.addAll(owners.asciiLines());
    if (group.instances().stream().anyMatch(each -> !each.failing().isEmpty())) {
      lines.add("An instance logs why a partition fails on it.");
    }
    return print(
        CommandOutput.of(() -> json(group)).simple(() -> octets(lines)).table(() -> owners));
  }

  /** Writes ascending numbers as in {@code 0-3, 7}. */
  private static String ranges(List<Integer> numbers) {
    StringJoiner text = new StringJoiner(", ").setEmptyValue("-");
    int first = 0;
    for (int last = 0; last < numbers.size(); last++) {
      if (last + 1 == numbers.size() || numbers.get(last + 1) != numbers.get(last) + 1) {
        text.add((first == last ? "" : numbers.get(first) + "-") + numbers.get(last));
        first = last + 1;
      }
    }
    return text.toString();
  }

  private static JsonObject json(GroupStatus group) {
    JsonArray instances = new JsonArray();
    for (GroupStatus.Instance each : group.instances()) {
      JsonObject instance = new JsonObject();
      instance.addProperty("name", each.name());
      instance.add("owned", json(each.owned()));
      instance.add("failing", json(each.failing()));
      instances.add(instance);
    }
    JsonObject json = new JsonObject();
    json.addProperty("name", group.name());
    json.addProperty("partitions", group.partitions());
    json.add("instances", instances);
    json.add("idle", json(group.idle()));
    return json;
  }

  private static JsonArray json(List<Integer> numbers) {
    JsonArray json = new JsonArray();
    numbers.forEach(json::add);
    return json;
  }
}
