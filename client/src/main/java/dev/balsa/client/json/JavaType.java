package dev.balsa.client.json;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A type without variables and wildcards. The argument of an array is its component. */
record JavaType(Class<?> raw, List<JavaType> arguments) {

  private static final JavaType OBJECT = new JavaType(Object.class, List.of());

  static JavaType of(Type declared, Map<Type, JavaType> variables) {
    return switch (declared) {
      case Class<?> array when array.isArray() -> of(array.componentType(), variables).array();
      case Class<?> plain -> new JavaType(plain, List.of());
      case GenericArrayType array -> of(array.getGenericComponentType(), variables).array();
      case WildcardType wildcard -> of(wildcard.getUpperBounds()[0], variables);
      case ParameterizedType generic ->
          new JavaType(
              (Class<?>) generic.getRawType(),
              Stream.of(generic.getActualTypeArguments()).map(it -> of(it, variables)).toList());
      default -> variables.getOrDefault(declared, OBJECT);
    };
  }

  private JavaType array() {
    return new JavaType(raw.arrayType(), List.of(this));
  }

  JavaType argument(int index) {
    return index < arguments.size() ? arguments.get(index) : OBJECT;
  }

  /** Returns the type arguments of the class and its superclasses. */
  Map<Type, JavaType> variables() {
    Map<Type, JavaType> variables = new HashMap<>();
    for (JavaType each = this; each.raw != Object.class && each.raw != Record.class; ) {
      if (JavaFields.isOfJdk(each.raw)) {
        throw UnfitException.ofType(raw, "extends " + each.raw.getName());
      }
      for (int i = 0; i < each.raw.getTypeParameters().length; i++) {
        variables.put(each.raw.getTypeParameters()[i], each.argument(i));
      }
      each = of(each.raw.getGenericSuperclass(), variables);
    }
    return variables;
  }

  /** Returns a direct subtype with the arguments that follow from those of this type. */
  JavaType specialized(Class<?> subtype) {
    Map<Type, JavaType> variables = new HashMap<>();
    bind(subtype.getGenericSuperclass(), variables);
    Stream.of(subtype.getGenericInterfaces()).forEach(it -> bind(it, variables));
    return new JavaType(
        subtype, Stream.of(subtype.getTypeParameters()).map(it -> of(it, variables)).toList());
  }

  private void bind(Type pattern, Map<Type, JavaType> variables) {
    variables.put(pattern, this);
    if (pattern instanceof ParameterizedType generic && generic.getRawType().equals(raw)) {
      for (int i = 0; i < generic.getActualTypeArguments().length; i++) {
        argument(i).bind(generic.getActualTypeArguments()[i], variables);
      }
    }
  }
}
