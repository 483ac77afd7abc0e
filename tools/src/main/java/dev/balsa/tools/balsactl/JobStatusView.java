package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.client.recipes.JobStatus;
import dev.balsa.tools.output.ControlCharacters;
import dev.balsa.tools.output.Table;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The status of a scheduled job, for people and as JSON. */
record JobStatusView(JobStatus job) {

  static final String NONE = "-";

  static Table table(List<JobStatus> jobs) {
    return new Table(
        List.of("NAME", "STATE", "LEADER", "LAST SUCCESS", "NEXT", "LATE", "ATTEMPTS"),
        jobs.stream().map(each -> new JobStatusView(each).row()).toList());
  }

  private List<String> row() {
    return List.of(
        job.name(),
        state(),
        job.leader().orElse(NONE),
        time(job.lastSuccess()),
        time(job.next()),
        duration(job.late()),
        Integer.toString(job.attempts()));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("Job:          " + job.name());
    lines.add("State:        " + state() + (job.hasRequest() ? "; a request is waiting" : ""));
    lines.add("Leader:       " + job.leader().orElse(NONE));
    lines.add("Instances:    " + job.instances().size());
    lines.add("Due:          " + time(job.due()));
    lines.add("Attempts:     " + job.attempts());
    lines.add("Late:         " + duration(job.late()));
    lines.add("Next:         " + time(job.next()));
    lines.add("Last success: " + time(job.lastSuccess()));
    lines.add("Last error:   " + job.lastError().map(JobStatusView::where).orElse(NONE));
    job.lastError().ifPresent(error -> lines.add("              " + error.message()));
    warning().ifPresent(text -> lines.add("Notice:       " + text));
    if (job.state() == JobStatus.State.FAILING) {
      lines.add("Once the cause is fixed, use balsactl job run; to give up, balsactl job skip.");
    } else if (job.state() == JobStatus.State.NO_INSTANCE) {
      lines.add("If the job was renamed or removed, use balsactl job delete.");
    }
    lines.replaceAll(ControlCharacters::escape);
    return lines;
  }

  /** Says why an operator's request may have no effect. */
  Optional<String> warning() {
    return job.leader().isPresent()
        ? Optional.empty()
        : Optional.of("No live instance runs this job; requests wait until one does.");
  }

  private static String where(JobStatus.Failure error) {
    return time(Optional.of(error.time()))
        + (error.instance().isEmpty() ? "" : " on " + error.instance())
        + ", in the run for "
        + time(Optional.of(error.due()));
  }

  private String state() {
    String state = job.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return job.isPaused() && job.state() != JobStatus.State.PAUSED ? state + ", paused" : state;
  }

  static String duration(Duration exact) {
    Duration whole = exact.truncatedTo(ChronoUnit.SECONDS);
    return whole.isZero() ? NONE : whole.toString().substring(2).toLowerCase(Locale.ROOT);
  }

  static String time(Optional<Instant> time) {
    return time.map(found -> found.truncatedTo(ChronoUnit.SECONDS).toString()).orElse(NONE);
  }

  JsonObject json() {
    JsonObject json = new JsonObject();
    json.addProperty("name", job.name());
    json.addProperty("state", job.state().name());
    json.addProperty("paused", job.isPaused());
    job.leader().ifPresent(leader -> json.addProperty("leader", leader));
    JsonArray instances = new JsonArray();
    job.instances().forEach(instances::add);
    json.add("instances", instances);
    job.due().ifPresent(time -> json.addProperty("due", time.toString()));
    json.addProperty("attempts", job.attempts());
    json.addProperty("late_seconds", job.late().toSeconds());
    job.next().ifPresent(time -> json.addProperty("next", time.toString()));
    job.lastSuccess().ifPresent(time -> json.addProperty("last_success", time.toString()));
    job.lastError().ifPresent(error -> json.add("last_error", json(error)));
    json.addProperty("request_waiting", job.hasRequest());
    return json;
  }

  private static JsonObject json(JobStatus.Failure error) {
    JsonObject json = new JsonObject();
    json.addProperty("time", error.time().toString());
    json.addProperty("due", error.due().toString());
    json.addProperty("instance", error.instance());
    json.addProperty("message", error.message());
    return json;
  }
}
