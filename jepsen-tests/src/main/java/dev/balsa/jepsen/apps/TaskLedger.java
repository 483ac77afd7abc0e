package dev.balsa.jepsen.apps;

import dev.balsa.jepsen.apps.StoreMirror.KeyUpdate;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows each task of a work queue through the store's commits, and checks every step against what
 * the applications have done. It reads only which tasks exist, run or are dead letters. The order
 * of a group, the use of an ID and the number of attempts come from its own model.
 */
final class TaskLedger {

  static final String QUEUE = "tasks";
  static final String KEYS = QUEUE + "/#queue/";
  static final String VALUES = KEYS + "values/";
  static final String LATER = KEYS + "state/due/later/";
  static final String DEAD = KEYS + "state/dead/";
  static final String WORKERS = KEYS + "state/workers";
  private static final String RUNNING = KEYS + "state/running/";

  // The applications' own keys, which end with the name of a task.
  static final String RECORDS = "task-records/";
  static final String RESULTS = "task-results/";

  private static final Comparator<Queued> ADDITIONS =
      Comparator.comparingLong(Queued::revision).thenComparingInt(each -> each.plan().number());

  final Effects effects;
  private final AppRun run;
  private final TaskPlans plans;
  private final int attempts;

  // These go back with a restore. Tasks are known by their UIDs.
  private Map<String, Queued> queued = new TreeMap<>();
  private Map<String, Long> addedAt = new TreeMap<>();

  // Only accessed by key.
  private final Map<String, Claim> claims = new HashMap<>();
  private final Map<String, Integer> idUses = new HashMap<>();
  private final Map<String, Integer> cancellations = new HashMap<>();
  private final Set<String> deleting = new HashSet<>();

  /** For each ID, the calls that may have cancelled a task, less the tasks that were cancelled. */
  private final Map<String, Integer> spareCancels = new HashMap<>();

  /** The attempts whose handlers have returned while they held their tasks. */
  private final Set<String> returned = new HashSet<>();

  /** A commit that has given a task to a worker. */
  static final class Claim {
    final String instance;

    /** When the key of its worker was created. */
    final long workerRevision;

    boolean hasBegun;

    /** Whether the handler has thrown or killed its process, while it held the task. */
    boolean hasFailed;

    private Claim(String instance, long workerRevision) {
      this.instance = instance;
      this.workerRevision = workerRevision;
    }
  }

  /** A task that waits or runs, since its addition or the retry of its dead letter. */
  private record Queued(TaskPlan plan, long revision, List<Claim> claims) {}

  TaskLedger(AppRun run, TaskPlans plans, int attempts) {
    this.run = run;
    this.plans = plans;
    this.attempts = attempts;
    effects = new Effects(run);
    run.store.listenToCommits(this::committed);
    run.store.onBackup(this::save);
  }

  private Runnable save() {
    Map<String, Queued> savedQueued = new TreeMap<>(queued);
    Map<String, Long> savedAddedAt = new TreeMap<>(addedAt);
    return () -> {
      queued = savedQueued;
      addedAt = savedAddedAt;
    };
  }

  /** Returns a field of a task's state; empty if it has none. */
  static String field(Stored state, String name) {
    Matcher found = Pattern.compile('"' + name + "\":\"([^\"]*)").matcher(state.value());
    return found.find() ? found.group(1) : "";
  }

  /** Tasks leave first, because a commit may pass an ID on. */
  private void committed(Map<String, KeyUpdate> commit) {
    deletions(commit, VALUES, (uid, value) -> removed(uid, plans.named(value.value()), commit));
    puts(commit, DEAD, (uid, _) -> buried(uid));
    puts(commit, VALUES, (uid, value) -> added(uid, value.after()));
    deletions(commit, DEAD, (uid, _) -> mayBeRetried(uid, commit));
    puts(commit, RUNNING, this::claimed);
    puts(commit, RECORDS, (name, record) -> recorded(plans.named(name), record.after()));
    puts(commit, RESULTS, (name, result) -> resultStored(name, result, commit));
  }

  private static void puts(
      Map<String, KeyUpdate> commit, String prefix, BiConsumer<String, KeyUpdate> action) {
    commit.forEach(
        (key, update) -> {
          if (key.startsWith(prefix) && update.after() != null) {
            action.accept(key.substring(prefix.length()), update);
          }
        });
  }

  private static void deletions(
      Map<String, KeyUpdate> commit, String prefix, BiConsumer<String, Stored> action) {
    commit.forEach(
        (key, update) -> {
          if (key.startsWith(prefix) && update.after() == null) {
            action.accept(key.substring(prefix.length()), update.before());
          }
        });
  }

  private void added(String uid, Stored value) {
    TaskPlan plan = plans.named(value.value());
    run.cluster.count("tasks added");
    if (addedAt.put(plan.name(), value.revision()) != null) {
      run.violated("task-twice", plan + " was added twice");
    }
    effects.happened(plan.name());
    enqueue(uid, plan, value.revision());
  }

  private void mayBeRetried(String uid, Map<String, KeyUpdate> commit) {
    for (Stored value : run.store.under(VALUES + uid)) {
      run.cluster.count("dead letters retried");
      long revision =
          commit.values().stream()
              .filter(each -> each.after() != null)
              .mapToLong(each -> each.after().revision())
              .findAny()
              .orElseThrow();
      enqueue(uid, plans.named(value.value()), revision);
    }
  }

  private void enqueue(String uid, TaskPlan plan, long revision) {
    if (plan.id() != null) {
      if (hasId(plan.id())) {
        run.violated("task-id", plan + " was added while another task has that ID");
      }
      idUses.merge(plan.id(), 1, Integer::sum);
    }
    queued.put(uid, new Queued(plan, revision, List.of()));
  }

  private boolean hasId(String id) {
    return queued.values().stream().anyMatch(each -> id.equals(each.plan().id()));
  }

  private void recorded(TaskPlan plan, Stored record) {
    Long added = addedAt.get(plan.name());
    if (added == null ? plan.id() == null : added != record.revision()) {
      run.violated("task-lost", "the commit of " + record + " has not added " + plan);
    }
  }

  private void claimed(String uid, KeyUpdate running) {
    Stored state = running.after();
    Queued task = queued.get(uid);
    if (task == null) {
      run.violated("task-cancel", state + " runs, but it has ended or was cancelled");
      return;
    } else if (running.before() != null) {
      run.violated("two-holders", task.plan() + " was claimed while it runs");
    }
    checkTurn(task);
    long failures = task.claims().stream().filter(each -> each.hasFailed).count();
    if (failures >= maxAttempts()) {
      run.violated("task-attempts", task.plan() + " runs after " + failures + " failures");
    }
    List<Stored> worker = run.store.under(WORKERS + "/" + field(state, "worker"));
    if (worker.isEmpty()) {
      run.violated("ownerless-key", task.plan() + " was claimed by a worker that has left");
      return;
    }
    Claim claim = new Claim(field(state, "instance"), worker.getFirst().createRevision());
    claims.put(attempt(uid, state.revision()), claim);
    List<Claim> all = Stream.concat(task.claims().stream(), Stream.of(claim)).toList();
    queued.put(uid, new Queued(task.plan(), task.revision(), all));
  }

  /** A task may be overtaken if its stamp is from a history that a restore has discarded. */
  private void checkTurn(Queued task) {
    String group = task.plan().group();
    if (group == null) {
      return;
    }
    List<String> aheadOfStore =
        run.store.under(KEYS + "state/groups/" + group + "/").stream()
            .filter(_ -> run.store.isRestored())
            .filter(key -> Long.parseLong(field(key, "stamp"), 16) >= key.createRevision())
            .map(key -> field(key, "uid"))
            .toList();
    queued.entrySet().stream()
        .filter(each -> !aheadOfStore.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .filter(each -> group.equals(each.plan().group()))
        .min(ADDITIONS)
        .filter(first -> ADDITIONS.compare(first, task) < 0)
        .ifPresent(
            first ->
                run.violated(
                    "task-order",
                    "%s of revision %d runs before %s of revision %d"
                        .formatted(task.plan(), task.revision(), first.plan(), first.revision())));
  }

  private void buried(String uid) {
    Queued task = queued.remove(uid);
    run.cluster.count("dead letters");
    if (task == null || task.claims().size() < attempts) {
      run.violated("task-attempts", uid + " is a dead letter too early: " + task);
    }
  }

  private void removed(String uid, TaskPlan plan, Map<String, KeyUpdate> commit) {
    boolean wasQueued = queued.remove(uid) != null;
    KeyUpdate running = commit.get(RUNNING + uid);
    if (running != null) {
      run.cluster.count("tasks done");
      if (!commit.containsKey(RESULTS + plan.name())
          && !returned.contains(attempt(uid, running.before().revision()))) {
        run.violated("task-lost", plan + " has ended, although its handler has not done it");
      }
    } else if (!run.store.under(RUNNING + uid).isEmpty()) {
      run.violated("task-cancel", plan + " was removed while it runs");
    } else if (wasQueued && spareCancels.containsKey(plan.id())) {
      run.cluster.count("tasks cancelled");
      cancellations.merge(plan.id(), 1, Integer::sum);
      if (!deleting.contains(uid)) {
        useCancel(plan.id());
      }
    } else if (!deleting.contains(uid)) {
      run.violated("task-lost", plan + " was removed, although nobody has asked for that");
    }
  }

  /** A call may take effect both before and after a restore. */
  private void useCancel(String id) {
    if (spareCancels.merge(id, -1, Integer::sum) < 0 && !run.store.isRestored()) {
      run.violated("task-lost", "more tasks with " + id + " were removed than cancel has said");
    }
  }

  private void resultStored(String name, KeyUpdate result, Map<String, KeyUpdate> commit) {
    effects.happened(result.after().value());
    boolean ends =
        commit.entrySet().stream()
            .filter(each -> each.getKey().startsWith(VALUES) && each.getValue().after() == null)
            .anyMatch(each -> each.getValue().before().value().equals(name));
    if (result.before() != null) {
      run.violated("task-result", "the result of " + name + " was stored twice");
    } else if (!ends) {
      run.violated("task-result", "the commit of " + result.after() + " has not ended its task");
    }
  }

  private static String attempt(String uid, long fence) {
    return uid + "@" + fence;
  }

  // ---- What the applications do and ask.

  /** A first attempt that was cut short is always repeated. */
  int maxAttempts() {
    return Math.max(2, attempts);
  }

  Optional<Claim> claim(String uid, long fence) {
    return Optional.ofNullable(claims.get(attempt(uid, fence)));
  }

  void returned(String uid, long fence) {
    returned.add(attempt(uid, fence));
  }

  /** Notes that an operator asks for the deletion of a task. */
  void deleting(String uid) {
    deleting.add(uid);
  }

  /** Returns the revision that has added a task, unless a restore has undone that. */
  Optional<Long> addedAt(TaskPlan plan) {
    return Optional.ofNullable(addedAt.get(plan.name()));
  }

  /** Returns the group of a task that waits or runs. */
  Optional<String> groupOf(String uid) {
    return Optional.ofNullable(queued.get(uid)).map(each -> each.plan().group());
  }

  /** Notes that a call begins to add a task, and returns what takes its result or failure. */
  BiConsumer<Boolean, Throwable> adding(TaskPlan plan) {
    String id = plan.id();
    boolean wasTaken = id != null && hasId(id);
    int uses = idUses.getOrDefault(id, 0);
    BooleanSupplier spansBackup = run.store.spansBackup();
    return (added, failure) -> {
      if (spansBackup.getAsBoolean()) {
        effects.spannedBackup(plan.name());
      }
      if (failure != null || added) {
        effects.reported(plan.name(), failure);
        return;
      }
      effects.denied(plan.name(), "its addition has returned false");
      if (!wasTaken && uses == idUses.getOrDefault(id, 0) && !run.store.isRestored()) {
        run.violated("task-id", plan + " was refused, but no task had its ID");
      }
    };
  }

  /** Notes that a call begins to cancel a task, and returns what takes its result or failure. */
  BiConsumer<Boolean, Throwable> cancelling(String id) {
    spareCancels.merge(id, 1, Integer::sum);
    int before = cancellations.getOrDefault(id, 0);
    return (cancelled, failure) -> {
      if (failure == null ? !cancelled : Effects.rulesOutEffect(failure)) {
        useCancel(id);
      } else if (failure == null && before == cancellations.getOrDefault(id, 0)) {
        run.violated("task-cancel", "cancel has returned true, but removed no task with " + id);
      }
    };
  }
}
