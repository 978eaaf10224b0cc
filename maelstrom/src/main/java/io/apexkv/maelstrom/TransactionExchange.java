package io.apexkv.maelstrom;

import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Executes a {@code txn} of Maelstrom's txn-list-append and txn-rw-register workloads as one kernel
 * TXN, with a clause per operation and no retry.
 */
final class TransactionExchange implements Exchange {

  private final List<MicroOperation> operations;

  private TransactionExchange(List<MicroOperation> operations) {
    this.operations = operations;
  }

  static TransactionExchange of(Message request) throws MalformedException {
    List<MicroOperation> operations = new ArrayList<>();
    for (String operation : CanonicalJson.elements(request.field("txn"))) {
      operations.add(MicroOperation.parse(operation));
    }
    return new TransactionExchange(operations);
  }

  @Override
  public List<ByteBuffer> first() {
    return List.of(Command.transaction(operations.stream().map(MicroOperation::clause).toList()));
  }

  @Override
  public Step answered(ByteBuffer answer) {
    ByteBuffer results = answer.duplicate().position(ClientFrame.HEADER_BYTES);
    if (ClientFrame.command(answer, 0) != ClientAnswer.RESULTS
        || results.get() != ResultCodes.THEN_RAN) {
      boolean writes = operations.stream().anyMatch(each -> each.kind() != ClauseKind.GET);
      return Exchange.failed(answer, writes);
    }
    StringJoiner completed = new StringJoiner(",", "[", "]");
    for (MicroOperation operation : operations) {
      completed.add(operation.completed(Command.nextResult(results)));
    }
    return new Step.End(new Answer.Transaction(completed.toString()));
  }
}
