package dev.balsa.server.api.wire;

import dev.balsa.mvcc.EncodedRange.Part;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A message, or a piece of one, that consists of slices of arrays. Not thread-safe. */
public final class Slices implements WireMessage {

  private final List<Part> parts = new ArrayList<>();
  private long size;

  /** Appends an array without copying it. */
  public void add(byte[] bytes) {
    add(new Part(bytes, 0, bytes.length));
  }

  void add(Part part) {
    parts.add(part);
    size += part.length();
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public void writeTo(WireOutput out) {
    for (Part part : parts) {
      out.raw(part.bytes(), part.offset(), part.length());
    }
  }

  @Override
  public InputStream open() {
    List<InputStream> streams = new ArrayList<>(parts.size());
    for (Part part : parts) {
      streams.add(new ByteArrayInputStream(part.bytes(), part.offset(), part.length()));
    }
    return new SequenceInputStream(Collections.enumeration(streams));
  }
}
