package dev.balsa.client;

import java.util.List;
import java.util.stream.IntStream;

/** How a node of a {@link SortedTree} stores its elements. Immutable. */
interface Items<E> {

  int size();

  E get(int index);

  /** Returns a copy in which others have replaced a number of elements, from an index on. */
  Items<E> splice(int index, int removed, List<E> added);

  /** Returns a copy of the elements from an index, inclusive, to another, exclusive. */
  Items<E> range(int from, int to);

  default List<E> toList() {
    return IntStream.range(0, size()).mapToObj(this::get).toList();
  }
}
