package io.apexkv.junit;

import io.apexkv.checker.transactions.StoreStep;
import io.apexkv.sim.world.AppliedChange;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Records each key change when the first server applies it, to guide the history checker. */
final class AppliedSteps implements WorldObserver {

  /** The newest step of a group, and the server that may add more changes to it. */
  private record Newest(StoreStep step, int server) {}

  private final World world;
  private final Consumer<AppliedChange> onChange;
  private final List<StoreStep> steps = new ArrayList<>();
  private final TreeMap<Integer, Newest> newestOfGroup = new TreeMap<>();

  /** By server: the process that is observed. */
  private final TreeMap<Integer, Long> lives = new TreeMap<>();

  AppliedSteps(World world, Consumer<AppliedChange> onChange) {
    this.onChange = onChange;
    this.world = world;
  }

  List<StoreStep> steps() {
    return steps;
  }

  /** A process applies nothing in its first batch, because it has not read its disk yet. */
  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    if (subject != null && lives.getOrDefault(node.id(), -1L) != node.lives()) {
      lives.put(node.id(), node.lives());
      subject.observeChanges(change -> applied(node.id(), change));
    }
  }

  private void applied(int server, AppliedChange change) {
    Newest newest = newestOfGroup.get(change.group());
    if (newest == null || change.version() > newest.step().version()) {
      newest =
          new Newest(new StoreStep(change.version(), world.nowNanos(), new TreeMap<>()), server);
      newestOfGroup.put(change.group(), newest);
      steps.add(newest.step());
    }
    if (change.version() == newest.step().version() && server == newest.server()) {
      newest.step().values().put(change.key(), Optional.ofNullable(change.value()));
      onChange.accept(change);
    }
  }
}
