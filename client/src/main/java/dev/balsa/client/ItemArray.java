package dev.balsa.client;

import java.util.Arrays;
import java.util.List;

/** Items that are stored as references. */
final class ItemArray<E> implements Items<E> {

  private final Object[] elements;

  private ItemArray(Object[] elements) {
    this.elements = elements;
  }

  static <E> ItemArray<E> of(List<E> elements) {
    return new ItemArray<>(elements.toArray());
  }

  @Override
  public int size() {
    return elements.length;
  }

  @Override
  @SuppressWarnings("unchecked")
  public E get(int index) {
    return (E) elements[index];
  }

  @Override
  public ItemArray<E> splice(int index, int removed, List<E> added) {
    Object[] copy = resized(elements, index, removed, added.size());
    for (int i = 0; i < added.size(); i++) {
      copy[index + i] = added.get(i);
    }
    return new ItemArray<>(copy);
  }

  /** Returns a copy with {@code added} slots at an index, in place of {@code removed} elements. */
  static Object[] resized(Object[] array, int index, int removed, int added) {
    Object[] copy = Arrays.copyOf(array, array.length - removed + added);
    if (removed != added) {
      int rest = index + removed;
      System.arraycopy(array, rest, copy, index + added, array.length - rest);
    }
    return copy;
  }

  @Override
  public ItemArray<E> range(int from, int to) {
    return new ItemArray<>(Arrays.copyOfRange(elements, from, to));
  }
}
