package io.apexkv.kernel.raft;

/** What a flush has to know of one group: whether to visit it, and whether this node leads it. */
final class Activity {

  private final int place;
  private final GroupSet active;
  private final GroupSet answering;
  private final GroupSet led;
  private boolean visitAgain;

  Activity(int place, RaftNode node) {
    this.place = place;
    active = node.active();
    answering = node.answering();
    led = node.led();
  }

  /** What sets, timers and arrays know the group by. */
  int place() {
    return place;
  }

  /** Something happened to the group: the next flush visits it. */
  void happened() {
    active.add(place);
  }

  /** Whether the next flush visits the group. */
  boolean isDue() {
    return active.contains(place);
  }

  /** The next flush writes the group's answer to a heartbeat, and needs no visit for that. */
  void owesAnswer() {
    answering.add(place);
  }

  /**
   * As {@link #happened}, and the flush after this one visits it too, though nothing may happen
   * until then.
   */
  void visitAgain() {
    active.add(place);
    visitAgain = true;
  }

  /** Whether {@link #visitAgain} was called since this was last asked. */
  boolean takeVisitAgain() {
    boolean again = visitAgain;
    visitAgain = false;
    return again;
  }

  void leads(boolean leads) {
    if (leads) {
      led.add(place);
    } else {
      led.remove(place);
    }
  }
}
