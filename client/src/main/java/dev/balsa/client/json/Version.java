package dev.balsa.client.json;

import java.io.IOException;

/** What a class writes for a record before or after an update. */
final class Version {

  final JsonTree tree;
  private final String text;
  private final JsonCodec<?> codec;

  /** What the class makes of the text, which may be a normalized form; null until it is needed. */
  private JsonTree readBack;

  Version(String text, JsonCodec<?> codec) throws IOException {
    this.text = text;
    this.codec = codec;
    tree = JsonTree.parse(text, false);
  }

  /** Returns a path at which another text does not read as this version; null if there is none. */
  String differenceTo(String other) {
    try {
      readBack = readBack == null ? JsonTree.parse(codec.rewrite(text), true) : readBack;
      return codec.difference(readBack, codec.rewrite(other), text);
    } catch (Exception unreadable) {
      return FieldPath.ROOT;
    }
  }
}
