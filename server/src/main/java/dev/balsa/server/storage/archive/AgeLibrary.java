package dev.balsa.server.storage.archive;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * Encryption in the format of age (age-encryption.org), with the library Jagged. The library is
 * loaded on first use, so that applications that embed a server need it only for encryption.
 */
final class AgeLibrary {

  private static final String PACKAGE = "com.exceptionfactory.jagged.";

  /** Thrown if a file is not encrypted to any of the keys. */
  private static final String NO_MATCH = PACKAGE + "UnsupportedRecipientStanzaException";

  static final String MISSING =
      "encryption needs com.exceptionfactory.jagged:jagged-framework and jagged-x25519 on the"
          + " class path";

  private AgeLibrary() {}

  static boolean isInstalled() {
    try {
      find(PACKAGE + "x25519.X25519RecipientStanzaWriterFactory");
      return true;
    } catch (IOException missing) {
      return false;
    }
  }

  /**
   * Returns a channel that encrypts to the target; closing it closes the target.
   *
   * @param recipients public keys, {@code age1...}
   */
  static WritableByteChannel encrypting(WritableByteChannel target, List<String> recipients)
      throws IOException {
    return (WritableByteChannel)
        call(
            newInstance(PACKAGE + "framework.stream.StandardEncryptingChannelFactory"),
            "newEncryptingChannel",
            new Class<?>[] {WritableByteChannel.class, Iterable.class},
            target,
            stanzas("Writer", recipients));
  }

  /**
   * Returns a channel that decrypts the source.
   *
   * @param identities private keys, {@code AGE-SECRET-KEY-1...}
   */
  static ReadableByteChannel decrypting(ReadableByteChannel source, List<String> identities)
      throws IOException {
    try {
      return (ReadableByteChannel)
          call(
              newInstance(PACKAGE + "framework.stream.StandardDecryptingChannelFactory"),
              "newDecryptingChannel",
              new Class<?>[] {ReadableByteChannel.class, Iterable.class},
              source,
              stanzas("Reader", identities));
    } catch (IOException e) {
      boolean other = e.getCause() != null && e.getCause().getClass().getName().equals(NO_MATCH);
      throw other
          ? new IOException("it is encrypted to a different key than the one provided", e)
          : e;
    }
  }

  private static List<Object> stanzas(String kind, List<String> keys) throws IOException {
    Class<?> factory = find(PACKAGE + "x25519.X25519RecipientStanza" + kind + "Factory");
    List<Object> stanzas = new ArrayList<>();
    for (String key : keys) {
      Class<?>[] types = {CharSequence.class};
      stanzas.add(call(factory, null, "newRecipientStanza" + kind, types, key));
    }
    return stanzas;
  }

  private static Class<?> find(String name) throws IOException {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IOException(MISSING, e);
    }
  }

  private static Object newInstance(String name) throws IOException {
    try {
      return find(name).getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IOException("unsupported version of Jagged: " + e, e);
    }
  }

  private static Object call(Object on, String method, Class<?>[] types, Object... arguments)
      throws IOException {
    return call(on.getClass(), on, method, types, arguments);
  }

  private static Object call(
      Class<?> type, Object on, String method, Class<?>[] types, Object... arguments)
      throws IOException {
    try {
      return type.getMethod(method, types).invoke(on, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof IOException io
          ? io
          : new IOException(e.getCause().getMessage(), e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IOException("unsupported version of Jagged: " + e, e);
    }
  }
}
