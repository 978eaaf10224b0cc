package io.apexkv.sim.feature;

import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Counts which faults overlapped which features in a run. They <em>overlap</em> if an operation of
 * the feature is in flight when the fault fires, or while it lasts. A membership change lasts until
 * the cluster map has settled.
 *
 * <p>It samples when a fault fires, and then at most once a millisecond. So it may miss an overlap,
 * but never reports a false one. It does not affect the simulation.
 */
public final class FaultOverlaps implements WorldObserver {

  /** Stands between the feature and the kind of fault in the name of a pair. */
  public static final char SEPARATOR = '/';

  private static final long SAMPLE_NANOS = 1_000_000;

  /** A feature, with the probes that report whether one of its operations is in flight. */
  private record TrackedFeature(String name, List<BooleanSupplier> work) {

    boolean isInFlight() {
      for (int i = 0; i < work.size(); i++) {
        if (work.get(i).getAsBoolean()) {
          return true;
        }
      }
      return false;
    }
  }

  private static final class TrackedFault {
    private final Fault fault;

    /** A bit mask of the features that the fault has overlapped. */
    private int overlaps;

    private boolean struckWork;

    TrackedFault(Fault fault) {
      this.fault = fault;
    }

    /** A continuous ("weather") fault has no single moment at which it fires. */
    boolean wasIdle() {
      return fault.kind().isWeather() ? overlaps == 0 : !struckWork;
    }
  }

  private final World world;
  private final List<TrackedFeature> features = new ArrayList<>();
  private final List<BooleanSupplier> unnamed = new ArrayList<>();
  private final List<TrackedFault> all = new ArrayList<>();
  private final List<TrackedFault> ongoing = new ArrayList<>();
  private long nextSampleNanos;

  FaultOverlaps(World world) {
    this.world = world;
  }

  /** Tracks work of the feature under construction. */
  void track(BooleanSupplier isInFlight) {
    unnamed.add(isInFlight);
  }

  /** Names the feature that was just constructed. Without tracked work, it is in no pair. */
  void name(String feature) {
    if (!unnamed.isEmpty()) {
      features.add(new TrackedFeature(feature, List.copyOf(unnamed)));
      unnamed.clear();
    }
  }

  @Override
  public void struck(Fault fault, int nodes) {
    TrackedFault struck = new TrackedFault(fault);
    struck.overlaps = activeFeatures();
    struck.struckWork = struck.overlaps != 0;
    all.add(struck);
    ongoing.add(struck);
  }

  /** While all nodes are down, none flushes. */
  @Override
  public void booted(SimNode node) {
    sample();
  }

  @Override
  public void flushed(SimNode node) {
    if (world.nowNanos() >= nextSampleNanos) {
      sample();
    }
  }

  private void sample() {
    nextSampleNanos = world.nowNanos() + SAMPLE_NANOS;
    int activeFeatures = ongoing.isEmpty() ? 0 : activeFeatures();
    for (int i = ongoing.size() - 1; i >= 0; i--) {
      TrackedFault struck = ongoing.get(i);
      if (lasts(struck.fault)) {
        struck.overlaps |= activeFeatures;
      } else {
        ongoing.remove(i);
      }
    }
  }

  private boolean lasts(Fault fault) {
    return fault.kind().isChange()
        ? world.isChanging()
        : world.nowNanos() <= Math.min(fault.untilNanos(), world.plan().safetyNanos());
  }

  private int activeFeatures() {
    int activeFeatures = 0;
    for (int i = 0; i < features.size(); i++) {
      activeFeatures |= features.get(i).isInFlight() ? 1 << i : 0;
    }
    return activeFeatures;
  }

  /** The number of overlapping faults for each pair in the plan, such as {@code locks/crash}. */
  public SortedMap<String, Long> overlaps() {
    SortedMap<String, Long> overlaps = new TreeMap<>();
    for (int i = 0; i < features.size(); i++) {
      String feature = features.get(i).name + SEPARATOR;
      for (Fault fault : world.plan().faults()) {
        if (fault.kind() != FaultKind.ALTER) { // ALTER fires only after all work is done
          overlaps.put(feature + fault.kind().label(), 0L);
        }
      }
      for (TrackedFault struck : all) {
        overlaps.merge(
            feature + struck.fault.kind().label(), struck.overlaps >>> i & 1L, Long::sum);
      }
    }
    return overlaps;
  }

  /** By fault kind: how many faults fired while no operation was in flight. */
  public SortedMap<String, Long> idle() {
    SortedMap<String, Long> idle = new TreeMap<>();
    for (TrackedFault struck : all) {
      if (struck.wasIdle()) {
        idle.merge(struck.fault.kind().label(), 1L, Long::sum);
      }
    }
    return idle;
  }
}
