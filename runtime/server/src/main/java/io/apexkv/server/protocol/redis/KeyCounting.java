package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;

/** DBSIZE. It asks each group for its key count. */
final class KeyCounting implements Errand {

  private final Conversation talk;
  private int partition;
  private long keys;

  private boolean shouldBackOff;

  KeyCounting(Conversation talk) {
    this.talk = talk;
  }

  @Override
  public boolean step() {
    if (talk.isOwed() || hasEnded()) {
      return false;
    }
    if (shouldBackOff) {
      shouldBackOff = false;
      talk.sink().nap();
    } else {
      talk.port
          .frame
          .begin(ClientCommand.COUNT_KEYS)
          .putLong(talk.port.placement.groupAt(partition));
      talk.request();
    }
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (answer.isFailure()) {
      throw answer.failure();
    } else if (answer.code() == ClientAnswer.NOT_FOUND) {
      shouldBackOff = true; // the leader is still counting
    } else {
      keys += answer.buffer().getLong(answer.payload());
      partition++;
    }
    if (hasEnded()) {
      talk.port.out.integer(keys);
    }
  }

  private boolean hasEnded() {
    return partition == talk.port.placement.partitions();
  }
}
