package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.NotAllowedException;
import java.util.function.IntSupplier;

/**
 * A server that a command uses beside its {@code --endpoints}. The error of a failed login has
 * etcd's words, which do not say which of the two has refused.
 *
 * @param endpoints as the user has typed them
 * @param advice what to do if this server refuses the login
 */
record SecondServer(BalsaClient client, String endpoints, String advice) {

  /** Runs work with both servers, and returns its exit code. */
  int run(GlobalFlags first, IntSupplier work) {
    try {
      return work.getAsInt();
    } catch (NotAllowedException e) {
      if (!BalsaCtl.isFailedLogin(e)) {
        throw e;
      }
      String cause =
          refusesLogin()
              ? endpoints + " has refused the login; " + advice
              : String.join(",", first.endpoints()) + " has refused the login";
      throw new UserError(UserError.BAD_CONNECTION, BalsaCtl.explain(e) + ": " + cause);
    }
  }

  private boolean refusesLogin() {
    try {
      client.kv().get(Get.key("\0").countOnly()).await();
      return false;
    } catch (NotAllowedException e) {
      return BalsaCtl.isFailedLogin(e);
    }
  }
}
