package dev.balsa.jepsen.requests;

import java.util.stream.Stream;

/** A call of the API or the console, or a command. */
interface Request {
  /** The names of what it uses: its method, path or command, and its fields and their constants. */
  Stream<String> names();
}
