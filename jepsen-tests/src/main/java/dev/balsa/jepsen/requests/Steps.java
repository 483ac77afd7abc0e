package dev.balsa.jepsen.requests;

import dev.balsa.jepsen.requests.Setup.Feature;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The kinds of steps, and how often each is drawn. */
final class Steps {
  private record Kind(String name, int weight, Supplier<Step> draw) {}

  /** Below this part of its size, the store is filled up again. */
  private static final double LOW_STOCK = 0.85;

  private final Dice dice;
  private final StoreModel model;
  private final Keys keys;
  private final KvSteps kv;
  private final AdminSteps admin;
  private final List<Kind> kinds;
  private int drawn;

  /**
   * @param names the kinds to draw from; all if it is empty
   */
  Steps(Setup setup, Dice dice, StoreModel model, Collection<String> names) {
    this.dice = dice;
    this.model = model;
    keys = new Keys(setup, dice, model);
    kv = new KvSteps(dice, keys, model);
    admin = new AdminSteps(dice, keys, model, setup);
    List<Kind> all = all(setup);
    List<String> known = all.stream().map(Kind::name).distinct().toList();
    if (!known.containsAll(names)) {
      throw new IllegalArgumentException("the kinds of steps are " + String.join(",", known));
    }
    kinds = all.stream().filter(kind -> names.isEmpty() || names.contains(kind.name())).toList();
  }

  private List<Kind> all(Setup setup) {
    LeaseSteps leases = new LeaseSteps(dice, keys, model);
    WatchSteps watches = new WatchSteps(dice, keys, model, kv);
    RecipeSteps recipes = new RecipeSteps(dice, keys, model);
    AuthSteps auth = new AuthSteps(dice, keys, setup.has(Feature.USERS));
    FaultSteps faults = new FaultSteps(dice, kv);
    return List.of(
        new Kind("range", 400, () -> Step.checking(kv.range())),
        new Kind("range", 8, kv::crowd),
        new Kind("write", 200, () -> Step.checking(kv.put())),
        new Kind("write", 80, () -> Step.checking(kv.delete())),
        new Kind("write", 4, kv::restock),
        new Kind("txn", 400, () -> Step.checking(kv.txn())),
        new Kind("heavy", 16, () -> Step.checking(kv.heavy())),
        new Kind("oversize", 1, kv::oversize),
        new Kind("stall", 5, kv::stall),
        new Kind("burst", 4, new BurstSteps(dice, keys, model, setup)::any),
        new Kind("compact", 25, this::compact),
        new Kind("lease", 100, leases::any),
        new Kind("expiry", 2, leases::expiry),
        new Kind("watch", 100, watches::any),
        new Kind("large-watch", 4, watches::ofLargeRevision),
        new Kind("streams", 2, watches::idleStreams),
        new Kind("recipe", 40, recipes::any),
        new Kind("locks", 1, () -> faults.away(recipes.manyLocks())),
        new Kind("auth", 25, auth::any),
        new Kind("long-names", 1, () -> auth.longNames(setup.heapBytes())),
        new Kind("admin", 40, admin::any),
        new Kind("scan", 5, admin::wholeStore),
        new Kind("console", 100, new ConsoleSteps(dice, keys, model)::any),
        new Kind("tool", 20, new ToolSteps(dice, keys, model)::any),
        new Kind("backup", 2, new BackupSteps(dice, model, setup.has(Feature.BACKUPS))::any),
        new Kind("kill", 6, faults::kill),
        new Kind("kill", 3, () -> faults.away(Step.checking(kv.heavy()))));
  }

  private Step compact() {
    Call call = kv.compact();
    return new Step(List.of(call), session -> session.check(session.rootRoute(), call));
  }

  Set<String> names() {
    return kinds.stream().map(Kind::name).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Draws a step, with the name of its kind. The first ones are one of each kind. */
  Map.Entry<String, Step> next() {
    if (drawn < kinds.size()) {
      Kind kind = kinds.get(drawn++);
      return Map.entry(kind.name(), kind.draw().get());
    }
    int left = dice.below(kinds.stream().mapToInt(Kind::weight).sum());
    for (Kind kind : kinds) {
      left -= kind.weight();
      if (left < 0) {
        return Map.entry(kind.name(), kind.draw().get());
      }
    }
    throw new IllegalStateException("no kind for the number drawn");
  }

  boolean needsFill() {
    return model.valueBytes()
        < LOW_STOCK * keys.groups().stream().mapToLong(Keys.Group::bytes).sum();
  }

  /** Brings all groups to their full size. */
  Step fill() {
    return new Step(
        List.of(),
        session -> {
          for (Keys.Group group : keys.groups()) {
            kv.restock(session, group);
          }
        });
  }

  /** Compares one member with the model, and the others with it. */
  Step audit() {
    return new Step(
        List.of(),
        session -> {
          session.audit(session.route().member());
          admin.hashes(0).action().run(session);
        });
  }
}
