package dev.balsa.tools.bench;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Base class of commands that run one kind of load. */
abstract class LoadCommand implements Callable<Integer> {
  static final int FAILED = 1;

  @Mixin private LoadOptions options;
  @Spec private CommandSpec spec;

  record Load(String label, CallMaker maker) {}

  abstract Load load(LoadPlan plan);

  LoadPlan plan(LoadOptions given) {
    return given.plan();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoadPlan plan = plan(options);
    Load load = load(plan);
    ProgressLine progress = new ProgressLine(spec.commandLine().getErr(), load.label());
    LoadFigures figures = LoadRun.run(load.label(), plan, load.maker(), progress);
    progress.clear();
    options.report(figures, spec.commandLine().getOut());
    return figures.operations() == 0 ? FAILED : 0;
  }
}
