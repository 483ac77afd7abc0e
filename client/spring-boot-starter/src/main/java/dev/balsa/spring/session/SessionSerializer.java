package dev.balsa.spring.session;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectInputFilter;
import java.io.ObjectOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.springframework.core.ConfigurableObjectInputStream;
import org.springframework.session.MapSession;

/**
 * Java serialization of sessions and their attributes. It reads only allowed classes, because
 * anyone who can write to the store could otherwise run code in the application. Thread-safe.
 */
final class SessionSerializer {

  /** Values and collections, and what Spring MVC and Spring Security put into a session. */
  private static final String COMMON_CLASSES =
      """
      java.lang.*;java.math.*;java.net.URI;java.sql.*;java.time.**;java.util.**;\
      kotlin.collections.**;\
      org.springframework.context.support.DefaultMessageSourceResolvable;\
      org.springframework.security.**;org.springframework.session.*;org.springframework.util.*;\
      org.springframework.validation.**;org.springframework.web.servlet.FlashMap""";

  private final ObjectInputFilter filter;
  private final ClassLoader loader;

  /**
   * @param allowed patterns of {@link ObjectInputFilter}, which take precedence in their order
   */
  SessionSerializer(List<String> allowed, ClassLoader loader) {
    String patterns = String.join(";", allowed) + ";" + COMMON_CLASSES + ";!*";
    // A stream's own filter replaces the operator's jdk.serialFilter.
    filter =
        ObjectInputFilter.merge(
            ObjectInputFilter.Config.createFilter(patterns),
            ObjectInputFilter.Config.getSerialFilter());
    this.loader = loader;
  }

  /**
   * @param subject names the value in a message
   * @throws IllegalArgumentException if the value is not serializable
   */
  byte[] write(String subject, Object value) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ObjectOutputStream(bytes)) {
      out.writeObject(value);
    } catch (NotSerializableException e) {
      throw new IllegalArgumentException(
          "cannot store %s: %s does not implement Serializable".formatted(subject, e.getMessage()),
          e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot store " + subject + ": " + e, e);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads an attribute back before it is stored, or it would make its whole session unreadable.
   *
   * @throws IllegalArgumentException if that fails
   */
  Object readBack(String subject, byte[] bytes) {
    try {
      return read(subject, bytes);
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalArgumentException("cannot read back " + subject + ": " + e, e);
    }
  }

  /**
   * @throws IllegalArgumentException if the session has a class that is not allowed
   * @throws IOException if the bytes do not fit the application's classes
   */
  MapSession readSession(byte[] bytes) throws IOException, ClassNotFoundException {
    return (MapSession) read("a stored session", bytes);
  }

  private Object read(String subject, byte[] bytes) throws IOException, ClassNotFoundException {
    List<Class<?>> refused = new ArrayList<>(); // the stream's exception does not name them
    try (var in = new ConfigurableObjectInputStream(new ByteArrayInputStream(bytes), loader)) {
      in.setObjectInputFilter(
          found -> {
            ObjectInputFilter.Status status = filter.checkInput(found);
            if (status == ObjectInputFilter.Status.REJECTED && found.serialClass() != null) {
              refused.add(found.serialClass());
            }
            return status;
          });
      return in.readObject();
    } catch (IOException e) {
      if (refused.isEmpty()) {
        throw e;
      }
      Class<?> type = refused.getFirst();
      throw new IllegalArgumentException(
          "%s has the class %s, which is not allowed: if you trust it, add %s.* to %s.allowed-classes"
              .formatted(
                  subject, type.getTypeName(), type.getPackageName(), HttpSessionProperties.PREFIX),
          e);
    }
  }
}
