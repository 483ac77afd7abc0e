package dev.balsa.server.config;

import java.util.Locale;

/**
 * One row of the table of settings: a name, a type, a default and a sentence of help.
 *
 * <p>The same row defines the flag ({@code --snapshot-count=5000}), the environment variable
 * ({@code ETCD_SNAPSHOT_COUNT=5000}), the builder method ({@code set(MemberSettings.SNAPSHOT_COUNT,
 * 5000L)}) and the help text. Immutable; compared by identity.
 *
 * @param <T> the type of the value
 */
public final class Setting<T> {

  private final String name;
  private final ValueTypes.Kind<T> type;
  private final String defaultText;
  private final T defaultValue;
  private final String help;

  /**
   * False for a flag that has nothing to tune in Balsa and is accepted so that start scripts for
   * etcd work unchanged.
   */
  private final boolean hasEffect;

  private Setting(
      String name, ValueTypes.Kind<T> type, String defaultText, String help, boolean hasEffect) {
    this.name = name;
    this.type = type;
    this.defaultText = defaultText;
    this.defaultValue = type.parse(defaultText);
    this.help = help;
    this.hasEffect = hasEffect;
  }

  static <T> Setting<T> of(String name, ValueTypes.Kind<T> type, String defaultText, String help) {
    return new Setting<>(name, type, defaultText, help, true);
  }

  /** Creates a text setting that is empty by default. */
  static Setting<String> text(String name, String placeholder, String help) {
    return of(name, ValueTypes.text(placeholder), "", help);
  }

  /** Creates a boolean setting that is off by default. */
  static Setting<Boolean> off(String name, String help) {
    return of(name, ValueTypes.bool(), "false", help);
  }

  static <T> Setting<T> withoutEffect(String name, ValueTypes.Kind<T> type, String defaultText) {
    return new Setting<>(name, type, defaultText, "", false);
  }

  /** Returns the name of the flag without dashes. */
  public String name() {
    return name;
  }

  /** Returns the environment variable that can replace the flag. */
  public String variable() {
    return variableOf(name);
  }

  static String variableOf(String flagName) {
    return "ETCD_" + flagName.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** Returns the default value. */
  public T defaultValue() {
    return defaultValue;
  }

  String defaultText() {
    return defaultText;
  }

  /** Returns one sentence about what the setting does. */
  public String help() {
    return help;
  }

  String placeholder() {
    return type.placeholder();
  }

  /** Whether the value is a duration with a unit. */
  boolean isDuration() {
    return type.placeholder().equals("DURATION");
  }

  /** Whether the value has elements, separated by commas. */
  boolean isList() {
    return type.placeholder().endsWith(",...");
  }

  boolean isSwitch() {
    return type.isSwitch();
  }

  boolean hasEffect() {
    return hasEffect;
  }

  /**
   * Parses a value.
   *
   * @throws IllegalArgumentException if the text is not valid for this setting; the message says
   *     what would be
   */
  T parse(String text) {
    return type.parse(text);
  }

  @Override
  public String toString() {
    return "--" + name;
  }
}
