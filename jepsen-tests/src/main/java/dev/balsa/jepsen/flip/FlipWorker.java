package dev.balsa.jepsen.flip;

import dev.balsa.jepsen.flip.WatchedWorker.Answer;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.Request;
import dev.balsa.programs.Scratch;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Starts members on copies of an image, each with one changed byte. Reads lines {@code FILE TAB
 * OFFSET TAB MASK} and answers each with {@code = ENDING TAB MESSAGE}.
 */
public final class FlipWorker {

  static final String ANSWER = "= ";

  private final DataDirectoryFixture image;
  private final Path trial;
  private final LogLines log = new LogLines();

  private FlipWorker(DataDirectoryFixture image, Path trial) {
    this.image = image;
    this.trial = trial;
  }

  private Answer flip(Path file, long offset, int mask) throws IOException {
    Scratch.delete(trial);
    DataDirectoryFixture.copy(image.directory(), trial);
    try (FileChannel channel =
        FileChannel.open(
            trial.resolve(file.toString()), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer octet = ByteBuffer.allocate(1);
      channel.read(octet, offset);
      octet.put(0, (byte) (octet.get(0) ^ mask)).clear();
      channel.write(octet, offset);
    }
    log.clear();
    return start();
  }

  private Answer start() {
    try (QuietServer server = QuietServer.start(trial)) {
      return judge(server);
    } catch (StatusRuntimeException e) {
      boolean silent = e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
      return new Answer(
          silent ? Ending.HUNG : Ending.REFUSED_AT_READ, e.getStatus() + "; " + log.text());
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      boolean clear = message.contains(trial.getFileName().toString());
      return new Answer(clear ? Ending.REFUSED : Ending.UNCLEAR, message);
    } catch (RuntimeException | Error e) {
      return new Answer(Ending.UNCLEAR, e + "; " + log.text());
    }
  }

  private Answer judge(QuietServer server) {
    String found = SmallContents.read(server.channel);
    if (!found.equals(image.full())) {
      boolean reported =
          found.equals(image.withoutLast()) && log.text().contains("the original file was saved");
      return new Answer(reported ? Ending.END_CUT_OFF : Ending.WRONG, found + "; " + log.text());
    }
    Request more = Request.Put.of("goes on", "");
    var unused = ApiRequestConverter.send(server.channel, more, SmallContents.TIMEOUT_MILLIS);
    boolean rebuilt = log.text().contains("ignoring the saved key index");
    return new Answer(rebuilt ? Ending.INDEX_REBUILT : Ending.SERVED, log.text());
  }

  /** Arguments: {@code IMAGE TRIAL FULL WITHOUT-LAST}. */
  public static void main(String[] arguments) throws IOException {
    FlipWorker worker =
        new FlipWorker(
            new DataDirectoryFixture(Path.of(arguments[0]), arguments[2], arguments[3]),
            Path.of(arguments[1]));
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] parts = line.split("\t", -1);
      Answer found =
          worker.flip(Path.of(parts[0]), Long.parseLong(parts[1]), Integer.parseInt(parts[2]));
      out.println(
          ANSWER + found.ending() + "\t" + found.message().replace('\n', ' ').replace('\t', ' '));
    }
  }
}
