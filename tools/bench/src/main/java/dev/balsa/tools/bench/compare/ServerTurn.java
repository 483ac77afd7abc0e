package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.LoadFigures;
import java.util.List;

/**
 * The results of one side in one turn.
 *
 * @param rows the results of the rows, in order
 * @param readings additional measurements, in the same order in every turn
 */
record ServerTurn(List<LoadFigures> rows, List<Reading> readings) {
  /** An additional measurement: memory, a duration, the result of a separate load. */
  record Reading(String name, String unit, double value) {}

  /** The same readings with unknown values, for a side that had no turn. */
  ServerTurn unknown() {
    return new ServerTurn(
        rows,
        readings.stream().map(each -> new Reading(each.name(), each.unit(), Double.NaN)).toList());
  }
}
