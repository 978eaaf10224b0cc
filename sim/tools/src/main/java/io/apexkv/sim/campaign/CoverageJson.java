package io.apexkv.sim.campaign;

import io.apexkv.console.text.Facts;

/** The field {@code coverage}, for a stored summary and for {@code --json}. */
public final class CoverageJson {
  private CoverageJson() {}

  public static Facts of(CoverageHistory coverage) {
    Facts json = of(coverage.branches());
    Facts packages = json.object("packages");
    coverage.packages().forEach((name, branches) -> packages.add(name, of(branches)));
    return json.add("samples", coverage.samples().stream().map(CoverageJson::of).toList());
  }

  private static Facts of(CoverageHistory.Sample sample) {
    Facts json = new Facts().add("elapsedNanos", sample.elapsedNanos());
    return json.add("coveredBranches", sample.branches()).add("states", sample.states());
  }

  private static Facts of(CoverageHistory.Branches all) {
    return new Facts().add("coveredBranches", all.covered()).add("totalBranches", all.total());
  }
}
