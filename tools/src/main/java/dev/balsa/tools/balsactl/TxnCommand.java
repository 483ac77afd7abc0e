package dev.balsa.tools.balsactl;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "txn",
    description =
        "Reads a transaction from standard input: comparisons, requests on success, and"
            + " requests on failure. An empty line ends each part. The requests are"
            + " written like the commands put, get and del.",
    footer = {
      "",
      "  value(\"greeting\") = \"hello\"        also create, mod, version, lease; =, !=, <, >",
      "",
      "  put state ready",
      "  get greeting",
      "",
      "  del state",
      ""
    })
final class TxnCommand extends CtlCommand {

  @Option(
      names = {"-i", "--interactive"},
      description = "Prompt for each part.")
  private boolean interactive;

  @Override
  public Integer call() {
    if (interactive) {
      connectBeforeInput();
    }
    TxnText text = new TxnText(ctl());
    TxnRequest.Builder request = TxnRequest.newBuilder();
    section("compares:", line -> request.addCompare(text.compare(line)));
    section("success requests (get, put, del):", line -> request.addSuccess(text.request(line)));
    section("failure requests (get, put, del):", line -> request.addFailure(text.request(line)));
    TxnResponse response = write(KVGrpc.getTxnMethod(), request.build());
    return print(
        CommandOutput.of(response).simple(() -> simple(response)).fields(() -> fields(response)));
  }

  /** Reads lines up to an empty one, which shows that the input was not cut off. */
  private void section(String title, Consumer<String> take) {
    if (interactive) {
      terminal().println(title);
    }
    for (String line = nextLine(); !line.isBlank(); line = nextLine()) {
      take.accept(line.strip());
    }
  }

  private String nextLine() {
    String line = terminal().readLineWithBreak();
    if (!line.endsWith("\n")) {
      throw new UserError(
          UserError.BAD_INPUT,
          "EOF: the input ended early, so nothing was done; end the comparisons, the success"
              + " requests and the failure requests with an empty line each");
    }
    return line;
  }

  private List<String> simple(TxnResponse response) {
    List<String> lines = new ArrayList<>();
    lines.add(response.getSucceeded() ? "SUCCESS" : "FAILURE");
    for (ResponseOp each : response.getResponsesList()) {
      lines.add("");
      switch (each.getResponseCase()) {
        case RESPONSE_PUT -> {
          lines.add("OK");
          if (each.getResponsePut().hasPrevKv()) {
            add(lines, each.getResponsePut().getPrevKv());
          }
        }
        case RESPONSE_RANGE -> each.getResponseRange().getKvsList().forEach(kv -> add(lines, kv));
        case RESPONSE_DELETE_RANGE -> {
          lines.add(Long.toString(each.getResponseDeleteRange().getDeleted()));
          each.getResponseDeleteRange().getPrevKvsList().forEach(kv -> add(lines, kv));
        }
        case RESPONSE_TXN -> lines.addAll(simple(each.getResponseTxn()));
        default -> throw new UserError(UserError.FAILED, "unknown response type: " + each);
      }
    }
    return lines;
  }

  private void add(List<String> lines, KeyValue kv) {
    lines.add(shown(kv.getKey()));
    lines.add(shown(kv.getValue()));
  }

  private static FieldsOutput fields(TxnResponse response) {
    FieldsOutput fields =
        FieldsOutput.of(response.getHeader()).add("Succeeded", response.getSucceeded());
    for (ResponseOp each : response.getResponsesList()) {
      switch (each.getResponseCase()) {
        case RESPONSE_PUT -> PutCommand.fields(fields, each.getResponsePut());
        case RESPONSE_RANGE -> GetCommand.fields(fields, each.getResponseRange());
        case RESPONSE_DELETE_RANGE -> DelCommand.fields(fields, each.getResponseDeleteRange());
        default -> throw new UserError(UserError.FAILED, "unknown response type: " + each);
      }
    }
    return fields;
  }
}
