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
 * Counts which faults met which features. They <em>meet</em> if an operation of the feature is
 * under way when the fault strikes, or while it lasts. A change of servers lasts until the map has
 * settled.
 *
 * <p>It looks when a fault strikes, and then at most once a millisecond. So it may miss a meeting,
 * but it invents none. It changes nothing in the world.
 */
public final class Meetings implements WorldObserver {

  /** Stands between the feature and the kind of fault in the name of a pair. */
  public static final char AND = '/';

  private static final long LOOK_NANOS = 1_000_000;

  /** A feature, and what tells whether one of its operations is under way. */
  private record Followed(String name, List<BooleanSupplier> work) {

    boolean isUnderWay() {
      for (int i = 0; i < work.size(); i++) {
        if (work.get(i).getAsBoolean()) {
          return true;
        }
      }
      return false;
    }
  }

  private static final class Struck {
    private final Fault fault;

    /** The features that it has met, a bit each. */
    private int met;

    private boolean struckWork;

    Struck(Fault fault) {
      this.fault = fault;
    }

    /** Weather has no one moment at which it strikes. */
    boolean wasIdle() {
      return fault.kind().isWeather() ? met == 0 : !struckWork;
    }
  }

  private final World world;
  private final List<Followed> features = new ArrayList<>();
  private final List<BooleanSupplier> unnamed = new ArrayList<>();
  private final List<Struck> all = new ArrayList<>();
  private final List<Struck> lasting = new ArrayList<>();
  private long nextLookNanos;

  Meetings(World world) {
    this.world = world;
  }

  /** Follows work of the feature that is being made. */
  void follow(BooleanSupplier isUnderWay) {
    unnamed.add(isUnderWay);
  }

  /** That feature is made. If it has no work, it is in no pair. */
  void name(String feature) {
    if (!unnamed.isEmpty()) {
      features.add(new Followed(feature, List.copyOf(unnamed)));
      unnamed.clear();
    }
  }

  @Override
  public void struck(Fault fault, int nodes) {
    Struck struck = new Struck(fault);
    struck.met = underWay();
    struck.struckWork = struck.met != 0;
    all.add(struck);
    lasting.add(struck);
  }

  /** While all nodes are down, none flushes. */
  @Override
  public void booted(SimNode node) {
    look();
  }

  @Override
  public void flushed(SimNode node) {
    if (world.nowNanos() >= nextLookNanos) {
      look();
    }
  }

  private void look() {
    nextLookNanos = world.nowNanos() + LOOK_NANOS;
    int underWay = lasting.isEmpty() ? 0 : underWay();
    for (int i = lasting.size() - 1; i >= 0; i--) {
      Struck struck = lasting.get(i);
      if (lasts(struck.fault)) {
        struck.met |= underWay;
      } else {
        lasting.remove(i);
      }
    }
  }

  private boolean lasts(Fault fault) {
    return fault.kind().isChange()
        ? world.isChanging()
        : world.nowNanos() <= Math.min(fault.untilNanos(), world.plan().safetyNanos());
  }

  private int underWay() {
    int underWay = 0;
    for (int i = 0; i < features.size(); i++) {
      underWay |= features.get(i).isUnderWay() ? 1 << i : 0;
    }
    return underWay;
  }

  /** For each pair that the plan holds, such as {@code locks/crash}: how many faults met it. */
  public SortedMap<String, Long> met() {
    SortedMap<String, Long> met = new TreeMap<>();
    for (int i = 0; i < features.size(); i++) {
      String feature = features.get(i).name + AND;
      for (Fault fault : world.plan().faults()) {
        if (fault.kind() != FaultKind.ALTER) { // it waits until all work is done
          met.put(feature + fault.kind().label(), 0L);
        }
      }
      for (Struck struck : all) {
        met.merge(feature + struck.fault.kind().label(), struck.met >>> i & 1L, Long::sum);
      }
    }
    return met;
  }

  /** By kind: how many faults struck while nothing was under way. */
  public SortedMap<String, Long> idle() {
    SortedMap<String, Long> idle = new TreeMap<>();
    for (Struck struck : all) {
      if (struck.wasIdle()) {
        idle.merge(struck.fault.kind().label(), 1L, Long::sum);
      }
    }
    return idle;
  }
}
