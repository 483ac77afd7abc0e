package dev.balsa.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * An immutable B+ tree, which takes about five bytes for each element. A change copies one path, so
 * readers need no lock, and a full heap cannot leave a tree half changed. It has no comparator:
 * each call passes the position that it means.
 */
final class SortedTree<E> {

  /** A place in the order of a tree, which need not have an element. */
  interface Position<E> {

    /** Returns a negative number if this place is before the element, and 0 if it is its own. */
    int compareWith(E element);
  }

  private static final int MAX_WIDTH = 64;
  private static final int MIN_WIDTH = MAX_WIDTH / 4;
  private static final Object[] NONE = {};

  /** The elements of a leaf, or the first element below each child. */
  private final Object[] items;

  /** Null in a leaf. */
  private final Object[] children;

  /** How many elements precede each child, and last how many there are; null in a leaf. */
  private final int[] starts;

  private SortedTree(Object[] items, Object[] children, int[] starts) {
    this.items = items;
    this.children = children;
    this.starts = starts;
  }

  static <E> SortedTree<E> empty() {
    return node(NONE, null);
  }

  static <E> SortedTree<E> of(E element) {
    return node(new Object[] {element}, null);
  }

  static <E> SortedTree<E> ofSorted(List<E> elements) {
    return SortedTree.<E>empty().withLast(elements);
  }

  private static <E> SortedTree<E> node(Object[] items, Object[] children) {
    int[] starts = children == null ? null : new int[children.length + 1];
    for (int i = 0; children != null && i < children.length; i++) {
      starts[i + 1] = starts[i] + ((SortedTree<?>) children[i]).size();
    }
    return new SortedTree<>(items, children, starts);
  }

  @SuppressWarnings("unchecked")
  private E item(int index) {
    return (E) items[index];
  }

  @SuppressWarnings("unchecked")
  private SortedTree<E> child(int index) {
    return (SortedTree<E>) children[index];
  }

  int size() {
    return children == null ? items.length : starts[children.length];
  }

  /** Returns null if the tree is empty. */
  E first() {
    return items.length == 0 ? null : item(0);
  }

  /** Returns an index as {@link Arrays#binarySearch} does. */
  private int search(Position<E> position) {
    int low = 0;
    int high = items.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = position.compareWith(item(middle));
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
      return item(found);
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
      return item(index);
    }
    int i = childWith(index);
    return child(i).get(index - starts[i]);
  }

  /** Returns a tree in which an element has replaced the one at an index, with its position. */
  SortedTree<E> withAt(int index, E element) {
    if (children == null) {
      return node(splice(items, index, 1, new Object[] {element}), null);
    }
    int i = childWith(index);
    return withChild(i, child(i).withAt(index - starts[i], element));
  }

  /** Returns the elements from an index, inclusive, to another, exclusive. */
  List<E> slice(int from, int to) {
    List<E> elements = new ArrayList<>(to - from);
    forEach(from, to, elements::add);
    return elements;
  }

  void forEach(Consumer<E> action) {
    forEach(0, size(), action);
  }

  private void forEach(int from, int to, Consumer<E> action) {
    if (children == null) {
      for (int i = Math.max(from, 0); i < Math.min(to, items.length); i++) {
        action.accept(item(i));
      }
      return;
    }
    for (int i = childWith(from); i < children.length && starts[i] < to; i++) {
      child(i).forEach(from - starts[i], to - starts[i], action);
    }
  }

  /** Returns a tree with this element at a position, or without one there for null. */
  SortedTree<E> with(Position<E> position, E element) {
    return replaced(position, element == null ? NONE : new Object[] {element});
  }

  /** Returns a tree with further elements, which are sorted and follow all of this one. */
  SortedTree<E> withLast(List<E> elements) {
    return replaced(any -> 1, elements.toArray());
  }

  private SortedTree<E> replaced(Position<E> position, Object[] added) {
    SortedTree<E> root = changed(position, added);
    while (root.items.length > MAX_WIDTH) {
      Object[] parts = root.parts();
      root = node(firstsOf(parts), parts);
    }
    return root.children != null && root.children.length == 1 ? root.child(0) : root;
  }

  /** The result may be too wide or too narrow, which its parent corrects. */
  private SortedTree<E> changed(Position<E> position, Object[] added) {
    int found = search(position);
    if (children == null) {
      return node(splice(items, found >= 0 ? found : ~found, found >= 0 ? 1 : 0, added), null);
    }
    int index = childIndex(found);
    SortedTree<E> next = child(index).changed(position, added);
    if (next.items.length >= MIN_WIDTH && next.items.length <= MAX_WIDTH) {
      return withChild(index, next);
    }
    int replaced = next.items.length < MIN_WIDTH ? 2 : 1;
    if (replaced == 2) {
      next = index == 0 ? next.followedBy(child(1)) : child(--index).followedBy(next);
    }
    Object[] parts = next.parts();
    return node(
        splice(items, index, replaced, firstsOf(parts)), splice(children, index, replaced, parts));
  }

  @SuppressWarnings("ReferenceEquality") // the array is shared only if it has that very item
  private SortedTree<E> withChild(int index, SortedTree<E> next) {
    Object first = next.items[0];
    int growth = next.size() - child(index).size();
    int[] moved = growth == 0 ? starts : starts.clone();
    for (int i = index + 1; growth != 0 && i < moved.length; i++) {
      moved[i] += growth;
    }
    return new SortedTree<>(
        first == items[index] ? items : splice(items, index, 1, new Object[] {first}),
        splice(children, index, 1, new Object[] {next}),
        moved);
  }

  private SortedTree<E> followedBy(SortedTree<E> sibling) {
    return node(
        splice(items, items.length, 0, sibling.items),
        children == null ? null : splice(children, items.length, 0, sibling.children));
  }

  /** Returns this node, or equal parts of it if it is too wide. */
  private Object[] parts() {
    long width = items.length;
    int count = Math.ceilDiv(items.length, MAX_WIDTH);
    Object[] parts = new Object[count];
    for (int i = 0; i < count; i++) {
      parts[i] =
          count == 1 ? this : part((int) (i * width / count), (int) ((i + 1) * width / count));
    }
    return parts;
  }

  private SortedTree<E> part(int from, int to) {
    return node(
        Arrays.copyOfRange(items, from, to),
        children == null ? null : Arrays.copyOfRange(children, from, to));
  }

  private static Object[] firstsOf(Object[] nodes) {
    Object[] firsts = new Object[nodes.length];
    for (int i = 0; i < nodes.length; i++) {
      firsts[i] = ((SortedTree<?>) nodes[i]).items[0];
    }
    return firsts;
  }

  private static Object[] splice(Object[] array, int index, int removed, Object[] added) {
    Object[] copy = Arrays.copyOf(array, array.length - removed + added.length);
    System.arraycopy(added, 0, copy, index, added.length);
    if (removed != added.length) {
      int rest = index + removed;
      System.arraycopy(array, rest, copy, index + added.length, array.length - rest);
    }
    return copy;
  }
}
