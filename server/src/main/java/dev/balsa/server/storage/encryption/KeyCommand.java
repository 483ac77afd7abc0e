package dev.balsa.server.storage.encryption;

import dev.balsa.server.platform.env.UserEnvironment;
import dev.balsa.server.storage.archive.BackupCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The operator's key behind a command, such as a call of a key management service.
 *
 * <pre>
 *   CMD wrap      standard input: a data key, 44 characters of base64 and a newline
 *                 standard output: the wrapped key, in any form
 *   CMD unwrap    standard input: exactly what CMD wrap has written
 *                 standard output: the data key as above
 * </pre>
 *
 * <p>The command is run without a shell. Anything but exit code 0 is a failure, and the beginning
 * of the standard error goes into the message.
 */
final class KeyCommand implements KeyWrapper {

  private static final long SLICE_MILLIS = 20;
  private static final int MAX_SLICES = 3_000;
  private static final int MAX_BYTES = 64 << 10;
  private static final int MAX_SHOWN = 300;

  /** 32 bytes in base64, which a traced script prints to its standard error. */
  private static final Pattern DATA_KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

  private final List<String> arguments;
  private final String id;

  /**
   * @param command a program with arguments; quotation marks keep words together
   */
  KeyCommand(String command) throws KeyException {
    this.arguments = BackupCommand.split(command);
    if (arguments.isEmpty()) {
      throw new KeyException("the encryption command is empty");
    }
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      byte[] hash = digest.digest(String.join("\0", arguments).getBytes(StandardCharsets.UTF_8));
      this.id = "command:" + HexFormat.of().formatHex(hash, 0, 8);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM", e);
    }
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public byte[] wrap(byte[] dataKey) throws KeyException {
    String text = Base64.getEncoder().encodeToString(dataKey) + "\n";
    byte[] wrapped = run("wrap", text.getBytes(StandardCharsets.US_ASCII));
    if (new String(wrapped, StandardCharsets.ISO_8859_1).isBlank()) {
      throw new KeyException(arguments.get(0) + " wrap wrote nothing to its standard output");
    }
    return wrapped;
  }

  @Override
  public byte[] unwrap(byte[] wrapped) throws KeyException {
    String text = new String(run("unwrap", wrapped), StandardCharsets.ISO_8859_1).strip();
    byte[] dataKey;
    try {
      dataKey = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new KeyException(arguments.get(0) + " unwrap did not write a key in base64", e);
    }
    if (dataKey.length != KeyFile.KEY_BYTES) {
      throw new KeyException(
          "%s unwrap wrote a key of %d bytes instead of %d"
              .formatted(arguments.get(0), dataKey.length, KeyFile.KEY_BYTES));
    }
    return dataKey;
  }

  private byte[] run(String action, byte[] input) throws KeyException {
    List<String> line = new ArrayList<>(arguments);
    line.add(action);
    String name = arguments.get(0) + " " + action;
    try {
      Process process = UserEnvironment.withoutJoinSecret(new ProcessBuilder(line)).start();
      try {
        return exchange(process, name, input);
      } finally {
        kill(process);
      }
    } catch (KeyException e) {
      throw e;
    } catch (IOException e) {
      throw new KeyException("cannot run the encryption command: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KeyException("interrupted while waiting for " + name, e);
    }
  }

  private static byte[] exchange(Process process, String name, byte[] input)
      throws IOException, InterruptedException {
    try (OutputStream in = process.getOutputStream()) {
      in.write(input);
    } catch (IOException e) {
      // The command has ended without reading; its exit code says whether that is a failure.
    }
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    boolean ended = false;
    for (int i = 0; i < MAX_SLICES && !ended; i++) {
      ended = process.waitFor(SLICE_MILLIS, TimeUnit.MILLISECONDS);
      collect(process.getInputStream(), output);
      collect(process.getErrorStream(), errors);
      if (output.size() > MAX_BYTES) {
        throw new KeyException(name + " wrote too much to its standard output for a key");
      }
    }
    if (!ended) {
      throw new KeyException(name + " timed out after one minute and was killed");
    }
    if (process.exitValue() != 0) {
      String text = errors.toString(StandardCharsets.UTF_8).strip();
      text = DATA_KEY.matcher(text).replaceAll("(key)");
      String shown = text.substring(0, Math.min(text.length(), MAX_SHOWN)).replace('\n', ' ');
      throw new KeyException(
          name
              + " exited with status "
              + process.exitValue()
              + (shown.isEmpty() ? "" : ": " + shown));
    }
    return output.toByteArray();
  }

  /**
   * Takes what the command has written so far, so that it never waits for a reader. Discards it
   * once the limit is exceeded.
   */
  private static void collect(InputStream from, ByteArrayOutputStream to) throws IOException {
    byte[] part = from.readNBytes(from.available());
    if (to.size() <= MAX_BYTES) {
      to.write(part);
    }
  }

  /** Ends a command that is still running, with its children, and closes its pipes. */
  private static void kill(Process process) throws InterruptedException {
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
    }
    process.destroyForcibly().waitFor(1, TimeUnit.SECONDS);
  }
}
