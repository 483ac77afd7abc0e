package dev.balsa.jepsen.apps;

import dev.balsa.client.BalsaClient;
import java.lang.reflect.Field;
import java.util.Collection;

/**
 * Stands in for a checkpoint or a cloned VM: a new client gets the state from which another one
 * makes the IDs of its writes. Like a real copy, it needs no help from the client.
 */
final class ProcessCopy {

  private ProcessCopy() {}

  @SuppressWarnings("unchecked") // both collections have the same field's type
  static void copyWriteState(Application original, Application copy) {
    try {
      Object from = ticketsOf(original.client);
      Object to = ticketsOf(copy.client);
      for (String name : new String[] {"ticket", "last"}) {
        field(to, name).set(to, field(from, name).get(from));
      }
      Field answered = field(to, "answeredNanos");
      long ageNanos = original.process.nanoTime() - answered.getLong(from);
      answered.setLong(to, copy.process.nanoTime() - ageNanos);
      Field slots = field(to, "freeSlots");
      ((Collection<Object>) slots.get(to)).addAll((Collection<Object>) slots.get(from));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the client keeps the IDs of its writes elsewhere", e);
    }
  }

  private static Object ticketsOf(BalsaClient client) throws ReflectiveOperationException {
    Object part = client;
    for (String name : new String[] {"engine", "dispatcher", "tickets"}) {
      part = field(part, name).get(part);
    }
    return part;
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
