package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.Setting;
import dev.balsa.server.config.SettingGroup;
import dev.balsa.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reference of flags is true for an embedded member with {@code join}. */
class EmbeddedDefaultsPageTest {

  private static final Map<String, String> GIVEN = Map.of(JoinFlags.JOIN, "127.0.0.1");
  private static final Pattern VALUE = Pattern.compile("embedded: `([^`]+)`");

  @TempDir Path directory;

  private BalsaConfig config() {
    Map<String, String> flags =
        new JoinFlags(GIVEN, OptionalInt.empty(), OptionalInt.empty()).apply(false, false);
    EmbeddedSettings settings =
        new EmbeddedSettings(
            1,
            Optional.empty(),
            Optional.of(directory),
            HeapFiles.make(Map.of(), false),
            List.of(),
            flags,
            System.getLogger("test"),
            false,
            Optional.empty(),
            UnaryOperator.identity(),
            SettingNames.BUILDER);
    Addresses self = settings.addresses(0);
    return settings.config(self, List.of(self));
  }

  @Test
  void thePageGivesEveryDefaultThatDiffersFromThatOfAServer() throws IOException {
    BalsaConfig config = config();
    List<String> page = Files.readAllLines(Path.of("docs/flags.md"));
    for (SettingGroup group : Settings.groups()) {
      for (Setting<?> setting : group.settings()) {
        Pattern start = Pattern.compile("^\\| `" + setting + "[ `]");
        String row = page.stream().filter(start.asPredicate()).findFirst().orElse(setting.name());
        Matcher shown = VALUE.matcher(row);
        if (shown.find()) {
          BalsaConfig asShown =
              EmbeddedSettings.parse(Map.of(setting.name(), shown.group(1))).config();
          assertEquals(config.get(setting), asShown.get(setting), row);
        } else if (!GIVEN.containsKey(setting.name())) {
          assertTrue(
              row.contains("embedded: ") || config.get(setting).equals(setting.defaultValue()),
              "add the embedded default to FlagDefaults in tools: " + row);
        }
      }
    }
  }
}
