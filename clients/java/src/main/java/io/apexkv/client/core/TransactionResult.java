package io.apexkv.client.core;

import java.util.List;

/**
 * What a {@link Transaction} did.
 *
 * @param succeeded true if all comparisons held; false if the operations after {@link
 *     Transaction#otherwise} ran
 * @param results one for each operation that ran, in order
 */
public record TransactionResult(boolean succeeded, List<OperationResult> results)
    implements Outcome {

  /** The result of an operation that ran, from 0. */
  public OperationResult get(int operation) {
    if (operation >= results.size()) {
      String branch =
          succeeded ? "the then-branch ran" : "a comparison failed, so the else-branch ran";
      throw new IndexOutOfBoundsException(
          "there is no result "
              + operation
              + ": "
              + branch
              + ", with "
              + results.size()
              + " operations");
    }
    return results.get(operation);
  }
}
