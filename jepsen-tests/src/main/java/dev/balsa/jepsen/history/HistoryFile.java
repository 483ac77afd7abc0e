package dev.balsa.jepsen.history;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes histories as text, one record per line; the package page describes the format.
 */
public final class HistoryFile {

  public static final String FIRST_LINE = "balsa-history 1";

  private HistoryFile() {}

  public static void write(Path file, RunHistory history) throws IOException {
    try (BufferedWriter out = Files.newBufferedWriter(file, StandardCharsets.US_ASCII)) {
      write(out, history);
    }
  }

  public static void write(Writer out, RunHistory history) throws IOException {
    out.write(FIRST_LINE + "\n");
    if (history.initial() != null) {
      out.write(
          "initial "
              + HistoryRecordCodec.text(history.initial(), HistoryRecordCodec::state)
              + "\n");
    }
    for (Note note : history.notes()) {
      out.write("note " + HistoryRecordCodec.text(note, HistoryRecordCodec::note) + "\n");
    }
    for (Operation operation : history.operations()) {
      out.write(operation + "\n");
    }
    for (WatchStart watch : history.watches()) {
      out.write(watch + "\n");
    }
    for (RecordedMessage message : history.messages()) {
      out.write(message + "\n");
    }
    for (StateReading reading : history.finals()) {
      out.write("final " + HistoryRecordCodec.text(reading, HistoryRecordCodec::state) + "\n");
    }
  }

  public static RunHistory read(Path file) throws IOException, BadHistoryException {
    try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.US_ASCII)) {
      return read(in);
    } catch (java.nio.charset.CharacterCodingException e) {
      throw new BadHistoryException(1, "not a history: there are bytes that are not ASCII");
    }
  }

  public static RunHistory read(Reader reader) throws IOException, BadHistoryException {
    BufferedReader in = new BufferedReader(reader);
    if (!FIRST_LINE.equals(in.readLine())) {
      throw new BadHistoryException(1, "a history begins with the line " + FIRST_LINE);
    }
    Lines lines = new Lines();
    int number = 2;
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (!line.isBlank() && !line.startsWith("#")) {
        try {
          lines.add(new HistoryTokenCodec(line));
        } catch (IllegalArgumentException e) {
          throw new BadHistoryException(number, e.getMessage());
        }
      }
      number++;
    }
    return lines.history();
  }

  private static final class Lines {
    private StateReading initial;
    private final List<Operation> operations = new ArrayList<>();
    private final List<WatchStart> watches = new ArrayList<>();
    private final List<RecordedMessage> messages = new ArrayList<>();
    private final List<StateReading> finals = new ArrayList<>();
    private final List<Note> notes = new ArrayList<>();

    void add(HistoryTokenCodec line) {
      HistoryRecordCodec reader = new HistoryRecordCodec(line);
      String kind = line.of("").word(any -> any);
      switch (kind) {
        case "op" -> operations.add(reader.operation(null));
        case "watch" -> watches.add(reader.watch(null));
        case "event" -> messages.add(reader.message(null));
        case "initial" -> initial = reader.state(null);
        case "final" -> finals.add(reader.state(null));
        case "note" -> notes.add(reader.note(null));
        default -> throw new IllegalArgumentException("unknown record type " + kind);
      }
      line.expectEnd();
    }

    RunHistory history() {
      return new RunHistory(initial, operations, watches, messages, finals, notes);
    }
  }
}
