package io.apexkv.sim.cli;

import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.StatusLine;
import io.apexkv.sim.mutants.random.MutantResult;
import io.apexkv.sim.mutants.random.SampleRun;
import java.io.PrintWriter;

/** Logs each result of a random sample to standard error, with a progress bar on a terminal. */
final class SampleProgress implements SampleRun.Listener, AutoCloseable {
  private final PrintWriter err;
  private final StatusLine line;
  private final int plans;
  private final int mutants;
  private int measured;
  private int hunted;

  SampleProgress(PrintWriter err, int plans, int mutants) {
    this.err = err;
    this.plans = plans;
    this.mutants = mutants;
    line = new StatusLine(err);
  }

  @Override
  public void measured() {
    if (++measured == 1) {
      line.printOver("Measuring the coverage of each plan.");
    }
    line.show(StatusLine.bar(measured, plans) + measured + " of " + plans + " plans");
  }

  @Override
  public void hunted(MutantResult result) {
    hunted++;
    line.printOver(
        hunted
            + "/"
            + mutants
            + " "
            + result.status().label()
            + " "
            + result.mutation().id()
            + ", "
            + result.cpuMillis()
            + " ms of CPU");
    line.show(StatusLine.bar(hunted, mutants) + hunted + " of " + mutants + " mutants");
  }

  @Override
  public void warn(String warning) {
    line.erase();
    Paragraph.warn(err, Printable.of(warning));
    err.flush();
  }

  @Override
  public void close() {
    line.erase();
  }
}
