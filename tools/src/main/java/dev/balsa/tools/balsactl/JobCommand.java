package dev.balsa.tools.balsactl;

import com.google.gson.JsonArray;
import dev.balsa.client.recipes.JobStatus;
import dev.balsa.client.recipes.Jobs;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl job …}. */
@Command(name = "job", description = "Shows and steers the scheduled jobs of Java applications.")
final class JobCommand extends RecipeCommand {

  private static final String NAME = "The job's name, after the client's namespace if it has one.";

  @Command(
      name = "list",
      description = "Prints the jobs. It reads all keys, so give a prefix in a large store.")
  int list(
      @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Of the jobs' names.")
          String prefix) {
    List<JobStatus> jobs = checked(() -> jobs().list(prefix == null ? "" : text(prefix)));
    return print(
        CommandOutput.of(
                () -> {
                  JsonArray all = new JsonArray();
                  jobs.forEach(each -> all.add(new JobStatusView(each).json()));
                  return all;
                })
            .simple(() -> octets(JobStatusView.table(jobs).asciiLines()))
            .table(() -> JobStatusView.table(jobs)));
  }

  @Command(
      name = "status",
      description = "Prints a job's leader, last success, last error, attempts and next time.")
  int status(@Parameters(paramLabel = "NAME", description = NAME) String name) {
    JobStatusView view = new JobStatusView(existing(text(name)));
    return print(CommandOutput.of(view::json).simple(() -> octets(view.lines())));
  }

  @Command(
      name = "run",
      description =
          "Runs a job now, even if it is paused: its due or failing time, or an extra run.")
  int run(@Parameters(paramLabel = "NAME", description = NAME) String name) {
    return steer(
        name,
        job -> {
          jobs().runNow(job);
          return "Requested a run of " + job;
        });
  }

  @Command(
      name = "skip",
      description = "Gives up a due time that keeps failing, so that later ones can run.")
  int skip(@Parameters(paramLabel = "NAME", description = NAME) String name) {
    return steer(name, job -> "Requested that " + job + " skips " + jobs().skip(job));
  }

  @Command(name = "pause", description = "Keeps new runs from beginning; the current one finishes.")
  int pause(@Parameters(paramLabel = "NAME", description = NAME) String name) {
    return steer(
        name,
        job -> {
          jobs().pause(job);
          return "Paused " + job;
        });
  }

  @Command(
      name = "resume",
      description = "Ends a pause. Runs that were due during it count as missed.")
  int resume(@Parameters(paramLabel = "NAME", description = NAME) String name) {
    return steer(
        name,
        job -> {
          jobs().resume(job);
          return "Resumed " + job;
        });
  }

  @Command(name = "delete", description = "Deletes a job that no live instance has any more.")
  int delete(@Parameters(paramLabel = "NAME", description = NAME) String name) {
    return report(
        checked(
            () -> {
              jobs().delete(text(name));
              return "Deleted " + text(name);
            }));
  }

  private int steer(String name, Function<String, String> action) {
    JobStatus before = existing(text(name));
    String done = checked(() -> action.apply(before.name()));
    new JobStatusView(before).warning().ifPresent(terminal()::printError);
    return report(done);
  }

  private Jobs jobs() {
    return Jobs.of(client());
  }

  private JobStatus existing(String name) {
    return checked(() -> jobs().status(name))
        .orElseThrow(
            () ->
                new UserError(
                    UserError.FAILED, "there is no job " + name + "; see balsactl job list"));
  }
}
