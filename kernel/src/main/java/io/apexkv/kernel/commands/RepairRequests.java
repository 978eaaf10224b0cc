package io.apexkv.kernel.commands;

import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;

/** Answers GET_REPAIRS, also while the node recovers: that is when it finds most damage. */
public final class RepairRequests implements CommandHandler {

  private final Answers answers;
  private final Repairs repairs;

  public RepairRequests(Answers answers, Repairs repairs) {
    this.answers = answers;
    this.repairs = repairs;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    if (request.command != ClientCommand.GET_REPAIRS) {
      return false;
    }
    if (length != ClientFrame.HEADER_BYTES) {
      answers.error(request, Descriptions.unwantedPayload(length));
    } else {
      answers.whole(request, ClientAnswer.REPAIRS, repairs.report(List.of()).encode());
    }
    return true;
  }
}
