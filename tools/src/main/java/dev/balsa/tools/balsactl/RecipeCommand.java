package dev.balsa.tools.balsactl;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;

/** Base class of the commands for jobs, partition groups and work queues. */
abstract class RecipeCommand extends CtlCommand {

  /** Prints what a command has done. */
  int report(String done) {
    JsonObject json = new JsonObject();
    json.addProperty("result", done);
    return print(CommandOutput.of(() -> json).simple(RawBytes.escaped(RawBytes.of(done))));
  }

  static String text(String argument) {
    return bytes(argument).toStringUtf8();
  }

  static List<String> octets(List<String> lines) {
    return lines.stream().map(RawBytes::of).toList();
  }

  /** Turns a recipe's refusal into a message for the user. */
  static <T> T checked(Supplier<T> call) {
    try {
      return call.get();
    } catch (IllegalStateException | NoSuchElementException e) {
      throw new UserError(UserError.FAILED, e.getMessage());
    }
  }
}
