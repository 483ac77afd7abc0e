package dev.balsa.client.json;

import dev.balsa.api.UnusableValueException;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Creates an object from the values of its fields, and gives the missing ones the defaults that
 * their class declares. It sets a final field only if no constructor has. Thread-safe.
 */
final class ObjectFactory {

  private final Class<?> type;
  private final List<Field> fields;
  private final List<Creator> creators;

  /** What Lombok generates for {@code Builder.Default}, or null for each field without. */
  private final List<Method> lombokDefaults;

  /** The fields that may have a default which only a constructor gives them. */
  private final List<Field> initialized;

  /** The instance of a Kotlin {@code object}; null for any other class. */
  private final Field singleton;

  /** Whether an object is whole only if a constructor has run. */
  private final boolean needsConstructor;

  ObjectFactory(Class<?> type, List<Field> fields) {
    this.type = type;
    this.fields = fields;
    List<Creator> all = Creator.allOf(type, fields);
    // Beside the plain or canonical constructor, others may do more than a read should.
    boolean hasPlain = type.isRecord() || all.stream().anyMatch(it -> it.takes().isEmpty());
    creators = all.stream().filter(it -> !hasPlain || isPreferred(it)).toList();
    lombokDefaults = fields.stream().map(ObjectFactory::lombokDefault).toList();
    boolean isConstant = // otherwise a companion has declared the field, or the state may differ
        Stream.of(type.getDeclaredConstructors()).allMatch(it -> it.getParameterCount() == 0)
            && fields.stream().allMatch(it -> isFinal(it) && it.getDeclaringClass() != type);
    singleton =
        Stream.of(Creator.isKotlin(type) && isConstant ? type.getFields() : new Field[0])
            .filter(it -> it.getName().equals("INSTANCE") && it.getType() == type)
            .filter(Field::trySetAccessible)
            .findAny()
            .orElse(null);
    var declared = JavaFields.hierarchyOf(type).flatMap(it -> Stream.of(it.getDeclaredFields()));
    needsConstructor = hasPlain || declared.anyMatch(JavaFields::isLazy);
    initialized =
        hasPlain ? List.of() : fields.stream().filter(ObjectFactory::isInitialized).toList();
    if (needsConstructor && creators.isEmpty()) {
      JavaFields.opened(type.getDeclaredConstructors()[0], type);
      throw UnfitException.ofType(type, "is lazy, but has no constructor that takes only fields");
    }
  }

  private boolean isPreferred(Creator creator) {
    List<Field> taken = creator.takes().stream().map(fields::get).toList();
    boolean sparesFinal = taken.equals(fields) && taken.stream().anyMatch(ObjectFactory::isFinal);
    return type.isRecord()
        ? taken.equals(fields)
        : sparesFinal || taken.isEmpty() || creator.withDefaults() != null;
  }

  private static boolean isFinal(Field field) {
    return Modifier.isFinal(field.getModifiers());
  }

  /** Whether a constructor assigns the field anything but a parameter. No reflection tells that. */
  private static boolean isInitialized(Field field) {
    Class<?> owner = field.getDeclaringClass();
    try (var in = owner.getResourceAsStream("/" + owner.getName().replace('.', '/') + ".class")) {
      return in == null
          || ClassFile.of().parse(in.readAllBytes()).methods().stream()
              .filter(it -> it.methodName().equalsString("<init>"))
              .flatMap(it -> it.code().orElseThrow().elementStream())
              .filter(Instruction.class::isInstance)
              .gather(Gatherers.windowSliding(2))
              .anyMatch(
                  two ->
                      two.getLast() instanceof FieldInstruction it
                          && it.opcode() == Opcode.PUTFIELD
                          && it.name().equalsString(field.getName())
                          && !(two.getFirst() instanceof LoadInstruction));
    } catch (IOException | IllegalArgumentException unknown) {
      return true;
    }
  }

  private static Method lombokDefault(Field field) {
    return Stream.of(field.getDeclaringClass().getDeclaredMethods())
        .filter(it -> it.getName().equals("$default$" + field.getName()) && it.trySetAccessible())
        .findAny()
        .orElse(null);
  }

  /**
   * Returns a new object.
   *
   * @param values those of the missing fields are null, zero or an empty optional
   * @param missing the indexes of the missing fields, each with an empty container or null
   * @param shared whether a default must be unmodifiable
   * @param reread puts the stored values into the array again, after a constructor has changed one
   */
  Object create(Object[] values, Map<Integer, Object> missing, boolean shared, Runnable reread) {
    try {
      if (singleton != null || missing.isEmpty()) {
        return singleton != null ? singleton.get(null) : construct(values, Set.of(), reread);
      }
      Set<Integer> open = new HashSet<>(missing.keySet());
      for (int i : missing.keySet()) {
        if (lombokDefaults.get(i) != null && open.remove(i)) {
          values[i] = lombokDefaults.get(i).invoke(null);
        }
      }
      Object object = filling(values, open, missing, reread);
      for (int i : shared ? missing.keySet() : Set.<Integer>of()) {
        Field field = JavaFields.opened(fields.get(i), type);
        values[i] = Containers.unmodifiable(field.get(object), field.getType());
      }
      return shared ? construct(values, Set.of(), reread) : object;
    } catch (ReflectiveOperationException e) {
      String without = missing.isEmpty() ? "" : " without the missing " + namesOf(missing.keySet());
      throw UnfitException.causedBy("the constructor of " + type.getName() + " fails" + without, e);
    }
  }

  /** Gives an empty container to each missing field whose null the constructor refuses. */
  private Object filling(
      Object[] values, Set<Integer> missing, Map<Integer, Object> empty, Runnable reread)
      throws ReflectiveOperationException {
    try {
      return construct(values, missing, reread);
    } catch (ReflectiveOperationException refused) {
      List<Integer> containers = missing.stream().filter(i -> empty.get(i) != null).toList();
      containers.forEach(i -> values[i] = empty.get(i));
      for (int i : containers.size() > 1 ? containers : List.<Integer>of()) {
        values[i] = null;
        try {
          construct(values, missing, reread);
        } catch (ReflectiveOperationException needsThisOne) {
          values[i] = empty.get(i);
        }
      }
      if (containers.isEmpty()) {
        throw refused;
      }
      return construct(values, missing, reread);
    }
  }

  private Object construct(Object[] values, Set<Integer> missing, Runnable reread)
      throws ReflectiveOperationException {
    for (Creator each :
        missing.isEmpty() || type.isRecord() ? creators : withDefaultsFor(missing)) {
      boolean isFree = type.isRecord() || each.takes().isEmpty(); // to change what it gets
      long before = isFree ? 0 : ObjectDiff.fingerprint(values);
      Object object = null;
      try {
        object = each.call(values, missing);
      } catch (ReflectiveOperationException e) { // a whole object needs no constructor's consent
        boolean isLast = needsConstructor && each.equals(creators.getLast());
        boolean takesMissing = each.takes().stream().anyMatch(missing::contains);
        if (isLast || takesMissing || e.getCause() instanceof Error) {
          throw e;
        }
      } finally {
        if (!isFree && ObjectDiff.fingerprint(values) != before) {
          object = null;
          reread.run();
        }
      }
      if (object != null && (type.isRecord() || complete(object, each.takes(), values, missing))) {
        return object;
      }
    }
    boolean hasDefault = missing.stream().map(fields::get).anyMatch(initialized::contains);
    if (needsConstructor || hasDefault || (!missing.isEmpty() && Creator.isKotlin(type))) {
      String task =
          missing.isEmpty()
              ? "take the stored fields as they are"
              : "run the defaults of the missing " + namesOf(missing);
      throw new UnusableValueException(
          "no constructor of %s can %s: add one without parameters"
              .formatted(type.getName(), task));
    }
    Class<?> unsafe = Class.forName("sun.misc.Unsafe"); // as Gson creates such an object
    Object instance = JavaFields.opened(unsafe.getDeclaredField("theUnsafe"), type).get(null);
    Object object = unsafe.getMethod("allocateInstance", Class.class).invoke(instance, type);
    complete(object, List.of(), values, missing);
    return object;
  }

  /**
   * Returns the constructors that give these fields their defaults. One that takes such a field
   * comes last, and only if it cannot overwrite an initializer.
   */
  private List<Creator> withDefaultsFor(Set<Integer> missing) {
    List<Creator> usable = new ArrayList<>();
    List<Creator> takingNull = new ArrayList<>();
    for (Creator each : creators) {
      List<Field> taken = missing.stream().filter(each.takes()::contains).map(fields::get).toList();
      if (each.withDefaults() != null || taken.isEmpty()) {
        usable.add(each);
      } else if (each.isCertain()
          && taken.stream().allMatch(it -> isFinal(it) || !initialized.contains(it))) {
        takingNull.add(each);
      }
    }
    usable.addAll(takingNull);
    return usable;
  }

  /** Sets the other fields. Returns false if the constructor has changed or misplaced a value. */
  @SuppressWarnings("ReferenceEquality") // an equal one may be of another kind, or equal by ID
  private boolean complete(
      Object object, List<Integer> taken, Object[] values, Set<Integer> missing)
      throws IllegalAccessException {
    for (int i = 0; i < values.length; i++) {
      Field field = fields.get(i);
      Object present = field.get(object);
      boolean isTaken = taken.contains(i) && !missing.contains(i);
      boolean isSame =
          field.getType().isPrimitive() ? present.equals(values[i]) : present == values[i];
      if (isTaken
          && !isSame
          && !(Objects.deepEquals(present, values[i])
              && ObjectDiff.fingerprint(present) == ObjectDiff.fingerprint(values[i]))) {
        return false;
      }
      if (missing.contains(i)
          ? present == null && !isSame
          : !isSame && !(isTaken && isFinal(field))) {
        field.set(object, values[i]);
      }
    }
    return true;
  }

  private String namesOf(Set<Integer> indexes) {
    List<String> names = indexes.stream().sorted().map(i -> fields.get(i).getName()).toList();
    return (names.size() == 1 ? "field " : "fields ") + String.join(", ", names);
  }
}
