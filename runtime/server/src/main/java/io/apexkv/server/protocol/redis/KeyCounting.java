package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;

/** DBSIZE. It counts the keys of all partitions at one moment, or else asks one after the other. */
final class KeyCounting implements Errand {

  private final Conversation talk;
  private final PolicyWait policy;
  private int partition;
  private long keys;

  private boolean countsAll;
  private boolean shouldBackOff;

  KeyCounting(Conversation talk) {
    this.talk = talk;
    policy = new PolicyWait(talk);
    countsAll =
        talk.port.placement.partitions() > 1 && talk.port.atomicity != RedisAtomicity.PARTITION;
  }

  @Override
  public boolean step() {
    if (talk.isOwed() || hasEnded()) {
      return false;
    }
    if (shouldBackOff) {
      shouldBackOff = false;
      talk.sink().nap();
    } else if (countsAll) {
      talk.port.frame.begin(ClientCommand.COUNT_ALL);
      talk.request();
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
      countsAll &= !policy.isLevelTooLow(answer.failure());
    } else if (answer.code() == ClientAnswer.NOT_FOUND) {
      shouldBackOff = true; // the leader is still counting
    } else {
      keys += answer.buffer().getLong(answer.payload());
      partition = countsAll ? talk.port.placement.partitions() : partition + 1;
    }
    if (hasEnded()) {
      talk.port.out.integer(keys);
    }
  }

  private boolean hasEnded() {
    return partition == talk.port.placement.partitions();
  }
}
