package io.apexkv.sim.campaign;

import io.apexkv.sim.feature.FaultOverlaps;
import io.apexkv.sim.run.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Pairwise coverage of a campaign: which faults {@linkplain FaultOverlaps overlapped} which
 * features. A pair counts as possible if any plan contained it.
 */
public final class OverlapTotals {

  private static final String SEEDS = "pairSeeds";
  private static final String RUNS = "pairRuns";
  private static final String OVERLAPS = "pairMeetings";
  private static final String IDLE = "idleFaults";

  private final Totals totals;

  OverlapTotals(Totals totals) {
    this.totals = totals;
  }

  /** Adds a run to the tables. */
  static void count(RunResult result, Totals totals) {
    SortedMap<String, Long> seeds = new TreeMap<>(result.met());
    seeds.replaceAll((pair, overlaps) -> 1L);
    SortedMap<String, Long> runs = new TreeMap<>(result.met());
    runs.replaceAll((pair, overlaps) -> Math.min(1, overlaps));
    totals.count(SEEDS, seeds);
    totals.count(RUNS, runs);
    totals.count(OVERLAPS, result.met());
    totals.count(IDLE, result.idle());
  }

  /** All combinations of a planned feature and a planned fault kind, sorted by both. */
  public List<OverlapTally> all() {
    SortedSet<String> features = new TreeSet<>();
    SortedSet<String> faults = new TreeSet<>();
    for (String pair : totals.table(SEEDS).keySet()) {
      int and = pair.indexOf(FaultOverlaps.SEPARATOR);
      features.add(pair.substring(0, and));
      faults.add(pair.substring(and + 1));
    }
    List<OverlapTally> all = new ArrayList<>();
    for (String feature : features) {
      for (String fault : faults) {
        String pair = feature + FaultOverlaps.SEPARATOR + fault;
        all.add(
            new OverlapTally(feature, fault, of(SEEDS, pair), of(RUNS, pair), of(OVERLAPS, pair)));
      }
    }
    return all;
  }

  private long of(String table, String pair) {
    return totals.table(table).getOrDefault(pair, 0L);
  }

  /** The pairs that some plan contained, but that never overlapped. */
  public List<OverlapTally> neverOverlapped() {
    return all().stream().filter(pair -> pair.seeds() > 0 && pair.runs() == 0).toList();
  }

  /** The pairs that no plan held. */
  public List<OverlapTally> neverTogether() {
    return all().stream().filter(pair -> pair.seeds() == 0).toList();
  }

  /** By fault kind: how many faults fired while no operation was in flight. */
  public SortedMap<String, Long> idle() {
    return totals.table(IDLE);
  }
}
