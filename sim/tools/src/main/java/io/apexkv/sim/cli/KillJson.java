package io.apexkv.sim.cli;

import io.apexkv.console.text.Facts;
import io.apexkv.sim.mutants.HuntResult;
import io.apexkv.sim.mutants.Kill;
import io.apexkv.sim.mutants.Mutant;
import io.apexkv.sim.mutants.SeedResult;
import java.util.List;

/** The kill matrix as one JSON document, with everything that was seen. */
final class KillJson {

  private KillJson() {}

  static String write(MutationRunInfo run, List<HuntResult> verdicts) {
    return new Facts()
        .add("version", run.version())
        .add("commit", run.commit())
        .add("java", run.java())
        .add("machine", run.machine())
        .add("jobs", run.jobs())
        .add("ranges", run.ranges().count())
        .add("seedsPerRange", run.ranges().seeds())
        .add("result", KillTable.sum(verdicts))
        .add("mutants", verdicts.stream().map(KillJson::of).toList())
        .json();
  }

  private static Facts of(HuntResult verdict) {
    Mutant mutant = verdict.mutant();
    Facts json = new Facts().add("number", mutant.number()).add("name", mutant.name());
    json.add("bug", mutant.bug()).add("rule", mutant.rule());
    json.add("faults", mutant.familyLetters()).add("checker", mutant.checker().check());
    json.add("killed", verdict.isKilled()).add("killedBySeeds", verdict.isKilledBySeeds());
    mutant.rare().ifPresent(why -> json.add("rare", why));
    json.add("medianSurvived", verdict.median().killer().isEmpty())
        .add("medianSeeds", verdict.median().seeds())
        .add("fewestSeeds", verdict.fewestSeeds())
        .add("mostSeeds", verdict.mostSeeds())
        .add("rangesSurvived", verdict.survived())
        .add("medianNanos", verdict.medianNanos())
        .add("ranges", verdict.kills().stream().map(KillJson::of).toList());
    if (verdict.scenario().isPresent()) {
      json.add("scenario", mutant.scenario().orElse(""));
      json.add("killedInScenario", verdict.diesInScenario());
      json.add("scenarioMessage", verdict.scenario().get().message());
    }
    json.add("seedsWithFaultsOff", verdict.harmlessSeeds());
    json.add("passesWithFaultsOff", verdict.harm().isEmpty());
    verdict.harm().ifPresent(harm -> json.add("failureWithFaultsOff", of(harm)));
    return json;
  }

  private static Facts of(Kill kill) {
    Facts json = new Facts().add("firstSeed", kill.firstSeed()).add("lastSeed", kill.lastSeed());
    json.add("seeds", kill.seeds()).add("elapsedNanos", kill.elapsedNanos());
    json.add("othersEnded", kill.othersEnded());
    kill.killer().ifPresent(killer -> json.add("killer", of(killer)));
    kill.sick().ifPresent(sick -> json.add("failsWithoutTheBug", of(sick)));
    return json;
  }

  private static Facts of(SeedResult result) {
    Facts json = new Facts().add("seed", result.seed());
    return json.add("check", result.failedCheck()).add("message", result.message());
  }
}
