package io.apexkv.sim.feature.audit;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.WorldObserver;
import java.util.Arrays;

/**
 * The check {@code audit}: a kernel's derived state equals what its source gives. So a wrong
 * counter, cache or index fails the run even if no request ever depends on it. The check does not
 * change the run.
 */
public final class AuditFeature implements Feature, WorldObserver {

  private static final String NAME = "audit";

  /** Wrong state usually lasts much longer than this. */
  private static final int MIN_FLUSHES_PER_AUDIT = 128;

  /** An audit visits all items in memory, so its interval grows with them. */
  private static final int ITEMS_PER_FLUSH = 2;

  public static final FeatureKind KIND = new FeatureKind(Needs.NOTHING, AuditFeature::new, NAME);

  private final RunContext context;

  /** By node. */
  private final long[] flushes;

  /** By node: the flush that is audited next. */
  private final long[] due;

  /** By node and group: the first entry of the last truncation, whose old copy is still on disk. */
  private final long[][] replaced;

  private AuditFeature(RunContext context) {
    this.context = context;
    flushes = new long[context.world().size() + 1];
    due = new long[flushes.length];
    Arrays.fill(due, MIN_FLUSHES_PER_AUDIT);
    replaced = new long[flushes.length][context.plan().cluster().groups() + 1];
    if (context.isOn(NAME)) {
      context.world().observe(this);
    }
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    if (event == Trace.TRUNCATED) {
      replaced[node.id()][(int) group] = first;
    }
    if (event == Trace.TRUNCATED || event == Trace.SNAPSHOT_LOADED || event == Trace.LEADER) {
      due[node.id()] = 0; // rare code has run, so audit this flush
    }
  }

  /** Audits the next flush, so that no drift of the fault phase escapes a long interval. */
  @Override
  public void recover() {
    Arrays.fill(due, 0);
  }

  @Override
  public void steady() {
    Arrays.fill(due, 0);
  }

  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    if (++flushes[node.id()] < due[node.id()]
        || subject == null
        || subject.bootId() == 0
        || !(subject.inputs() instanceof Kernel kernel)) {
      return;
    }
    long interval = Math.max(MIN_FLUSHES_PER_AUDIT, subject.residentItems() / ITEMS_PER_FLUSH);
    due[node.id()] = flushes[node.id()] + interval;
    try {
      kernel.audit();
    } catch (InvariantViolation broken) {
      throw new Violation(NAME, "node " + node.id(), broken);
    }
    for (int group = subject.firstGroup(); group < replaced[0].length; group++) {
      long anyEntry = Mix.mix64(flushes[node.id()]) >>> 1;
      checkLogIndex(node, kernel, group, 1 + anyEntry % (1 + kernel.view(group).durableIndex()));
      checkLogIndex(node, kernel, group, replaced[node.id()][group]);
    }
  }

  /** The WAL's index leads to an entry of the log, although most entries are never read back. */
  private void checkLogIndex(SimNode node, Kernel kernel, int group, long index) {
    GroupView view = kernel.view(group);
    long term = view.termAt(index);
    if (term <= 0 || index > view.durableIndex() || node.wasDamaged()) {
      return;
    }
    kernel.locateEntry(
        group,
        index,
        (file, offset) -> {
          long found = context.oracles().termOnDisk(node.id(), file, offset, group, index);
          if (found != term) {
            throw new Violation(
                NAME,
                ("node " + node.id() + " has entry " + index + " of group " + group)
                    + (" in term " + term + ", but its WAL index leads to ")
                    + (found == 0 ? "no copy" : "a copy of term " + found));
          }
        });
  }
}
