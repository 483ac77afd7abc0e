package dev.balsa.tools.balsactl;

import dev.balsa.tools.output.ControlCharacters;
import dev.balsa.tools.output.FailureText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Input and output of a command. Thread-safe except for the input. */
final class Terminal {

  /**
   * The replacement character for invalid UTF-8. Passwords with it are refused: different ones
   * would become equal.
   */
  private static final char NOT_UTF8 = '\ufffd';

  /**
   * Stands for ESC in our own colour codes until the text around them has been escaped. It is half
   * of a surrogate pair, which neither octets nor decoded UTF-8 contain before a bracket.
   */
  private static final String OWN_ESCAPE = "\ud800[";

  private BufferedReader in;
  private boolean begun;
  private volatile boolean workIsDone;
  private volatile boolean outputIsLost;
  private final OutputStream out;
  private final OutputStream err;
  private final Map<String, String> environment;
  private final boolean screen;
  private final boolean coloured;
  private final Function<String, char[]> passwords;
  private final Supplier<ZonedDateTime> now;
  private final CompletableFuture<Void> outputClosed = new CompletableFuture<>();
  private final CompletableFuture<Void> interrupted = new CompletableFuture<>();

  /**
   * Uses the system clock. Its time zone is looked up lazily, because that is slow and most
   * commands never need it.
   */
  Terminal(
      InputStream in,
      OutputStream out,
      OutputStream err,
      Map<String, String> environment,
      boolean screen,
      Function<String, char[]> passwords) {
    this(
        in,
        out,
        err,
        environment,
        screen,
        passwords,
        () -> ZonedDateTime.now(ZoneId.systemDefault()));
  }

  /**
   * @param screen whether the output goes to a terminal
   * @param passwords prompts for one without echo; null if that is not possible
   * @param now the time, in the user's time zone
   */
  Terminal(
      InputStream in,
      OutputStream out,
      OutputStream err,
      Map<String, String> environment,
      boolean screen,
      Function<String, char[]> passwords,
      Supplier<ZonedDateTime> now) {
    this.now = now;
    this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
    this.out = out;
    this.err = err;
    this.environment = Map.copyOf(environment);
    this.screen = screen;
    this.coloured = screen && !environment.containsKey("NO_COLOR");
    this.passwords = passwords;
  }

  /** The time, in the user's time zone. */
  ZonedDateTime now() {
    return now.get();
  }

  Map<String, String> environment() {
    return environment;
  }

  /** The next line of the input, as octets; null at the end. */
  String readLine() {
    try {
      readMark();
      return in.readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The octets up to and including the next line feed; it is missing if the input ends first. */
  String readLineWithBreak() {
    StringBuilder line = new StringBuilder();
    try {
      readMark();
      int octet = 0;
      while (octet != '\n' && (octet = in.read()) >= 0) {
        line.append((char) octet);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return line.toString();
  }

  /** Like {@link #readLine}, for a command that waits for other things, too. */
  CompletableFuture<String> nextLine() {
    return CompletableFuture.supplyAsync(
        this::readLine,
        task -> {
          Thread reader = new Thread(task, "balsactl-input");
          reader.setDaemon(true);
          reader.start();
        });
  }

  /** Handles a byte-order mark at the start: PowerShell writes files in UTF-16. */
  private void readMark() throws IOException {
    if (begun) {
      return;
    }
    begun = true;
    in.mark(3);
    int first = in.read();
    int second = first == 0xef || first == 0xff || first == 0xfe ? in.read() : -1;
    if (first == 0xef && second == 0xbb && in.read() == 0xbf) {
      return;
    }
    if ((first == 0xff && second == 0xfe) || (first == 0xfe && second == 0xff)) {
      byte[] text = readAll().getBytes(StandardCharsets.ISO_8859_1);
      Charset order = first == 0xff ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
      byte[] octets = new String(text, order).getBytes(StandardCharsets.UTF_8);
      in = new BufferedReader(new StringReader(new String(octets, StandardCharsets.ISO_8859_1)));
      return;
    }
    in.reset();
  }

  /** All of the input, as octets. */
  String readAll() {
    StringBuilder all = new StringBuilder();
    char[] buffer = new char[8_192];
    try {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        all.append(buffer, 0, count);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return all.toString();
  }

  /** Prompts for a password: without echo if there is a console, else it reads the next line. */
  String password(String prompt) {
    return checked(passwords == null ? passwordLine() : hiddenPassword(prompt));
  }

  /** Reads a password from the next line, without a prompt, even on a console. */
  String passwordFromInput() {
    return checked(passwordLine());
  }

  private static String checked(String password) {
    if (password == null) {
      throw new UserError(UserError.BAD_ARGS, "no password was given");
    }
    if (password.indexOf(NOT_UTF8) >= 0) {
      throw new UserError(UserError.BAD_ARGS, "the password is not UTF-8");
    }
    return password;
  }

  private String passwordLine() {
    String line = readLine();
    return line == null
        ? null
        : new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  private String hiddenPassword(String prompt) {
    char[] typed = passwords.apply(prompt);
    return typed == null ? null : new String(typed);
  }

  boolean canHidePasswords() {
    return passwords != null;
  }

  /** Prints a line of octets: unchanged into a pipe or file, escaped on a terminal. */
  void println(String octets) {
    write(out, (shown(octets) + "\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  /** The same for a part of a line, which must not end within a character. */
  void printPart(String octets) {
    write(out, shown(octets).getBytes(StandardCharsets.ISO_8859_1));
  }

  private String shown(String octets) {
    return screen ? escaped(octets, RawBytes::escaped) : octets;
  }

  private static String escaped(String text, UnaryOperator<String> escape) {
    StringBuilder line = new StringBuilder();
    int from = 0;
    for (int at = text.indexOf(OWN_ESCAPE); at >= 0; at = text.indexOf(OWN_ESCAPE, from)) {
      line.append(escape.apply(text.substring(from, at))).append("\u001b[");
      from = at + OWN_ESCAPE.length();
    }
    return line.append(escape.apply(text.substring(from))).toString();
  }

  /** Clears the terminal and prints lines of octets. */
  void replaceScreen(String octets) {
    println(OWN_ESCAPE + "H" + OWN_ESCAPE + "2J" + octets);
  }

  /** Prints octets as they are. */
  void print(byte[] bytes) {
    write(out, bytes);
  }

  /** Standard error, for error messages and progress. */
  OutputStream errorStream() {
    return err;
  }

  void printError(String text) {
    String line = escaped(text, ControlCharacters::escapeLines);
    write(err, (line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  void progress(String text) {
    if (coloured) {
      write(err, ("\r\u001b[K" + text).getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Whether the reader of the output has closed the pipe. */
  boolean isOutputClosed() {
    return outputClosed.isDone() && !outputIsLost;
  }

  /** Fails when the output cannot be written, as when its reader has closed the pipe. */
  CompletableFuture<Void> outputClosed() {
    return outputClosed;
  }

  /** Runs a listener that prints; a failure ends the command through {@link #outputClosed}. */
  void runListener(Runnable printing) {
    try {
      printing.run();
    } catch (UncheckedIOException e) {
      if (!outputClosed.isDone()) {
        throw e;
      }
    }
  }

  /** From now on, output that is lost, as on a full disk, is reported but fails no command. */
  void workIsDone() {
    workIsDone = true;
  }

  @SuppressWarnings("ReferenceEquality")
  private void write(OutputStream stream, byte[] bytes) {
    synchronized (stream) {
      try {
        stream.write(bytes);
        stream.flush();
      } catch (IOException e) {
        // A failure of the standard error can be reported nowhere, and changes no result.
        if (stream == out && stream != err) {
          onLostOutput(e);
        }
      }
    }
  }

  private void onLostOutput(IOException cause) {
    boolean first = !outputIsLost;
    outputIsLost = !FailureText.isClosedPipe(cause);
    String text = FailureText.lostOutput(cause);
    if (!outputIsLost || !workIsDone) {
      UncheckedIOException failure = new UncheckedIOException(new IOException(text, cause));
      outputClosed.completeExceptionally(failure);
      throw failure;
    } else if (first) {
      printError("Warning: done, but " + text);
    }
  }

  /** The text in a colour, if the output goes to a terminal. */
  String coloured(Colour colour, String text) {
    return coloured ? OWN_ESCAPE + colour.code + "m" + text + OWN_ESCAPE + "0m" : text;
  }

  enum Colour {
    GOOD("32"),
    BAD("31"),
    QUIET("2");

    private final String code;

    Colour(String code) {
      this.code = code;
    }
  }

  /** Completes on Ctrl-C; the process ends after everything that was chained to it is done. */
  CompletableFuture<Void> interrupted() {
    return interrupted;
  }

  /** Waits; false if the user interrupts. */
  boolean pause(Duration time) {
    try {
      interrupted.get(time.toMillis(), TimeUnit.MILLISECONDS);
      return false;
    } catch (TimeoutException e) {
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }
}
