package dev.balsa.client.json;

import com.google.gson.GsonBuilder;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import dev.balsa.api.UnusableValueException;
import java.io.IOException;
import java.io.StringReader;

/**
 * Balsa's own format for records, which must never change; golden files pin it. It reads what a
 * Gson with default settings has written for the same class. Thread-safe.
 *
 * @param <V> the type of the values
 */
final class RecordFormat<V> implements JsonCodec.Library<V> {

  /** Says what is wrong with a type or a value, without quoting it. The catcher knows the field. */
  @SuppressWarnings("serial")
  static final class UnfitException extends RuntimeException {
    UnfitException(String reason) {
      super(reason);
    }

    UnusableValueException of(String subject) {
      return new UnusableValueException(subject + " " + getMessage());
    }
  }

  /** The text of a record that is being read. */
  static final class Input extends JsonReader {
    /** Whether it has a field twice, or in another spelling, which {@link ReadCheck} decides on. */
    boolean needsCheck;

    @SuppressWarnings("deprecation") // an application may have a Gson without setStrictness
    Input(String text) {
      super(new StringReader(text));
      setLenient(true); // as Gson is by default, and as it must be for very long numbers
    }
  }

  /** Refuses a depth that Gson does not read, and thus any cycle. */
  private static final class Output extends JsonWriter {
    private static final int MAX_DEPTH = 255;
    private int depth;

    Output(JsonText text) {
      super(text);
    }

    private void descend() {
      if (++depth > MAX_DEPTH) {
        throw new UnfitException("refers to itself, or is nested too deeply");
      }
    }

    @Override
    public JsonWriter beginObject() throws IOException {
      descend();
      return super.beginObject();
    }

    @Override
    public JsonWriter beginArray() throws IOException {
      descend();
      return super.beginArray();
    }

    @Override
    public JsonWriter endObject() throws IOException {
      depth--;
      return super.endObject();
    }

    @Override
    public JsonWriter endArray() throws IOException {
      depth--;
      return super.endArray();
    }
  }

  private final TypeAdapter<Object> adapter;

  RecordFormat(Class<V> type) {
    GsonBuilder gson = new GsonBuilder();
    try {
      adapter = Adapters.of(gson.registerTypeAdapterFactory(new Adapters()).create(), type);
    } catch (UnfitException e) {
      throw e.of("the map's value");
    }
  }

  @Override
  public boolean isExact() {
    return true;
  }

  @Override
  public String write(V value) throws IOException {
    JsonText text = new JsonText();
    try {
      adapter.write(new Output(text), value);
    } catch (UnfitException e) {
      throw e.of("the value");
    }
    return text.toString();
  }

  @Override
  public V read(String text) throws IOException {
    return read(new Input(text));
  }

  @Override
  public V readIfCertain(String text) throws IOException {
    Input in = new Input(text);
    V value = read(in);
    return in.needsCheck ? null : value;
  }

  @SuppressWarnings("unchecked") // Class.cast refuses the box of a primitive type
  private V read(Input in) throws IOException {
    try {
      V value = (V) adapter.read(in);
      if (in.peek() != JsonToken.END_DOCUMENT) {
        throw new UnfitException("has text after its JSON");
      }
      return value;
    } catch (UnfitException e) {
      throw e.of("the value");
    }
  }
}
