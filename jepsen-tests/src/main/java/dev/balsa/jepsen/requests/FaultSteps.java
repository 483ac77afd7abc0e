package dev.balsa.jepsen.requests;

import java.util.List;

/** Members are killed and stopped, and must start again. */
record FaultSteps(Dice dice, KvSteps kv) {

  /** Kills one member or all, perhaps while they work on a request, and starts them again. */
  Step kill() {
    Call call = dice.oneIn(3) ? kv.heavy() : kv.write();
    boolean all = dice.oneIn(2);
    int millis = dice.of(List.of(0, 2, 10, 50, 300));
    return new Step(
        List.of(call),
        session -> {
          Members members = session.members;
          Route route = session.route();
          Exchange exchange = route.open(call);
          try (exchange) {
            Thread.sleep(millis);
            List<Integer> victims = all ? members.running() : List.of(dice.of(members.running()));
            victims.forEach(members::kill);
          }
          members.start();
          session.hasTakenEffect(session.plainRoute(), call);
        });
  }

  /** Kills or stops a member, and leaves it down while the others run another step. */
  Step away(Step meanwhile) {
    boolean orderly = dice.oneIn(3);
    return new Step(
        meanwhile.requests(),
        session -> {
          Members members = session.members;
          int member = dice.of(members.running());
          boolean othersServe = members.all().size() > 2;
          if (!othersServe) {
            meanwhile.action().run(session);
          }
          if (orderly) {
            members.terminate(member);
          } else {
            members.kill(member);
          }
          try {
            if (othersServe) {
              meanwhile.action().run(session);
            }
          } finally {
            members.start();
          }
          session.requireCurrent(members.connection(member));
        });
  }
}
