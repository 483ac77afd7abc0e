package dev.balsa.programs.cluster;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The flags of a member, each in the form {@code --name=value}. Immutable. */
public record MemberFlags(List<String> all) {

  public MemberFlags {
    all = List.copyOf(all);
  }

  public Optional<String> get(String name) {
    return all.stream()
        .filter(flag -> flag.startsWith(name + "="))
        .map(flag -> flag.substring(name.length() + 1))
        .findFirst();
  }

  public MemberFlags without(String name) {
    return new MemberFlags(all.stream().filter(flag -> !flag.startsWith(name + "=")).toList());
  }

  /** Adds a flag, or replaces its value. */
  public MemberFlags with(String name, Object value) {
    return without(name).plus(List.of(name + "=" + value));
  }

  public MemberFlags plus(List<String> more) {
    return new MemberFlags(Stream.concat(all.stream(), more.stream()).toList());
  }
}
