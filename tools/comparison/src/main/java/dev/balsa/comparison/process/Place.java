package dev.balsa.comparison.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Where a member runs.
 *
 * @param index which of the three members it is
 * @param ports three for each member
 */
public record Place(int index, List<Integer> ports, Path directory) {

  /** The only address that members use. */
  public static final String HOST = "127.0.0.1";

  /** Reads the last arguments of an instance. */
  public static Place parse(List<String> words) {
    List<Integer> ports = words.stream().skip(2).map(Integer::valueOf).toList();
    return new Place(Integer.parseInt(words.get(0)), ports, Path.of(words.get(1)));
  }

  List<String> words() {
    List<String> words = new ArrayList<>(List.of(Integer.toString(index), directory.toString()));
    ports.forEach(port -> words.add(port.toString()));
    return words;
  }

  /** Returns one of the three ports of a member. */
  public int port(int member, int which) {
    return ports.get(3 * member + which);
  }

  /** Returns the address of each member's first port. */
  public List<String> addresses() {
    return List.of(HOST + ":" + port(0, 0), HOST + ":" + port(1, 0), HOST + ":" + port(2, 0));
  }
}
