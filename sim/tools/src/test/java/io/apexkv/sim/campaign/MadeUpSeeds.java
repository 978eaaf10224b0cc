package io.apexkv.sim.campaign;

import io.apexkv.sim.marks.RarePath;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Results of seeds that cost no run. Every seventh seed fails. */
final class MadeUpSeeds {

  static final BuildIdentity BUILD = new BuildIdentity("0123", "abc", "");

  private MadeUpSeeds() {}

  static Totals run(long seed) {
    Totals one = Totals.of(seed, seed * seed, 10, 20);
    one.count("faults", Map.of("kind " + seed % 3, seed));
    one.marks.put("leader", MarkTally.of(RarePath.LEADER, seed % 2 == 0, seed % 4));
    if (seed % 7 == 0) {
      one.fail(new FailedSeed(seed, "check", "a \"line\"\nand é", 1, 2, -3, 4, 5, "seed 1\n"));
    }
    return one;
  }

  static CampaignSummary summary(LongStream seeds) {
    Totals totals = new Totals();
    seeds.forEach(seed -> totals.add(run(seed)));
    return new CampaignSummary(BUILD, List.of(), totals, 0);
  }

  static CampaignSummary summary(long first, long last) {
    return summary(LongStream.rangeClosed(first, last));
  }
}
