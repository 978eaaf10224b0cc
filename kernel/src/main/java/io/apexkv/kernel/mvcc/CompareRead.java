package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;

/** Builds the response to COMPARE: advances the tally of a range comparison by one page. */
final class CompareRead {

  /** The scan stops here, because so many mismatches rarely vanish before the transaction. */
  private static final int ENOUGH_MISMATCHES = 64;

  private final KeyspaceMetadata metadata;
  private final ReadContext context;
  private final ResponsePage page;
  private final CompareEvaluator evaluator;
  private final RevisionClause tally = new RevisionClause();
  private final RevisionClause comparison = new RevisionClause();

  CompareRead(KeyspaceMetadata metadata, ReadContext context, ResponsePage page) {
    this.metadata = metadata;
    this.context = context;
    this.page = page;
    evaluator = new CompareEvaluator(context, metadata);
  }

  /** Returns the status. */
  int begin(ByteRange steps) {
    comparison.setIn(steps, 0);
    evaluator.begin(comparison, metadata.revision);
    return !tally.setIn(steps, comparison.bytes()) || evaluator.restore(comparison, tally)
        ? RevisionAnswer.OK
        : RevisionAnswer.COMPACTED;
  }

  /** Whether the page is done. The scan has its own budget, so that writers can't starve it. */
  boolean resume() {
    if (!evaluator.isScanning()) {
      if (!evaluator.replay(comparison) && !context.hasYielded()) {
        return false;
      }
      context.renewBudget();
    }
    boolean hasEnded = evaluator.scan(comparison, ENOUGH_MISMATCHES);
    if (!hasEnded && !context.hasYielded()) {
      return false;
    }
    evaluator.save(page);
    page.setNumbers(hasEnded ? 0 : 1, 0);
    return true;
  }
}
