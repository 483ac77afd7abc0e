package dev.balsa.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Renders the text of {@code --help} from the table of settings. */
public final class HelpText {

  private static final int WIDTH = 100;
  private static final String INDENT = "        ";

  private HelpText() {}

  /** Returns the whole text, ending with a line break. */
  public static String render() {
    StringBuilder text = new StringBuilder();
    text.append(
        """
        Balsa: a strongly consistent key-value store that speaks etcd's v3 API.

        Usage:
          balsa [flags]      serve clients on http://localhost:2379, with data in default.etcd
          balsa --version    print the versions
          balsa --help       print this text

        Examples:
          # Accept clients from the network, and store the data in /var/lib/balsa.
          balsa --data-dir /var/lib/balsa --listen-client-urls http://0.0.0.0:2379 \\
                --advertise-client-urls http://10.0.0.1:2379

          # Try it.
          etcdctl put greeting hello && etcdctl get greeting

        Flags are written --name=value, --name value or -name value; if repeated, the last one wins. A boolean flag
        is enabled by --name and disabled by --name=false. Every flag has an environment variable: ETCD_ and its name
        in upper case with underscores (ETCD_DATA_DIR for --data-dir). Setting both is an error.
        Durations have units: 300ms, 5s, 1h30m.
        The start is refused if a setting that etcd does not have is misspelt, lacks another setting that it
        needs, or has another value in the config file.
        """);
    for (SettingGroup group : Settings.groups()) {
      text.append('\n').append(group.title()).append(":\n");
      for (Setting<?> setting : group.settings()) {
        describe(setting, text);
      }
    }
    text.append("\nAccepted without effect, for compatibility with etcd start scripts:\n");
    wrap(names(IgnoredSettings.withoutEffect()), "  ", text);
    return text.toString();
  }

  private static void describe(Setting<?> setting, StringBuilder text) {
    text.append("  --").append(setting.name());
    if (setting.isSwitch()) {
      text.append("[=").append(setting.defaultText().equals("true") ? "false" : "true").append(']');
    } else {
      text.append(' ').append(setting.placeholder());
      String defaultText = setting.defaultText();
      if (!defaultText.isEmpty()) {
        boolean fits = setting.name().length() + defaultText.length() < WIDTH / 2 + INDENT.length();
        text.append(fits ? "  " : "\n" + INDENT)
            .append("(default ")
            .append(defaultText)
            .append(')');
      }
    }
    text.append('\n');
    wrap(List.of(setting.help().split(" ")), INDENT, text);
  }

  private static List<String> names(SettingGroup group) {
    return group.settings().stream()
        .map(Setting::name)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static void wrap(List<String> words, String indent, StringBuilder text) {
    StringBuilder line = new StringBuilder(indent);
    for (String word : words) {
      if (line.length() + word.length() >= WIDTH) {
        text.append(line.toString().stripTrailing()).append('\n');
        line = new StringBuilder(indent);
      }
      line.append(word).append(' ');
    }
    text.append(line.toString().stripTrailing()).append('\n');
  }
}
