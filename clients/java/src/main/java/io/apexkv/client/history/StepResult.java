package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.List;

/**
 * The result of a {@link HistoryStep}.
 *
 * @param revision the keyspace's revision after this step
 * @param changes how many keys the step has set or deleted
 * @param found the result of a Read that was not deferred; else null
 * @param held for an If, whether its comparisons held; else true
 * @param results for an If, the results of the branch that ran
 */
public record StepResult(
    long revision,
    int changes,
    @Nullable RangeResult found,
    boolean held,
    List<StepResult> results) {}
