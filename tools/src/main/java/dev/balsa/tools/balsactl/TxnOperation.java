package dev.balsa.tools.balsactl;

import dev.balsa.api.RequestOp;

/** A command that can also be a line of a transaction. */
abstract class TxnOperation extends CtlCommand {

  /** The request that the command's flags and arguments describe; does not read the input. */
  abstract RequestOp operation();
}
