package dev.balsa.tools.balsactl;

import dev.balsa.programs.Etcdctl.Output;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares results as scripts see them, apart from the documented differences. */
final class ListedDifferences {

  /** What differs between two runs of the same program, too. */
  private static final List<Pattern> VARYING =
      List.of(
          Pattern.compile("[0-9.]+(ns|µs|ms|s)\\b(?!\\))|remaining\\(\\d+s\\)|[0-9.]+ kB|\\d+%"),
          Pattern.compile(
              "\"(TTL|ttl|dbSize\\w*|DBSize\\w*|raft\\w*Index|Raft\\w*Index)\" ?: ?\\d+"),
          Pattern.compile("(?<=false[ ,│]{1,20}\\d[ ,│]{1,20})\\d+[ ,│]+\\d+"),
          Pattern.compile("\\b[0-9a-f]{13,20}\\b|(?<=[│|]) +|─+|-{3,}| +(?=[│|])|(?<=Member) +"));

  /** The messages that scripts look for. */
  private static final Pattern PHRASE =
      Pattern.compile(
          "etcdserver: [a-z][a-zA-Z:, ]*[a-z]|context (deadline exceeded|canceled)|is unhealthy"
              + "|unhealthy cluster|watch was canceled|not supported as output format");

  /** Errors that cobra reports before the command runs. */
  private static final Pattern WRONG_USAGE =
      Pattern.compile(
          "Usage:|--help' for usage|strconv.ParseInt|Error: (KeyFile and|open |empty string)");

  /** Of a repeated flag, only the last value counts. */
  private static final Pattern NAMES_A_CLUSTER =
      Pattern.compile("(?s)'--initial-cluster(=|' ')[^'](?!.*'--initial-cluster['=])");

  /** Lines that balsactl accepts, although etcdctl refuses them. */
  private static final Pattern STILL_ACCEPTED =
      Pattern.compile(
          "conflicting environment variable|unknown shorthand flag: '\\d'|is only for `--write-out"
              + "|`--keys-only` and `--count-only`|getMin\\w+Rev|marshal unsupported for type"
              + "|invalid argument \"\" for .*ParseBool|not supported as output format"
              + "|unsupported output format|needs 1 argument and input from stdin"
              + "|ParseUint: parsing \"[-+]\\d+\": invalid"
              + "|empty password|passwords are different|RangeStream does not|error reading watch request line");

  /** Lines that etcd's tools accept in part, or with a value that they ignore. */
  private static final Pattern REFUSED =
      Pattern.compile(
          "surplus|Unmatched argument|needs 1 argument and input|needs one argument as key"
              + "|bad number of arguments|as its argument|unknown command|no password was given"
              + "|set by an environment variable|expected a duration");

  /** The header of events in {@code -w protobuf}. */
  private static final Pattern BINARY_WATCH_HEADER =
      Pattern.compile("(?s)\n.(?:\\x08.{1,10}\\x10.{1,10})?\\x18.(?: .)?(?=Z)");

  /** The random lease of a key in {@code -w protobuf}, at the end of the key-value. */
  private static final Pattern BINARY_LEASE =
      Pattern.compile("0\\P{ASCII}{1,9}\\p{ASCII}(?= \\x01)");

  private ListedDifferences() {}

  static String withoutVarying(String text) {
    for (Pattern varying : VARYING) {
      text = varying.matcher(text).replaceAll("#");
    }
    return text;
  }

  /** Whether balsactl is known to end this line otherwise, so that nothing can be compared. */
  static boolean endsOtherwise(GeneratedLine line, Output etcd, Output ours) {
    boolean wrongUsage = ours.exit() == 128 || ours.exit() == 2;
    boolean inTransaction =
        etcd.err().contains("invalid txn request")
            && Pattern.compile("\\s['\"]?-\\d|--[\\w\\\\-]+=['\"]?\\s").matcher(etcd.err()).find();
    boolean repeatedUrls =
        line.words().stream().filter(word -> word.startsWith("--peer-urls")).count() > 1;
    boolean needsLess =
        line.command().equals("endpoint health")
            ? etcd.toString().contains("user name is empty")
            : line.command().equals("auth enable") && etcd.err().contains("already exists");
    return repeatedUrls
        || needsLess
        || (line.toString().contains("$DOWN") && etcd.exit() == 2 && hasFailedToLogIn(etcd, ours))
        || (line.command().equals("lease keep-alive") && isSilent(etcd) && isDenied(ours))
        || (ours.exit() == 0 && becomesAWatch(line, etcd))
        || (List.of(0, 4).contains(ours.exit()) && line.toString().contains("$DOWN,"))
        || (etcd.err().contains("flag: time: ") && repeatsADuration(line))
        || (line.command().matches("endpoint .*|defrag|move-leader|snapshot save")
            && hasIdleEndpoint(line))
        || (etcd.err().matches("(?s).*Error: (open|empty string) .*")
            && line.words().get(0).contains("http://"))
        || (line.command().matches("snapshot (status|restore)|hashkv")
            && isOfBalsautl(line, etcd, ours))
        || (line.command().startsWith("lease") && line.toString().contains("protobuf"))
        || namesAnotherMistake(etcd, ours)
        || (etcd.exit() != 0 && (STILL_ACCEPTED.matcher(etcd.err()).find() || inTransaction))
        || (wrongUsage && etcd.exit() != ours.exit() && REFUSED.matcher(ours.err()).find())
        || (wrongUsage && etcd.exit() == 1 && WRONG_USAGE.matcher(etcd.err()).find());
  }

  /** Whether only etcdctl has given up because one endpoint was down when it logged in. */
  private static boolean hasFailedToLogIn(Output etcd, Output ours) {
    return etcd.err().matches("(?s).*Auth/Authenticate.*Error: context deadline exceeded.*")
        && ours.exit() == 1
        && !ours.out().isEmpty();
  }

  private static boolean isSilent(Output etcd) {
    return etcd.exit() == 143 && etcd.out().isEmpty();
  }

  private static boolean isDenied(Output ours) {
    return ours.exit() == 2 && ours.err().matches("(?s).*(user name is empty|permission denied).*");
  }

  /**
   * In {@code --prefix get watch}, both programs take {@code get} for the key of a watch. etcdctl
   * refuses that if no word follows.
   */
  private static boolean becomesAWatch(GeneratedLine line, Output etcd) {
    return hasKeyBeforeWatch(line) && etcd.err().contains("bad number of arguments");
  }

  private static boolean hasKeyBeforeWatch(GeneratedLine line) {
    return line.toString().matches("(?s).*'--[a-z-]+' '" + line.command() + "' 'watch'.*");
  }

  private static boolean repeatsADuration(GeneratedLine line) {
    return line.toString().matches("(?s).*'(--[a-z-]*time(out)?)['=].*'\\1['=].*");
  }

  /** Whether an endpoint is empty, repeated or padded, which etcdctl tries as it is. */
  private static boolean hasIdleEndpoint(GeneratedLine line) {
    return line.toString().matches("(?s).*\\$HERE(,['\\s]|.*\\$HERE).*");
  }

  /** The differences in wrong usage, damaged files and the default cluster. */
  private static boolean isOfBalsautl(GeneratedLine line, Output etcd, Output ours) {
    boolean ownDefault =
        ours.exit() == 0
            && etcd.err().matches("(?s).*Error: .*initial.cluster.*")
            && !NAMES_A_CLUSTER.matcher(line.toString()).find();
    if (ownDefault || (etcd.err().startsWith("panic: ") && ours.exit() == 1)) {
      return true;
    }
    boolean bothRefuse = etcd.exit() == 128 || etcd.exit() == 4;
    return (ours.exit() == 2 && (bothRefuse || ours.err().contains("'--write-out'")))
        || (etcd.exit() == 0 && ours.err().contains("the file has only 0 bytes"));
  }

  /** Whether both programs refuse a line with several mistakes, each for another one. */
  private static boolean namesAnotherMistake(Output etcd, Output ours) {
    if (etcd.exit() == 5 && ours.exit() == 5) { // balsactl looks at a snapshot's file first
      return ours.err().contains("is a directory; name a file");
    }
    if (etcd.exit() == 2 && ours.exit() == 3) { // balsactl reads a transaction before it logs in
      return etcd.err().contains("authentication failed")
          && ours.err().matches("(?s).*(txn|malformed comparison).*");
    }
    if (etcd.exit() == 128 && ours.exit() == 1) { // and at a member's URLs before the TLS files
      return etcd.err().contains("empty string") && ours.err().contains("member URLs are invalid");
    }
    Matcher theirs = Pattern.compile("Error: (.{0,16})").matcher(etcd.err());
    return List.of(3, 4, 128).contains(etcd.exit())
        && List.of(3, 4, 5, 128).contains(ours.exit())
        && theirs.find()
        && !ours.err().contains(theirs.group(1));
  }

  /** The name of what differs; null if nothing does. */
  static String difference(GeneratedLine line, Output etcd, Output ours) {
    boolean lasts = line.command().matches("watch|lease keep-alive") || hasKeyBeforeWatch(line);
    boolean stoppedWatch = lasts && etcd.exit() == 143;
    if (ours.exit() != (stoppedWatch ? 0 : etcd.exit())) {
      return "exit code";
    } else if (!comparable(line, etcd.out()).equals(comparable(line, ours.out()))) {
      return "standard output";
    }
    String said =
        etcd.err()
            .replaceAll(
                "(?m)^(\\{\"level\"|\\S+\\t(info|warn)\\t|Warning: Keys between|stty: ).*\n", "");
    for (Matcher phrase = PHRASE.matcher(said); phrase.find(); ) {
      if (!ours.err().contains(phrase.group())) {
        return "phrase " + phrase.group();
      }
    }
    return said.isEmpty() == ours.err().isEmpty() ? null : "standard error";
  }

  /** The standard output, without what varies or is listed. */
  static String comparable(GeneratedLine line, String out) {
    String text = withoutVarying(out);
    text = text.replaceAll("(Type p|P)assword( of .*)?: \n", "");
    if (line.command().equals("snapshot restore")) {
      return "";
    } else if (line.command().equals("watch")) {
      text = BINARY_WATCH_HEADER.matcher(text).replaceAll("");
      return text.replaceAll(
          "\"Header\":\\{.*?}|\"(ClusterID|MemberID|RaftTerm|Revision)\" .*\n", "");
    } else if (line.command().matches("elect|lock") && line.toString().contains("protobuf")) {
      return BINARY_LEASE.matcher(text).replaceAll("#");
    } else if (line.command().matches("elect|lock")) {
      return text.replaceAll("\"key\":\"[^\"]*\"|(\\\\x..){16,}", "#");
    } else if (line.command().matches("member .*|endpoint health|lease list")) {
      return String.join(
          "\n",
          text.lines()
              .flatMap(Pattern.compile("[,{}\"\\[\\]]")::splitAsStream)
              .filter(part -> !part.isEmpty())
              .sorted()
              .toList());
    }
    return text;
  }
}
