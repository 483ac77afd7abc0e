package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RequestOp;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "put",
    description =
        "Stores a value. If none is given, reads it from standard input. Put -- before a"
            + " value that begins with -.")
final class PutCommand extends TxnOperation {

  private static final String ARGUMENTS =
      "put command needs 1 argument and input from stdin or 2 arguments";

  @Parameters(
      paramLabel = "KEY [VALUE]",
      hideParamSyntax = true,
      description = "The key, and its value.")
  private List<String> arguments;

  @Option(names = "--lease", paramLabel = "ID", description = "Attach the key to this lease.")
  private String lease = "0";

  @Option(names = "--prev-kv", description = "Print the previous value.")
  private boolean previous;

  @Option(names = "--ignore-value", description = "Keep the current value; the key must exist.")
  private boolean ignoreValue;

  @Option(names = "--ignore-lease", description = "Keep the current lease; the key must exist.")
  private boolean ignoreLease;

  /** For {@link FastCommandPath}. */
  static PutCommand of(List<String> arguments) {
    PutCommand command = new PutCommand();
    command.arguments = arguments;
    return command;
  }

  @Override
  public Integer call() {
    PutResponse response = write(KVGrpc.getPutMethod(), request(this::input));
    return print(
        CommandOutput.of(response)
            .simple(() -> simple(response))
            .fields(() -> fields(new FieldsOutput(), response)));
  }

  @Override
  RequestOp operation() {
    PutRequest request =
        request(
            () -> {
              throw new UserError(UserError.BAD_ARGS, ARGUMENTS);
            });
    return RequestOp.newBuilder().setRequestPut(request).build();
  }

  /**
   * @param missing gives the value if the arguments have none
   */
  private PutRequest request(Supplier<ByteString> missing) {
    List<String> given = orEmpty(arguments);
    if (given.isEmpty() || given.size() > 2) {
      throw new UserError(UserError.BAD_ARGS, ARGUMENTS);
    }
    if (ignoreValue && given.size() > 1) {
      throw new UserError(
          UserError.BAD_ARGS, "put command needs only 1 argument when 'ignore-value' is set");
    }
    return PutRequest.newBuilder()
        .setKey(bytes(given.get(0)))
        .setValue(value(given, missing))
        .setLease(hexId(lease, "lease ID"))
        .setPrevKv(previous)
        .setIgnoreValue(ignoreValue)
        .setIgnoreLease(ignoreLease)
        .build();
  }

  private ByteString value(List<String> given, Supplier<ByteString> missing) {
    if (ignoreValue) {
      return ByteString.EMPTY;
    }
    return given.size() == 2 ? bytes(given.get(1)) : missing.get();
  }

  private ByteString input() {
    return ByteString.copyFrom(terminal().readAll(), StandardCharsets.ISO_8859_1);
  }

  private List<String> simple(PutResponse response) {
    if (!response.hasPrevKv()) {
      return List.of("OK");
    }
    KeyValue before = response.getPrevKv();
    return List.of("OK", shown(before.getKey()), shown(before.getValue()));
  }

  static FieldsOutput fields(FieldsOutput fields, PutResponse response) {
    fields.header(response.getHeader());
    return response.hasPrevKv() ? fields.keyValue("Prev", response.getPrevKv()) : fields;
  }
}
