package dev.balsa.tools.waldump;

import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the lines to show.
 *
 * @param from the smallest index, or null for no limit
 * @param to the largest index, or null for no limit
 * @param types the wanted labels; empty for all but checksums
 */
record RecordFilter(Long from, Long to, List<String> types) {

  private static final Set<String> FIXED =
      Set.of(
          "metadata",
          "entry",
          "state",
          "snapshot",
          "crc",
          "normal",
          "conf-change",
          "conf-change-v2",
          "empty",
          "v2",
          "unknown");

  /** The values of {@code --type}: types of records and entries, and kinds of requests. */
  static Set<String> knownTypes() {
    Set<String> known = new TreeSet<>(FIXED);
    InternalRaftRequest.getDescriptor()
        .getFields()
        .forEach(field -> known.add(EntryDecoder.dashed(field.getName())));
    for (CommandKind kind : CommandKind.values()) {
      known.add(EntryDecoder.dashed(kind.name()));
    }
    known.remove("id");
    known.remove("header");
    return known;
  }

  boolean shows(RecordLine line) {
    if (from != null || to != null) {
      boolean inside =
          line.index() > 0
              && (from == null || line.index() >= from)
              && (to == null || line.index() <= to);
      if (!inside) {
        return false;
      }
    }
    return types.isEmpty()
        ? !line.labels().contains("crc")
        : line.labels().stream().anyMatch(types::contains);
  }
}
