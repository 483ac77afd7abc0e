package dev.balsa.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * An immutable B+ tree, which takes about five bytes for each element that it refers to. A change
 * copies one path, so readers need no lock, and a full heap cannot leave a tree half changed. It
 * has no comparator: each call passes the position that it means.
 */
final class SortedTree<E> {

  /** A place in the order of a tree, which need not have an element. */
  interface Position<E> {

    /** Returns a negative number if this place is before the element, and 0 if it is its own. */
    int compareWith(E element);
  }

  private static final int MAX_WIDTH = 64;
  private static final int MIN_WIDTH = MAX_WIDTH / 4;

  /** The elements of a leaf, or the first element below each child. */
  private final Items<E> items;

  /** Null in a leaf. */
  private final ItemArray<SortedTree<E>> children;

  /** How many elements precede each child, and last how many there are; null in a leaf. */
  private final int[] starts;

  private SortedTree(Items<E> items, ItemArray<SortedTree<E>> children, int[] starts) {
    this.items = items;
    this.children = children;
    this.starts = starts;
  }

  static <E> SortedTree<E> empty() {
    return leaf(ItemArray.of(List.of()));
  }

  /** Returns a tree of a few sorted elements. Its later versions store theirs in the same way. */
  static <E> SortedTree<E> leaf(Items<E> elements) {
    return node(elements, null);
  }

  private static <E> SortedTree<E> node(Items<E> items, ItemArray<SortedTree<E>> children) {
    int[] starts = children == null ? null : new int[children.size() + 1];
    for (int i = 0; children != null && i < children.size(); i++) {
      starts[i + 1] = starts[i] + children.get(i).size();
    }
    return new SortedTree<>(items, children, starts);
  }

  private SortedTree<E> child(int index) {
    return children.get(index);
  }

  private int width() {
    return items.size();
  }

  int size() {
    return children == null ? width() : starts[starts.length - 1];
  }

  /** Returns null if the tree is empty. */
  E first() {
    return width() == 0 ? null : items.get(0);
  }

  /** Returns an index as {@link Arrays#binarySearch} does. */
  private int search(Position<E> position) {
    int low = 0;
    int high = width() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = position.compareWith(items.get(middle));
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        high = middle - 1;
      } else {
        low = middle + 1;
      }
    }
    return ~low;
  }

  private static int childIndex(int found) {
    return found >= 0 ? found : Math.max(0, ~found - 1);
  }

  /** Returns null if the position has no element. */
  E find(Position<E> position) {
    int found = search(position);
    if (found >= 0) {
      return items.get(found);
    }
    return children == null ? null : child(childIndex(found)).find(position);
  }

  int countBefore(Position<E> position) {
    int found = search(position);
    if (children == null) {
      return found >= 0 ? found : ~found;
    }
    int index = childIndex(found);
    return starts[index] + child(index).countBefore(position);
  }

  private int childWith(int index) {
    return childIndex(Arrays.binarySearch(starts, index));
  }

  /** The index must be below the size. */
  E get(int index) {
    if (children == null) {
      return items.get(index);
    }
    int i = childWith(index);
    return child(i).get(index - starts[i]);
  }

  /** Returns a tree in which an element has replaced the one at an index, with its position. */
  SortedTree<E> withAt(int index, E element) {
    if (children == null) {
      return leaf(items.splice(index, 1, List.of(element)));
    }
    int i = childWith(index);
    return withChild(i, child(i).withAt(index - starts[i], element), index == starts[i]);
  }

  /** Returns the elements from an index, inclusive, to another, exclusive. */
  List<E> slice(int from, int to) {
    List<E> elements = new ArrayList<>(to - from);
    forEach(from, to, (leaf, index) -> elements.add(leaf.get(index)));
    return elements;
  }

  void forEach(Consumer<E> action) {
    forEach(0, size(), (leaf, index) -> action.accept(leaf.get(index)));
  }

  /** Passes on where each element is stored, from an index, inclusive, to another, exclusive. */
  void forEach(int from, int to, ObjIntConsumer<Items<E>> action) {
    if (children == null) {
      for (int i = Math.max(from, 0), end = Math.min(to, width()); i < end; i++) {
        action.accept(items, i);
      }
      return;
    }
    for (int i = childWith(from); i < children.size() && starts[i] < to; i++) {
      child(i).forEach(from - starts[i], to - starts[i], action);
    }
  }

  /** Returns a tree with this element at a position, or without one there for null. */
  SortedTree<E> with(Position<E> position, E element) {
    return replaced(position, element == null ? List.of() : List.of(element));
  }

  /** Returns a tree with further elements, which are sorted and follow all of this one. */
  SortedTree<E> withLast(List<E> elements) {
    return replaced(any -> 1, elements);
  }

  private SortedTree<E> replaced(Position<E> position, List<E> added) {
    SortedTree<E> root = changed(position, added);
    while (root.width() > MAX_WIDTH) {
      List<SortedTree<E>> parts = root.parts();
      root = node(root.items.splice(0, root.width(), firstsOf(parts)), ItemArray.of(parts));
    }
    return root.children != null && root.width() == 1 ? root.child(0) : root;
  }

  /** The result may be too wide or too narrow, which its parent corrects. */
  private SortedTree<E> changed(Position<E> position, List<E> added) {
    int found = search(position);
    if (children == null) {
      return leaf(items.splice(found >= 0 ? found : ~found, found >= 0 ? 1 : 0, added));
    }
    int index = childIndex(found);
    SortedTree<E> next = child(index).changed(position, added);
    if (next.width() >= MIN_WIDTH && next.width() <= MAX_WIDTH) {
      return withChild(index, next, found >= 0 || ~found == 0);
    }
    int replaced = next.width() < MIN_WIDTH ? 2 : 1;
    if (replaced == 2) {
      next = index == 0 ? next.followedBy(child(1)) : child(--index).followedBy(next);
    }
    List<SortedTree<E>> parts = next.parts();
    return node(
        items.splice(index, replaced, firstsOf(parts)), children.splice(index, replaced, parts));
  }

  private SortedTree<E> withChild(int index, SortedTree<E> next, boolean hasOtherFirst) {
    int growth = next.size() - child(index).size();
    int[] moved = growth == 0 ? starts : starts.clone();
    for (int i = index + 1; growth != 0 && i < moved.length; i++) {
      moved[i] += growth;
    }
    return new SortedTree<>(
        hasOtherFirst ? items.splice(index, 1, List.of(next.first())) : items,
        children.splice(index, 1, List.of(next)),
        moved);
  }

  private SortedTree<E> followedBy(SortedTree<E> sibling) {
    return node(
        items.splice(width(), 0, sibling.items.toList()),
        children == null ? null : children.splice(width(), 0, sibling.children.toList()));
  }

  /** Returns this node, or equal parts of it if it is too wide. */
  private List<SortedTree<E>> parts() {
    long width = width();
    int count = Math.ceilDiv(width(), MAX_WIDTH);
    List<SortedTree<E>> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      parts.add(
          count == 1 ? this : part((int) (i * width / count), (int) ((i + 1) * width / count)));
    }
    return parts;
  }

  private SortedTree<E> part(int from, int to) {
    return node(items.range(from, to), children == null ? null : children.range(from, to));
  }

  private static <E> List<E> firstsOf(List<SortedTree<E>> nodes) {
    List<E> firsts = new ArrayList<>(nodes.size());
    for (SortedTree<E> each : nodes) {
      firsts.add(each.first());
    }
    return firsts;
  }
}
