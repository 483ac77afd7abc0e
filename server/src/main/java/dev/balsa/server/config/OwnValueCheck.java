package dev.balsa.server.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Finds what YAML drops from a value of the {@link OwnSettings} in one config file, or reads as
 * something else. Its messages never quote the value, which may be a secret.
 */
final class OwnValueCheck {

  static final String QUOTE = "put the value in single quotes";

  /** Settings in whose values any character is likely. */
  private static final Set<String> FREE_TEXT = Set.of("PASSWORD", "SECRET", "CMD");

  private static final Pattern UNSPACED_COMMENT = Pattern.compile("[ \t]*#\\S");
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\$\\{[^}]+}|\\$\\([^)]+\\)|\\{\\{.+}}");
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\xa0]");

  private final String file;
  private final Set<Anchor> aliased = new HashSet<>();

  /** The tags that the file spells out, by the position of their nodes. */
  private final Map<Integer, String> tags = new HashMap<>();

  /**
   * @param events those of the file; its nodes no longer show aliases and explicit tags
   */
  OwnValueCheck(String file, Iterable<Event> events) {
    this.file = file;
    for (Event event : events) {
      int at = event.getStartMark().orElseThrow().getIndex();
      switch (event) {
        case AliasEvent alias -> aliased.add(alias.getAlias());
        case ScalarEvent scalar -> scalar.getTag().ifPresent(tag -> tags.put(at, tag));
        case CollectionStartEvent start -> start.getTag().ifPresent(tag -> tags.put(at, tag));
        default -> {}
      }
    }
  }

  /** Returns what is wrong with a value, and the remedy. */
  Optional<String> problem(Setting<?> setting, Node value) {
    String tag = tags.get(value.getStartMark().orElseThrow().getIndex());
    if (tag != null && !tag.equals(Tag.STR.getValue())) {
      return Optional.of("YAML reads a leading ! as a tag; " + QUOTE);
    } else if (value.getAnchor().filter(anchor -> !aliased.contains(anchor)).isPresent()) {
      return Optional.of("YAML reads a leading & as an anchor; " + QUOTE);
    }
    return switch (value) {
      case ScalarNode scalar -> Optional.ofNullable(ofScalar(setting, scalar));
      case SequenceNode list -> ofList(setting, list);
      default -> Optional.of("YAML reads { } as a map; " + QUOTE);
    };
  }

  private Optional<String> ofList(Setting<?> setting, SequenceNode list) {
    if (!setting.isList() || list.isRecursive()) {
      return Optional.of("it takes one value, but YAML reads a list; " + QUOTE);
    }
    return list.getValue().stream()
        .flatMap(
            each ->
                problem(setting, each)
                    .or(
                        () ->
                            Optional.of("an element has no value")
                                .filter(_ -> ConfigFile.isNull(each)))
                    .stream())
        .findFirst();
  }

  private String ofScalar(Setting<?> setting, ScalarNode scalar) {
    String text = scalar.getValue();
    boolean isPassword = setting == AuthSettings.ROOT_PASSWORD;
    boolean isSecret = isPassword || setting == JoinSettings.SECRET;
    if (scalar.isPlain() && FREE_TEXT.contains(setting.placeholder()) && isCutByComment(scalar)) {
      return "YAML reads # and what follows as a comment; %s, or a space after the #"
          .formatted(QUOTE);
    } else if (scalar.getScalarStyle() == ScalarStyle.DOUBLE_QUOTED
        && hasControlCharacter(setting, text)) {
      return "YAML reads a backslash in double quotes as an escape; " + QUOTE;
    } else if (isPassword && text.contains("\n")) {
      return "the password would contain a line break; put it on one line, in single quotes";
    } else if (isSecret && isFolded(scalar)) {
      return "YAML joins its lines with a space; put it on one line, or use %s-file"
          .formatted(setting.name());
    } else if (isSecret && PLACEHOLDER.matcher(text.strip()).matches()) {
      return "a config file expands no variables; use %s or %s-file"
          .formatted(setting.variable(), setting.name());
    } else if (setting.isDuration() && text.matches("[-+]?[0-9.]*[1-9][0-9.]*([eE][-+]?[0-9]+)?")) {
      return "a duration needs a unit, such as 30s or 12h";
    } else if (setting.defaultValue() instanceof Number && text.matches("[-+]?0[0-9_]+")) {
      return "a number with a leading 0 is octal; remove the 0";
    }
    return null;
  }

  private boolean isCutByComment(ScalarNode scalar) {
    int end = file.offsetByCodePoints(0, scalar.getEndMark().orElseThrow().getIndex());
    return UNSPACED_COMMENT.matcher(file).region(end, file.length()).lookingAt();
  }

  /** Most values are trimmed, and the join secret may have several lines. */
  private static boolean hasControlCharacter(Setting<?> setting, String text) {
    String kept = setting == AuthSettings.ROOT_PASSWORD ? text : text.stripTrailing();
    return CONTROL.matcher(setting == JoinSettings.SECRET ? kept.replace("\n", "") : kept).find();
  }

  private static boolean isFolded(ScalarNode scalar) {
    int lines =
        scalar.getEndMark().orElseThrow().getLine() - scalar.getStartMark().orElseThrow().getLine();
    return lines > 0
        && scalar.getScalarStyle() != ScalarStyle.LITERAL
        && scalar.getValue().contains(" ");
  }
}
