package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.RequestOp;
import dev.balsa.tools.grammar.CommandGrammar;
import dev.balsa.tools.grammar.ParsedLine;
import dev.balsa.tools.output.FailureText;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Parses the lines of a transaction, which are octets: conditions and requests. */
final class TxnText {

  private static final Pattern BEFORE_KEY = Pattern.compile("([^\"(]*)\\(\\s*[\"`]");
  private static final Pattern AFTER_KEY =
      Pattern.compile("\\s*\\)\\s*(!=|[<>=])\\s*(\".*\"|`.*`)", Pattern.DOTALL);

  private final BalsaCtl ctl;
  private final CommandLine requests =
      ParsedLine.prepare(
          new CommandLine(CommandSpec.create().name("txn"))
              .addSubcommand(new PutCommand())
              .addSubcommand(new GetCommand())
              .addSubcommand(new DelCommand()));

  TxnText(BalsaCtl ctl) {
    this.ctl = ctl;
  }

  /** Parses {@code value("key") = "text"}; the part before the parenthesis may be one letter. */
  Compare compare(String line) {
    Matcher before = BEFORE_KEY.matcher(line);
    int open = before.lookingAt() ? before.end() - 1 : -1;
    int close = open < 0 ? -1 : closingQuote(line, open);
    Matcher after = AFTER_KEY.matcher(line).region(close + 1, line.length());
    if (close < 0 || !after.matches()) {
      throw invalid("malformed comparison", line, "expected the form value(\"key\") = \"text\"");
    }
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(unquoted(line.substring(open, close + 1)))
            .setResult(result(after.group(1)));
    ByteString value = unquoted(after.group(2));
    try {
      switch (before.group(1).strip()) {
        case "ver", "version" ->
            compare.setTarget(Compare.CompareTarget.VERSION).setVersion(number(value));
        case "c", "create" ->
            compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(number(value));
        case "m", "mod" ->
            compare.setTarget(Compare.CompareTarget.MOD).setModRevision(number(value));
        case "val", "value" -> compare.setTarget(Compare.CompareTarget.VALUE).setValue(value);
        case "lease" ->
            compare
                .setTarget(Compare.CompareTarget.LEASE)
                .setLease(Long.parseUnsignedLong(value.toStringUtf8(), 16));
        default -> throw invalid("malformed comparison", line, "unknown target " + before.group(1));
      }
    } catch (NumberFormatException e) {
      throw invalid("invalid txn compare request", line, "expected a number");
    }
    return compare.build();
  }

  private static int closingQuote(String line, int open) {
    return line.charAt(open) == '`'
        ? line.indexOf('`', open + 1)
        : InputWords.closingQuote(line, open);
  }

  private static ByteString unquoted(String quoted) {
    String inner = quoted.substring(1, quoted.length() - 1);
    return quoted.startsWith("`") ? InputWords.bytes(inner) : InputWords.unescaped(inner);
  }

  private static Compare.CompareResult result(String operator) {
    return switch (operator) {
      case "=" -> Compare.CompareResult.EQUAL;
      case "!=" -> Compare.CompareResult.NOT_EQUAL;
      case "<" -> Compare.CompareResult.LESS;
      default -> Compare.CompareResult.GREATER;
    };
  }

  private static long number(ByteString text) {
    return Long.parseLong(text.toStringUtf8());
  }

  /** Parses a line as the command {@code put}, {@code get} or {@code del}, with all its flags. */
  RequestOp request(String line) {
    List<String> words = InputWords.split(line);
    if (words.size() < 2) {
      throw invalid("invalid txn compare request", line, "expected put, get or del, and a key");
    }
    try {
      ParsedLine parsed = CommandGrammar.PLAIN.parse(requests, words);
      if (parsed.path().isEmpty()) {
        throw invalid("invalid txn request", line, "expected put, get or del");
      }
      TxnOperation command =
          requests.parseArgs(parsed.words()).subcommand().commandSpec().commandLine().getCommand();
      command.use(ctl);
      return command.operation();
    } catch (ParameterException e) {
      throw invalid("invalid txn request", line, FailureText.plain(e.getMessage()));
    }
  }

  private static UserError invalid(String what, String line, String why) {
    return new UserError(
        UserError.BAD_INPUT, what + ": " + InputWords.shown(line) + " (" + why + ")");
  }
}
