package dev.balsa.tools.balsactl;

import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RequestOp;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "del",
    description =
        "Deletes a key, or the keys of a range [key, range_end), and prints their " + "number.")
final class DelCommand extends TxnOperation {

  @Mixin private KeyArguments keys;

  @Option(names = "--prev-kv", description = "Print the deleted keys and values.")
  private boolean previous;

  @Option(
      names = "--range",
      description =
          "No effect; accepted because etcdctl pauses before it deletes a range without this flag.")
  @SuppressWarnings("UnusedVariable")
  private boolean skipPause;

  /** For {@link FastCommandPath}. */
  static DelCommand of(List<String> arguments, boolean prefix) {
    DelCommand command = new DelCommand();
    command.keys = KeyArguments.of(arguments, prefix);
    return command;
  }

  @Override
  public Integer call() {
    DeleteRangeResponse response = write(KVGrpc.getDeleteRangeMethod(), request());
    return print(
        CommandOutput.of(response)
            .simple(() -> simple(response))
            .fields(() -> fields(new FieldsOutput(), response)));
  }

  @Override
  RequestOp operation() {
    return RequestOp.newBuilder().setRequestDeleteRange(request()).build();
  }

  private DeleteRangeRequest request() {
    Ranges range = keys.range("del");
    return DeleteRangeRequest.newBuilder()
        .setKey(range.key())
        .setRangeEnd(range.end())
        .setPrevKv(previous)
        .build();
  }

  private List<String> simple(DeleteRangeResponse response) {
    List<String> lines = new ArrayList<>(List.of(Long.toString(response.getDeleted())));
    response
        .getPrevKvsList()
        .forEach(kv -> lines.addAll(List.of(shown(kv.getKey()), shown(kv.getValue()))));
    return lines;
  }

  static FieldsOutput fields(FieldsOutput fields, DeleteRangeResponse response) {
    fields.header(response.getHeader()).add("Deleted", response.getDeleted());
    response.getPrevKvsList().forEach(kv -> fields.keyValue("Prev", kv));
    return fields;
  }
}
