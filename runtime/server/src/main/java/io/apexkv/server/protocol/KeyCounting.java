package io.apexkv.server.protocol;

/** DBSIZE. It counts the keys of a walk, because no group knows how many of its keys are due. */
final class KeyCounting implements Errand {

  private final Conversation talk;
  private final KeyWalk walk;

  KeyCounting(Conversation talk) {
    this.talk = talk;
    this.walk = new KeyWalk(talk);
  }

  @Override
  public boolean step() {
    if (talk.isOwed() || walk.hasEnded()) {
      return false;
    }
    walk.ask(Long.MAX_VALUE);
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (answer.isFailure()) {
      throw answer.failure();
    }
    walk.read(answer);
    if (walk.hasEnded()) {
      talk.port.out.integer(walk.seenKeys());
    }
  }
}
