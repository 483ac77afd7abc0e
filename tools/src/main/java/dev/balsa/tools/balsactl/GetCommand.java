package dev.balsa.tools.balsactl;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.server.state.history.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code balsactl get}. */
@Command(name = "get", description = "Prints a key, or the keys of a range [key, range_end).")
final class GetCommand extends TxnOperation {

  @Mixin private KeyArguments keys;

  @Option(names = "--rev", paramLabel = "REVISION", description = "Read the keys at this revision.")
  private long revision;

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description = "Read the keys at this point in time: " + Moment.EXAMPLES + ".")
  private String moment;

  @Option(names = "--limit", paramLabel = "COUNT", description = "Maximum number of keys.")
  private long limit;

  @Option(names = "--order", paramLabel = "ORDER", description = "ASCEND or DESCEND.")
  private String order = "";

  @Option(
      names = "--sort-by",
      paramLabel = "WHAT",
      description = "CREATE, KEY, MODIFY, VALUE or VERSION.")
  private String sortBy = "";

  @Option(
      names = "--consistency",
      paramLabel = "l|s",
      description =
          "l for linearizable (the default), or s for serializable: the data of this "
              + "member, which may be stale.")
  private String consistency = "l";

  @Option(
      names = "--min-mod-rev",
      paramLabel = "REVISION",
      description = "Minimum modification revision.")
  private long minModRevision;

  @Option(
      names = "--max-mod-rev",
      paramLabel = "REVISION",
      description = "Maximum modification revision.")
  private long maxModRevision;

  @Option(
      names = "--min-create-rev",
      paramLabel = "REVISION",
      description = "Minimum creation revision.")
  private long minCreateRevision;

  @Option(
      names = "--max-create-rev",
      paramLabel = "REVISION",
      description = "Maximum creation revision.")
  private long maxCreateRevision;

  @Option(
      names = "--stream",
      description =
          "Fetch the keys in pages to keep responses small; only with the default sort order.")
  private boolean stream;

  @Option(names = "--keys-only", description = "Print the keys only.")
  private boolean keysOnly;

  @Option(
      names = "--count-only",
      description = "Print the number of keys only (with -w fields or json).")
  private boolean countOnly;

  @Option(
      names = "--print-value-only",
      description = "Print the values only, with the simple format.")
  private boolean valueOnly;

  /** For {@link FastCommandPath}. */
  static GetCommand of(List<String> arguments, List<String> switches) {
    GetCommand command = new GetCommand();
    command.keys = KeyArguments.of(arguments, switches.contains("--prefix"));
    command.keysOnly = switches.contains("--keys-only");
    command.valueOnly = switches.contains("--print-value-only");
    return command;
  }

  @Override
  public Integer call() {
    RangeResponse response = new MomentResolver(this).reading(() -> read(request()));
    return print(
        CommandOutput.of(response)
            .simple(() -> simple(response))
            .fields(() -> fields(new FieldsOutput(), response)));
  }

  private RangeResponse read(RangeRequest request) {
    return stream
        ? RangeParts.read(request, part -> read(KVGrpc.getRangeMethod(), part))
        : read(KVGrpc.getRangeMethod(), request);
  }

  @Override
  RequestOp operation() {
    return RequestOp.newBuilder().setRequestRange(request()).build();
  }

  private RangeRequest request() {
    Ranges range = keys.range("get");
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setRevision(revision(range))
            .setLimit(limit)
            .setKeysOnly(keysOnly)
            .setCountOnly(countOnly)
            .setMinModRevision(Math.max(0, minModRevision))
            .setMaxModRevision(Math.max(0, maxModRevision))
            .setMinCreateRevision(Math.max(0, minCreateRevision))
            .setMaxCreateRevision(Math.max(0, maxCreateRevision))
            .setSortTarget(target())
            .setSortOrder(sortOrder());
    switch (consistency) {
      case "l" -> {}
      case "s" -> request.setSerializable(true);
      default -> throw unknown("unknown consistency flag \"" + consistency + "\"");
    }
    return request.build();
  }

  private long revision(Ranges range) {
    if (moment == null) {
      return revision;
    }
    if (revision != 0) {
      throw new UserError(UserError.BAD_ARGS, "--at and --rev cannot be used together");
    }
    return new MomentResolver(this).revision("--at", moment, range);
  }

  private RangeRequest.SortOrder sortOrder() {
    return switch (order.toUpperCase(Locale.ROOT)) {
      case "" -> RangeRequest.SortOrder.NONE;
      case "ASCEND" -> RangeRequest.SortOrder.ASCEND;
      case "DESCEND" -> RangeRequest.SortOrder.DESCEND;
      default -> throw unknown("bad sort order " + order);
    };
  }

  private RangeRequest.SortTarget target() {
    return switch (sortBy.toUpperCase(Locale.ROOT)) {
      case "", "KEY" -> RangeRequest.SortTarget.KEY;
      case "CREATE" -> RangeRequest.SortTarget.CREATE;
      case "MODIFY" -> RangeRequest.SortTarget.MOD;
      case "VALUE" -> RangeRequest.SortTarget.VALUE;
      case "VERSION" -> RangeRequest.SortTarget.VERSION;
      default -> throw unknown("bad sort target " + sortBy);
    };
  }

  private static UserError unknown(String what) {
    return new UserError(UserError.BAD_FEATURE, what);
  }

  private List<String> simple(RangeResponse response) {
    List<String> lines = new ArrayList<>();
    if (countOnly) {
      lines.add(Long.toString(response.getCount()));
    }
    for (KeyValue kv : response.getKvsList()) {
      if (!valueOnly) {
        lines.add(shown(kv.getKey()));
      }
      lines.add(shown(kv.getValue()));
    }
    return lines;
  }

  static FieldsOutput fields(FieldsOutput fields, RangeResponse response) {
    fields.header(response.getHeader());
    response.getKvsList().forEach(kv -> fields.keyValue("", kv));
    return fields.add("More", response.getMore()).add("Count", response.getCount());
  }
}
