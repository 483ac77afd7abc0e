package dev.balsa.server.etcdcompat.peer;

/** The two kinds of streams from each member to each other one. */
enum StreamKind {
  /** Log entries only, so that they never delay other messages. */
  APPENDS("/raft/stream/msgapp"),
  /** All other messages, and entries while the other stream is not open. */
  MESSAGES("/raft/stream/message");

  private final String path;

  StreamKind(String path) {
    this.path = path;
  }

  /** The path of the request, without the id of the requesting member. */
  String path() {
    return path;
  }

  /**
   * The framing of the stream.
   *
   * @param self the member at this end
   * @param other the one at the other end
   */
  StreamFrames frames(long self, long other) {
    return this == APPENDS ? new AppendFrames(self, other) : new StreamFrames.Whole();
  }

  /** The kind of stream that a path requests; null if it is not the path of a stream. */
  static StreamKind of(String path) {
    for (StreamKind kind : values()) {
      if (path.startsWith(kind.path + "/")) {
        return kind;
      }
    }
    return null;
  }
}
