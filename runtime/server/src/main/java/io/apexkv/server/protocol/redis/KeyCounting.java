package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;

/**
 * DBSIZE. It asks each group for its key count, and scans a group whose leader is too old for that.
 */
final class KeyCounting implements Errand {

  private final Conversation talk;
  private final KeyWalk walk;

  /** The partition that is scanned; -1 if none is. */
  private int scanned = -1;

  private boolean shouldBackOff;

  KeyCounting(Conversation talk) {
    this.talk = talk;
    this.walk = new KeyWalk(talk);
  }

  @Override
  public boolean step() {
    if (talk.isOwed() || walk.hasEnded()) {
      return false;
    }
    if (shouldBackOff) {
      shouldBackOff = false;
      talk.sink().nap();
    } else if (walk.partition() == scanned) {
      walk.ask(Long.MAX_VALUE);
    } else {
      talk.port
          .frame
          .begin(ClientCommand.COUNT_KEYS)
          .putLong(talk.port.placement.groupAt(walk.partition()));
      talk.request();
    }
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (answer.isError(ErrorWord.UNSUPPORTED) && walk.partition() != scanned) {
      scanned = walk.partition();
    } else if (answer.isFailure()) {
      throw answer.failure();
    } else if (walk.partition() == scanned) {
      walk.read(answer);
    } else if (answer.code() == ClientAnswer.NOT_FOUND) {
      shouldBackOff = true; // the leader is still counting
    } else {
      walk.skipPartition(answer.buffer().getLong(answer.payload()));
    }
    if (walk.hasEnded()) {
      talk.port.out.integer(walk.seenKeys());
    }
  }
}
