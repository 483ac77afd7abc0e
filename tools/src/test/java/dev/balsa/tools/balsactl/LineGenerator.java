package dev.balsa.tools.balsactl;

import dev.balsa.tools.balsactl.HelpFlags.Flag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Generates command lines from the help of etcd's tools, with ordinary and odd values. Addresses
 * and files are placeholders that {@link ScratchEtcd} fills in, and no line can reach a default
 * one.
 */
final class LineGenerator {

  /**
   * The values of arguments and flags. Ordinary ones come first, odd ones after {@code ||}; {@code
   * _} is the empty value.
   */
  private static final Map<String, String> VALUES =
      table(
          """
          key: a|b|dir/|dir/1|dir/2|z|put|watch || _|Århus|a b|-|@a|k=v|"q"|${user.home}|<&>|true|lock
          value: 1|two|{"a":"b"} || _|-5|--x|é\\n|a b|'|--|%s|Å😀
          lease: 64|c8|0 || ff|_|-1|0x64|064|xyz|+64|C8
          number: 1|2|3|5|9 || 0|-1|_|0x3|1_0|+2|1.5|ten|99999|99999999999999999999
          ttl: 600|900 || 0x10|-|ten|_|+700|9000000001
          user: alice|bob|carol:c|root || _|a b|:p|é|dan:d:d
          role: readers|writers|root || _|a b|é
          type: read|write|readwrite || READ|rw|_
          member: $ID|1f || _|xyz|-1
          version: 3.5|3.7 || _|x|3
          file: $DIR/saved.db || $DIR/empty|$DIR/none/saved.db|$DIR//saved.db
          snapshot: $DIR/given.db || $DIR/none.db|$DIR/empty|$DIR/in
          program: true|false || $DIR/none
          boolean: true|false || 1|0|t|F|TRUE|False|yes|_
          duration: 5s|1m|1.5s || 0s|0|+4s|.9m|1m30s|5|_|1d|-1s
          --command-timeout: 3s|2500ms || +3s|0.05m|5|_|1d
          --write-out: simple|json|fields|table || protobuf|yaml|_|JSON
          --endpoints: $HERE|http://$HERE || $HERE,|$HERE,$HERE|$PORT|$HERE, $HERE|"$HERE"|$HERE,$DOWN
          --consistency: l|s || _|S|x
          --order: ASCEND|DESCEND || descend|_|up
          --sort-by: KEY|CREATE|MODIFY|VALUE|VERSION || key|_|mod
          --user: root:r|alice:a || _|root:wrong|nobody:x
          --password: _ || r
          --new-user-password: secret || _|a:b|-x
          --auth-jwt-token: _ || _
          --discovery-srv: _ || _
          --discovery-srv-name: _ || x
          --cacert: _ || $DIR/none
          --cert: _ || $DIR/none
          --key: _ || $DIR/none
          --debug: false || 0|F
          --insecure-transport: true || 1|T
          --insecure-skip-tls-verify: false || 0|f
          --max-request-bytes: 0|100000 || -1|0x10000|x
          --max-recv-bytes: 0|1000000 || -1|1_000_000|x
          --peer-urls: http://$DOWN || _|x|http://$DOWN,
          --data-dir: $DIR/restored || $DIR/empty|$DIR/in
          --wal-dir: $DIR/wal || _
          --name: default || m1|_
          --initial-cluster: default=http://localhost:2380 || x|_|m1=http://localhost:2380
          --initial-advertise-peer-urls: http://localhost:2380 || x|_|http://localhost:2381
          --initial-cluster-token: token || _|a b
          """);

  /** The arguments of each command; those with {@code ?} are optional. */
  private static final Map<String, String> ARGUMENTS =
      table(
          """
          put: key value
          get: key key?
          del: key key?
          watch: key key?
          compaction: number
          lock: key program
          elect: key value
          lease grant: ttl
          lease revoke: lease
          lease timetolive: lease
          lease keep-alive: lease
          member add: user
          member remove: member
          member update: member
          member promote: member
          move-leader: member
          downgrade validate: version
          downgrade enable: version
          role add: role
          role delete: role
          role get: role
          role grant-permission: role type key key?
          role revoke-permission: role key key?
          user add: user
          user delete: user
          user get: user
          user passwd: user
          user grant-role: user role
          user revoke-role: user role
          snapshot save: file
          snapshot status: snapshot
          snapshot restore: snapshot
          hashkv: snapshot
          """);

  /** They describe the program itself, need other servers or directories, or run for minutes. */
  private static final String LEFT_OUT = "help|options|completion|version|check .*|make-mirror";

  private static final List<String> FREQUENT = List.of("get", "get", "put", "del", "txn", "txn");

  private final Random random;
  private final HelpFlags help;

  LineGenerator(Random random, HelpFlags help) {
    this.random = random;
    this.help = help;
  }

  private static Map<String, String> table(String text) {
    Map<String, String> table = new TreeMap<>();
    text.lines().map(line -> line.split(": ", 2)).forEach(row -> table.put(row[0], row[1]));
    return Collections.unmodifiableMap(table);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private String value(String kind) {
    String choices = VALUES.get(kind).split(" \\|\\| ", 2)[oneIn(5) ? 1 : 0];
    String value = any(List.of(choices.split("\\|", -1)));
    return value.equals("_") ? "" : value;
  }

  private String value(Flag flag) {
    if (VALUES.containsKey(flag.name())) {
      return value(flag.name());
    } else if (flag.type() == null) {
      return value("boolean");
    } else if (flag.type().contains("int")) {
      return value(flag.name().equals("--ttl") ? "ttl" : "number");
    }
    return value(flag.name().equals("--lease") ? "lease" : flag.type());
  }

  /** A flag with its value, in one of pflag's forms. */
  private List<String> typed(Flag flag) {
    boolean isShort = flag.shorthand() != null && random.nextBoolean();
    String name = isShort ? flag.shorthand() : flag.name();
    String value = value(flag);
    if (flag.type() == null) {
      return List.of(VALUES.containsKey(flag.name()) || oneIn(3) ? name + "=" + value : name);
    } else if (value.isEmpty() ? isShort || oneIn(2) : oneIn(2)) {
      return List.of(name, value);
    }
    return List.of(name + (isShort && oneIn(2) ? "" : "=") + value);
  }

  /** A line of etcdctl, which names its server in its first word or in a variable. */
  GeneratedLine ofEtcdctl(boolean needsLogin) {
    List<String> all =
        help.commands().keySet().stream().filter(name -> !name.matches(LEFT_OUT)).toList();
    String command = any(oneIn(2) ? FREQUENT : all);
    Map<String, String> variables = new TreeMap<>();
    List<String> words = new ArrayList<>();
    List<List<String>> flags = new ArrayList<>();
    if (oneIn(3)) {
      variables.put("ETCDCTL_ENDPOINTS", "$HERE");
    } else {
      words.add("--endpoints=" + value("--endpoints"));
    }
    if (needsLogin && !oneIn(10)) {
      words.add("--user=root:r");
    }
    for (Flag flag : help.global()) {
      boolean isFormat = flag.name().equals("--write-out");
      if (oneIn(isFormat ? 2 : flag.name().equals("--hex") ? 5 : 40)) {
        if (oneIn(4) && !flag.name().equals("--endpoints")) {
          variables.put(GlobalFlags.variable(flag.name()), value(flag));
        } else {
          flags.add(typed(flag));
        }
      }
    }
    if (command.equals("watch") && !oneIn(4)) {
      flags.add(List.of("--rev=" + value("number")));
    } else if (command.equals("member add")) {
      flags.add(List.of("--learner", "--peer-urls=" + value("--peer-urls")));
    }
    words.addAll(words(command, flags));
    String input =
        command.equals("txn") ? transaction() : any(List.of("p\np\n", "two words\n", ""));
    return new GeneratedLine(command, words, variables, input);
  }

  /** A line of etcdutl for a snapshot. */
  GeneratedLine ofEtcdutl() {
    String command = any(List.of("snapshot status", "snapshot restore", "hashkv"));
    List<List<String>> flags = new ArrayList<>();
    if (command.endsWith("restore")) {
      flags.add(typed(new Flag("--data-dir", null, "string")));
    }
    return new GeneratedLine(command, words(command, flags), Map.of(), "");
  }

  /**
   * The command, its arguments and some of its flags, with the flags anywhere before {@code --}.
   */
  private List<String> words(String command, List<List<String>> given) {
    List<List<String>> parts = new ArrayList<>();
    for (String name : command.split(" ", -1)) {
      parts.add(List.of(oneIn(12) ? abbreviated(name) : name));
    }
    int names = parts.size();
    List<String> arguments = arguments(command);
    int beforeDash =
        oneIn(10) && !command.equals("watch") ? random.nextInt(arguments.size() + 1) : -1;
    (beforeDash < 0 ? arguments : arguments.subList(0, beforeDash))
        .forEach(argument -> parts.add(List.of(argument)));
    List<Flag> own = help.commands().get(command);
    List<List<String>> flags = new ArrayList<>(given);
    for (int i = own.isEmpty() ? 0 : random.nextInt(Math.min(own.size(), 3) + 1); i > 0; i--) {
      flags.add(typed(any(own)));
    }
    if (!flags.isEmpty() && oneIn(10)) {
      flags.add(any(flags));
    } else if (oneIn(30)) {
      flags.add(List.of(any(List.of("--nonsense", "-x", "--pre", "---hex", "--nonsense=1"))));
    }
    int dash = parts.indexOf(List.of("--"));
    for (List<String> flag : flags) {
      int last = dash < 0 ? parts.size() : dash++;
      parts.add(
          oneIn(4) ? random.nextInt(last + 1) : names + random.nextInt(last - names + 1), flag);
    }
    if (beforeDash >= 0) {
      parts.add(List.of("--"));
      parts.add(arguments.subList(beforeDash, arguments.size()));
    }
    return parts.stream().flatMap(List::stream).toList();
  }

  /** Never so short that it could mean a command that is left out. */
  private String abbreviated(String name) {
    return name.substring(0, Math.min(name.length(), 2 + random.nextInt(name.length())));
  }

  private List<String> arguments(String command) {
    List<String> arguments = new ArrayList<>();
    for (String kind : ARGUMENTS.getOrDefault(command, "").split(" ", -1)) {
      if (kind.endsWith("?") ? oneIn(6) : !kind.isEmpty()) {
        arguments.add(value(kind.replace("?", "")));
      }
    }
    if (!arguments.isEmpty() && oneIn(15)) {
      arguments.remove(arguments.size() - 1);
    } else if (oneIn(40)) {
      arguments.add("surplus");
    }
    return arguments;
  }

  private String transaction() {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      String target = any(List.of("value", "val", "mod", "m", "create", "c", "ver", "version"));
      String operand = value(target.startsWith("val") ? "value" : "number");
      String operator = any(List.of("=", "!=", "<", ">"));
      text.append(
          "%s(%s) %s %s\n".formatted(target, quoted(value("key")), operator, quoted(operand)));
    }
    for (int part = 0; part < 2; part++) {
      text.append('\n');
      for (int i = random.nextInt(3); i > 0; i--) {
        List<String> words = words(any(List.of("put", "get", "del")), List.of());
        text.append(String.join(oneIn(8) ? " \t" : " ", words.stream().map(this::inLine).toList()));
        text.append(oneIn(10) ? "\r\n" : "\n");
      }
    }
    text.append('\n');
    return oneIn(15) ? text.substring(0, random.nextInt(text.length())) : text.toString();
  }

  private String inLine(String word) {
    if (word.matches("[^\\s'\"]+") && !oneIn(6)) {
      return word;
    }
    return word.contains("'") || oneIn(2) ? quoted(word) : "'" + word + "'";
  }

  private String quoted(String word) {
    String text = word.replace("\\", "\\\\").replace("\"", "\\\"");
    String first = any(List.of("a", "a", "\\x61", "\\141", "\\u0061"));
    return "\"" + text.replace("a", first).replace("é", oneIn(2) ? "é" : "\\u00e9") + "\"";
  }
}
