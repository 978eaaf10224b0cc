package io.apexkv.sim.feature.scans;

import io.apexkv.kernel.Knob;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import java.util.List;

/** Tests range scans under concurrent writes. */
public final class ScanFeature implements Feature {

  private static final List<Knob> RANGE_BUDGETS =
      List.of(
          Knob.RANGE_PAGE_BLOCKS,
          Knob.RANGE_PAGE_PASSES,
          Knob.RANGE_PASS_SKIPS,
          Knob.RANGE_PAGE_KEYS,
          Knob.RANGE_TOMBSTONE_BYTES);

  public static final FeatureKind KIND =
      new FeatureKind(Needs.clients(ExtraWorkload.SCANS), ScanFeature::new, "scan-pages");

  static final Mark SCAN_CONTINUED =
      KIND.mark("scan continued", "a scan went on where its last page ended");
  static final Mark SCAN_PAGE_FULL =
      KIND.mark("scan page full", "a page ended at its bound of bytes, before its limit");
  static final Mark SCAN_OF_MANY_KEYS =
      KIND.mark(
          "scan of many keys",
          "a scan read a group whose ordered keys take several pages of their tree");

  private final RunContext context;
  private final ScanPages pages;

  private ScanFeature(RunContext context) {
    pages =
        new ScanPages(
            context
                .world()
                .exempts(
                    Exemption.SHORT_PAGES,
                    RANGE_BUDGETS.stream().anyMatch(context.plan().cluster()::lowers)));
    this.context = context;
    context.add(new ScanClient(context.world(), pages, context.transactions()));
  }

  @Override
  public void verify() {
    if (context.checksHistory(pages)) {
      pages.check();
    }
  }
}
