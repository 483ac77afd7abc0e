package dev.balsa.server.config;

import dev.balsa.api.HostLibrary;
import dev.balsa.client.pem.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Parser for {@code --config-file}: YAML whose keys are the names of flags, as in etcd.
 *
 * <pre>
 * name: m1
 * listen-client-urls: http://10.0.0.1:2379,http://127.0.0.1:2379
 * grpc-keepalive-min-time: 5000000000        # durations are nanoseconds, or have a unit: 5s
 * log-outputs: [stderr, /var/log/balsa.log]
 * client-transport-security:
 *   cert-file: /etc/balsa/server.crt         # --cert-file
 * peer-transport-security:
 *   cert-file: /etc/balsa/peer.crt           # --peer-cert-file
 * socket-options:
 *   reuse-port: true                         # --socket-reuse-port
 * </pre>
 *
 * <p>If one of etcd's keys occurs twice, the last one counts; {@code <<} merges the keys of an
 * anchor. The keys of {@link OwnSettings} mean what their writer meant, or the file is refused.
 */
final class ConfigFile {

  private static final HostLibrary YAML =
      new HostLibrary(
          "org.snakeyaml",
          "snakeyaml-engine",
          "3.0.1",
          () -> LoadSettings.builder().setAllowNonScalarKeys(true));

  /** Stands for a comma inside an element of a list. No flag or variable can contain it. */
  static final char COMMA_IN_NAME = '\0';

  /** Sections of the file, and the prefix that their keys have as flags. */
  private static final Map<String, String> MAPS =
      Map.of(
          "client-transport-security", "",
          "peer-transport-security", "peer-",
          "socket-options", "socket-",
          "discovery-config", "discovery-",
          "clienttlsinfo", "client-",
          "peertlsinfo", "peer-");

  /** Keys in these sections whose flags have another name. */
  private static final Map<String, String> NAMES =
      Map.of(
          "client-transport-security.allowed-cn", "balsa-client-cert-allowed-cn",
          "client-transport-security.allowed-hostname", "client-cert-allowed-hostname",
          "peer-transport-security.allowed-cn", "peer-cert-allowed-cn",
          "peer-transport-security.allowed-hostname", "peer-cert-allowed-hostname",
          "discovery-config.username", "discovery-user",
          "clienttlsinfo.crlfile", "client-crl-file",
          "peertlsinfo.crlfile", "peer-crl-file");

  /**
   * Keys of etcd's sections that have nothing to change in Balsa, by the names that they get here.
   */
  static final Set<String> WITHOUT_EFFECT =
      Set.of(
          "skip-client-san-verification",
          "discovery-max-request-bytes",
          "discovery-max-recv-bytes");

  /** Restrictions of TLS by the names of etcd's Go fields, with what to use instead. */
  private static final Map<String, String> UNSUPPORTED =
      Map.of(
          "clienttlsinfo.allowedcn", "client-transport-security.allowed-cn",
          "clienttlsinfo.allowedhostname", "client-transport-security.allowed-hostname",
          "clienttlsinfo.ciphersuites", "cipher-suites",
          "peertlsinfo.allowedcn", "peer-transport-security.allowed-cn",
          "peertlsinfo.allowedhostname", "peer-transport-security.allowed-hostname",
          "peertlsinfo.ciphersuites", "cipher-suites");

  /** The parser's descriptions of problems that contain nothing from the file. */
  private static final Pattern QUOTES_NOTHING =
      Pattern.compile(
          "[a-z ]+ are not allowed here|could not find expected ':'|found unexpected end of stream"
              + "|found character '.t.TAB.' .*|but found another document"
              + "|expected .*, but (found|got) '?<[a-z ]+>'?");

  /** Where a key ends if its writer has left out the space after the colon, or has written =. */
  private static final Pattern END_OF_NAME = Pattern.compile("[:=\\s].*", Pattern.DOTALL);

  /**
   * A value.
   *
   * @param text as for the flag, except for spellings that only files allow; null if the key of one
   *     of the {@link OwnSettings} has no value
   * @param line counted from 1
   */
  record Entry(String text, int line) {
    @Override
    public String toString() {
      return text;
    }
  }

  private final Map<String, Entry> entries = new LinkedHashMap<>();

  /** Why a restriction of TLS cannot be applied, by its key. */
  private final Map<String, String> unusable = new LinkedHashMap<>();

  private final SettingsReader settings = new SettingsReader();

  private final OwnValueCheck ownValues;

  private ConfigFile(OwnValueCheck ownValues) {
    this.ownValues = ownValues;
  }

  /**
   * Reads a file into values by flag name, in the order of the file.
   *
   * @throws ConfigException if it cannot be read, or is not a YAML map
   */
  static Map<String, Entry> read(Path file) {
    YAML.require();
    String text = ConfigText.read(file);
    // A template's {{ placeholder }} has a map as its key. The parser would not say where it is.
    LoadSettings yaml =
        LoadSettings.builder().setLabel(file.toString()).setAllowNonScalarKeys(true).build();
    Optional<MappingNode> root = root(file, text, yaml);
    ConfigFile read = new ConfigFile(new OwnValueCheck(text, new Parse(yaml).parseString(text)));
    Map<String, Node> keys = root.map(read::fields).orElse(Map.of());
    keys.forEach(
        (key, value) -> {
          if (MAPS.containsKey(key)) {
            read.addMap(key, key, value);
          } else if (!key.equals("hostwhitelist")) {
            read.add(key, key, value);
          }
        });
    if (keys.get("hostwhitelist") instanceof MappingNode hosts && !read.isOn("host-whitelist")) {
      String names = String.join(",", read.fields(hosts).keySet());
      read.entries.put("host-whitelist", new Entry(names, lineOf(hosts)));
    }
    read.unusable.forEach(read::refuseWithTls);
    String allowedNames = ClientTlsSettings.CLIENT_CERT_ALLOWED_CN.name();
    if (!keys.containsKey(allowedNames) && !read.isOn("cert-file") && !read.isOn("auto-tls")) {
      read.entries.remove(allowedNames); // etcd ignores its allowed-cn without TLS
    }
    return read.entries;
  }

  /** Ignoring a restriction would admit too much, but only on a port that has TLS. */
  private void refuseWithTls(String path, String reason) {
    String side = path.startsWith("peer") ? "peer-" : "";
    if (isOn(side + "cert-file") || isOn(side + "auto-tls")) {
      throw new ConfigException("error parsing --config-file: " + reason);
    }
  }

  private boolean isOn(String flag) {
    Entry entry = entries.get(flag);
    return entry != null
        && entry.text() != null
        && !List.of("", "false")
            .contains(YamlValueNormalizer.asFlag(settings.find(flag), entry.text()));
  }

  private static Optional<MappingNode> root(Path file, String text, LoadSettings settings) {
    Node root;
    try {
      root = new Compose(settings).composeString(text).orElse(null);
    } catch (MarkedYamlEngineException e) { // its message quotes the line, which may have a secret
      throw new ConfigException(
          "error parsing --config-file: "
              + problemOf(e)
              + at(e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(0)));
    } catch (YamlEngineException e) {
      String reason = e.getMessage().strip().replaceAll("\\s*\n\\s*", " ");
      throw new ConfigException("error parsing --config-file: " + reason);
    }
    if (root == null || isNull(root)) {
      return Optional.empty();
    }
    if (root instanceof MappingNode map) {
      return Optional.of(map);
    }
    throw new ConfigException("error parsing --config-file: " + file + " is not a map of settings");
  }

  private static String problemOf(MarkedYamlEngineException e) {
    if (QUOTES_NOTHING.matcher(e.getProblem()).matches()) {
      return e.getProblem();
    }
    return (e.getProblem().startsWith("found undefined alias")
            ? "YAML reads a leading * as an alias, and no anchor has this name; "
            : "a character has a special meaning in YAML; ")
        + OwnValueCheck.QUOTE;
  }

  /**
   * Returns the values by lower-case key, because etcd ignores case. Explicit keys override merged
   * ones.
   */
  private Map<String, Node> fields(MappingNode map) {
    Map<String, Node> own = new LinkedHashMap<>();
    Map<String, Node> takenOver = new LinkedHashMap<>();
    String previous = "";
    for (NodeTuple each : map.getValue()) {
      String key =
          each.getKeyNode() instanceof ScalarNode name
              ? name.getValue().toLowerCase(Locale.ROOT)
              : "?";
      if (isOwn(previous) && isBare(each)) {
        throw refusal(
            previous,
            "YAML ends it at a comma or at the end of its line; " + OwnValueCheck.QUOTE,
            each.getKeyNode());
      } else if (key.equals("<<")) {
        sources(each.getValueNode()).forEach(from -> fields(from).forEach(takenOver::putIfAbsent));
      } else {
        Node earlier = own.put(key, each.getValueNode());
        if (earlier != null && isOwn(key)) {
          throw givenTwice(key, lineOf(earlier), each.getValueNode());
        }
      }
      previous = key;
    }
    takenOver.forEach(own::putIfAbsent);
    return own;
  }

  private boolean isOwn(String flag) {
    return OwnSettings.has(settings.find(flag));
  }

  /** Whether a key has no colon after it, like b in <code>{key: a,b}</code>. */
  private static boolean isBare(NodeTuple entry) {
    return entry.getValueNode() instanceof ScalarNode value
        && value.getValue().isEmpty()
        && value
            .getEndMark()
            .map(Mark::getIndex)
            .equals(entry.getKeyNode().getEndMark().map(Mark::getIndex));
  }

  private static ConfigException givenTwice(String key, int firstLine, Node second) {
    return refusal(
        key, "it is also set in line %d; remove one of them".formatted(firstLine), second);
  }

  private static ConfigException refusal(String key, String problem, Node node) {
    return new ConfigException(
        "error parsing --config-file: " + key + ": " + problem + at(lineOf(node)));
  }

  private static List<MappingNode> sources(Node node) {
    List<Node> all = node instanceof SequenceNode list ? list.getValue() : List.of(node);
    return all.stream()
        .filter(MappingNode.class::isInstance)
        .map(MappingNode.class::cast)
        .filter(map -> !map.isRecursive())
        .toList();
  }

  /**
   * @param parent the key of the map itself, which may be nested in the section
   */
  private void addMap(String key, String parent, Node value) {
    if (isNull(value)) {
      return;
    }
    if (!(value instanceof MappingNode map)) {
      throw new ConfigException(
          "error parsing --config-file: " + key + " must be a map" + at(lineOf(value)));
    }
    fields(map)
        .forEach(
            (name, inner) -> {
              if (key.equals("discovery-config") && inner instanceof MappingNode) {
                addMap(key, name, inner); // client, with secure and auth inside
              } else if (parent.equals("auth") && name.equals("token")) {
                add(key + ".auth.token", key + ".auth.token", inner); // not the cluster's token
              } else {
                String path = key + "." + name;
                add(NAMES.getOrDefault(path, MAPS.get(key) + name), path, inner);
              }
            });
  }

  private void checkSupported(String path, Node value) {
    boolean isEmpty =
        value instanceof ScalarNode scalar
            ? scalar.getValue().isEmpty() || isNull(value)
            : value instanceof CollectionNode<?> several && several.getValue().isEmpty();
    if (UNSUPPORTED.containsKey(path) && !isEmpty) {
      unusable.put(
          path,
          "%s is not supported; use %s%s"
              .formatted(path, UNSUPPORTED.get(path), at(lineOf(value))));
    }
  }

  private void add(String flag, String path, Node value) {
    checkSupported(path, value);
    if (isOwn(flag) && entries.containsKey(flag) && !isNull(value)) {
      throw givenTwice(path, entries.get(flag).line(), value);
    } else if (isOwn(flag) && !NAMES.containsKey(path)) { // those are etcd's keys
      Optional<String> problem = ownValues.problem(settings.find(flag), value);
      if (problem.isPresent()) {
        throw refusal(path, problem.get(), value);
      } else if (isNull(value)) {
        entries.put(flag, new Entry(null, lineOf(value)));
      }
    }
    // Not for peers: running clusters rely on ["a,b"] admitting both a and b.
    if (flag.equals(ClientTlsSettings.CLIENT_CERT_ALLOWED_CN.name())
        && value instanceof SequenceNode list) {
      checkNoEmptyName(path, list);
      List<String> names =
          list.getValue().stream()
              .map(each -> text(path, each).replace(',', COMMA_IN_NAME))
              .toList();
      entries.put(flag, new Entry(String.join(",", names), lineOf(value)));
    } else if (!isNull(value) || (!isOwn(flag) && isOwn(nameIn(flag)))) {
      // An unknown key may hold anything: files keep their anchors there.
      String text = settings.isKnown(flag) ? text(path, value) : "";
      entries.put(flag, new Entry(text, lineOf(value)));
      addMisplacedKeys(path, value);
    }
  }

  /** Returns an unknown key without the value that may be attached to it. */
  static String nameIn(String key) {
    return END_OF_NAME.matcher(key).replaceFirst("");
  }

  /** One of Balsa's own keys in an unknown section counts as an unknown key, which is refused. */
  private void addMisplacedKeys(String path, Node value) {
    if (value instanceof MappingNode section && value.getAnchor().isEmpty()) {
      fields(section).forEach((key, inner) -> addIfMisplaced(path + "." + key, inner));
    }
  }

  private void addIfMisplaced(String path, Node value) {
    if (value.getAnchor().isEmpty() && OwnSettings.isMistake(path, settings)) {
      entries.put(path, new Entry("", lineOf(value)));
    }
    addMisplacedKeys(path, value);
  }

  /** An empty name would be dropped, and a list without names admits every certificate. */
  private void checkNoEmptyName(String path, SequenceNode list) {
    for (Node each : list.getValue()) {
      if (text(path, each).isBlank()) {
        unusable.put(path, "a name in %s must not be empty%s".formatted(path, at(lineOf(each))));
      }
    }
  }

  private static String text(String path, Node value) {
    if (value instanceof SequenceNode list && !list.isRecursive()) {
      List<String> words = new ArrayList<>();
      list.getValue().forEach(each -> words.add(text(path, each)));
      return String.join(",", words);
    }
    if (value instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw new ConfigException(
        "error parsing --config-file: " + path + " must not be a map" + at(lineOf(value)));
  }

  static boolean isNull(Node value) {
    return value instanceof ScalarNode scalar
        && scalar.getScalarStyle() == ScalarStyle.PLAIN
        && List.of("", "~", "null", "Null", "NULL").contains(scalar.getValue());
  }

  private static int lineOf(Node value) {
    return value.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
  }

  static String at(int line) {
    return " (line " + line + ")";
  }

  /**
   * Reads the text of a config file in the encodings of YAML: UTF-8, or UTF-16 with a byte order
   * mark.
   */
  static final class ConfigText {

    /** Config files are small; a larger file must be something else. */
    static final long MAX_BYTES = 1 << 20;

    private static final char MARK = '\ufeff';

    /** The no-break space in text copied from web pages; no setting needs it. */
    private static final char NO_BREAK_SPACE = '\u00a0';

    private ConfigText() {}

    static String read(Path file) {
      byte[] bytes;
      try {
        if (Files.size(file) > MAX_BYTES) {
          throw new ConfigException("--config-file " + file + " is larger than a megabyte");
        }
        bytes = Files.readAllBytes(file);
      } catch (IOException e) {
        throw new ConfigException("cannot read --config-file " + FileErrors.say(file, e));
      }
      ByteBuffer content = ByteBuffer.wrap(bytes);
      try {
        String text =
            encoding(bytes).newDecoder().decode(content).toString().replace(NO_BREAK_SPACE, ' ');
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
      } catch (CharacterCodingException e) {
        int line = 1;
        for (int i = 0; i < content.position(); i++) {
          line += bytes[i] == '\n' ? 1 : 0;
        }
        throw new ConfigException(
            "error parsing --config-file: "
                + file
                + " is not UTF-8: save it as UTF-8 (line "
                + line
                + ")");
      }
    }

    private static Charset encoding(byte[] bytes) {
      int first = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
      return switch (first) {
        case 0xfeff -> StandardCharsets.UTF_16BE;
        case 0xfffe -> StandardCharsets.UTF_16LE;
        default -> StandardCharsets.UTF_8;
      };
    }
  }
}
