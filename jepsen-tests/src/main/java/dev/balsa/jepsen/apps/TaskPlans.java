package dev.balsa.jepsen.apps;

import dev.balsa.client.ValueCodec;
import dev.balsa.jepsen.apps.TaskPlan.Behavior;
import dev.balsa.jepsen.sim.SimRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Draws the tasks of a run, and knows them by their names. */
final class TaskPlans {

  private static final List<Behavior> USUAL =
      List.of(Behavior.RETURNS, Behavior.FINISHES_IN_TXN, Behavior.FINISHES_IN_STM);

  private final AppRun run;
  private final SimRandom random;
  private final int ids;
  private final int groups;
  private final long groupedOfFour;
  private final boolean kills;

  /** Only accessed by key. */
  private final Map<String, TaskPlan> plans = new HashMap<>();

  TaskPlans(AppRun run) {
    this.run = run;
    random = SimRandom.of(run.seed, "tasks");
    ids = (int) random.between(1, 8);
    groups = (int) random.logBetween(1, 16);
    groupedOfFour = random.between(1, 3);
    kills = run.settings.has(AppFault.KILL) && random.oneIn(3);
  }

  /** Returns null for a task without a group. */
  String drawGroup() {
    return random.nextInt(4) < groupedOfFour ? "group-" + random.nextInt(groups) : null;
  }

  String drawId() {
    return "id-" + random.nextInt(ids);
  }

  TaskPlan draw(Application adder, String group) {
    return draw(adder, random.oneIn(4) ? drawId() : null, group);
  }

  TaskPlan draw(Application adder, String id, String group) {
    boolean delayed = random.oneIn(id == null ? 12 : 3);
    long due = delayed ? adder.process.wallMillis() + random.logBetween(1, 4_000) : 0;
    return add(new TaskPlan(plans.size(), id, group, due, random.oneIn(8), drawBehavior()));
  }

  private Behavior drawBehavior() {
    if (kills && run.hasFaults() && random.oneIn(100)) {
      return Behavior.KILLS;
    }
    return random.oneIn(16) ? Behavior.THROWS : random.pick(USUAL);
  }

  /** Returns a task that any worker can start at once, and that then keeps its thread. */
  TaskPlan waiting() {
    return add(new TaskPlan(plans.size(), null, null, 0, false, Behavior.WAITS));
  }

  private TaskPlan add(TaskPlan plan) {
    plans.put(plan.name(), plan);
    return plan;
  }

  TaskPlan named(String name) {
    return plans.get(name);
  }

  ValueCodec<TaskPlan> codec(boolean old) {
    return ValueCodec.ofText(
        TaskPlan::name,
        name -> {
          if (old && named(name).newFormat()) {
            throw new IllegalArgumentException("an old instance cannot read " + name);
          }
          return named(name);
        });
  }
}
