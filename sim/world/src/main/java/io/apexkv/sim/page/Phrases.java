package io.apexkv.sim.page;

import io.apexkv.checker.history.ByteStrings;
import io.apexkv.checker.history.History;
import io.apexkv.sim.page.RunRecorder.Struck;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.PlannedDamage;
import io.apexkv.sim.plan.Quantities;
import java.util.Locale;

/** Parts of sentences, for readers who know Raft but not this simulator. */
final class Phrases {

  private Phrases() {}

  /** A bit set as {@code node 2}, {@code nodes 1 and 3} or {@code nodes 1 to 5}. */
  static String each(String noun, int bits) {
    int first = Integer.numberOfTrailingZeros(bits) + 1;
    int last = Integer.SIZE - Integer.numberOfLeadingZeros(bits);
    if (Integer.bitCount(bits) > 3 && Integer.bitCount(bits) == last - first + 1) {
      return noun + "s " + first + " to " + last;
    }
    StringBuilder text = new StringBuilder(noun);
    if (Integer.bitCount(bits) != 1) {
      text.append('s');
    }
    int left = Integer.bitCount(bits);
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      if ((bits & 1 << bit) != 0) {
        text.append(bit + 1 == first ? " " : left == 1 ? " and " : ", ").append(bit + 1);
        left--;
      }
    }
    return text.toString();
  }

  /** A key as its clients call it. The simulator's own clients call key 7 {@code k7}. */
  static String key(History history, int key) {
    return (history.keys().equals(ByteStrings.NUMBERS) ? "k" : "") + history.keyName(key);
  }

  /** A moment to the millisecond: {@code 1.358 s}. */
  static String moment(long nanos) {
    long millis = nanos / 1_000_000;
    return millis / 1000 + "." + Long.toString(1000 + millis % 1000).substring(1) + " s";
  }

  /** What a fault does, without its time: {@code the connections of node 2 are reset}. */
  static String fault(Struck struck, Plan plan) {
    Fault fault = struck.fault();
    int nodes = struck.nodes();
    String who = each("node", nodes);
    String others = each("node", plan.cluster().everyNode() & ~nodes);
    if (hasBridge(struck, plan)) {
      int bridge = 1 << (fault.magnitude() - 1);
      who = each("node", nodes & ~bridge);
      others = each("node", plan.cluster().everyNode() & ~nodes & ~bridge);
    }
    String rate = Quantities.percent(Math.abs(fault.magnitude()));
    String lasts = Quantities.duration(fault.untilNanos() - fault.atNanos());
    boolean plural = Integer.bitCount(nodes) != 1;
    return switch (fault.kind()) {
      case DROP -> rate + " of the frames between servers are lost";
      case DUPLICATE -> rate + " of the frames between servers arrive twice";
      case DELAY -> rate + " of the frames take far longer";
      case REORDER -> rate + " of the frames between servers overtake others";
      case BIT_FLIP -> rate + " of the frames between servers have a bit flipped";
      case PARTITION ->
          "partition: " + who + " and " + others + " don't reach each other" + bridge(fault);
      case ONE_WAY_PARTITION ->
          "one-way partition: nothing from " + who + " reaches " + others + bridge(fault);
      case CLIENT_PARTITION ->
          each("client", fault.clients()) + " and " + who + " don't reach each other";
      case CONNECTION_RESET -> "the connections of " + who + " are reset";
      case CRASH -> who + (plural ? " crash" : " crashes");
      case CRASH_WRITING -> who + (plural ? " die" : " dies") + " in the next write to its log";
      case CRASH_RECOVERING -> who + (plural ? " crash" : " crashes") + ", and again in recovery";
      case POWER_LOSS -> who + (plural ? " lose" : " loses") + " power";
      case DOWNTIME -> "all machines are off for " + millis(fault);
      case CRASH_ELECTING ->
          "the leader crashes; when the next one is elected, " + who + " will lose power";
      case PAUSE -> who + (plural ? " stand" : " stands") + " still for " + lasts;
      case STOP -> who + (plural ? " are" : " is") + " told to stop";
      case CLOCK_DRIFT ->
          "the clock of " + who + " runs " + rate + (fault.magnitude() < 0 ? " slow" : " fast");
      case CLOCK_STEP ->
          "the wall clock of "
              + who
              + (fault.magnitude() == 0
                  ? " stands still for " + lasts
                  : " jumps " + millis(fault) + (fault.magnitude() < 0 ? " back" : " ahead"));
      case DEPOSE -> "leaders, first " + who + ", are cut off one after another for " + lasts;
      case SWIZZLE -> who + (plural ? " are" : " is") + " cut off in turn, and back in another";
      case RING -> "each server reaches only its neighbours on a ring";
      case SLOW_LINK ->
          "a queue grows on the way "
              + ((fault.magnitude() & 1) == 1 ? "to " : "from ")
              + who
              + (fault.clients() == 0 ? "" : "; then the way back is cut");
      case SLOW_DISK ->
          (plural ? "the disks of " : "the disk of ")
              + who
              + (fault.magnitude() == 0
                  ? (plural ? " complete" : " completes") + " nothing for " + lasts
                  : (plural ? " are " : " is ") + fault.magnitude() + " times slower");
      case DISK_FULL ->
          who
              + (plural ? " have" : " has")
              + (fault.magnitude() > 0
                  ? " a disk of " + fault.magnitude() + " KiB"
                  : " a full disk for " + lasts);
      case TRANSFER -> who + (plural ? " are" : " is") + " asked to take the lead, for " + lasts;
      case RESTORE -> "a backup begins, which is restored after the run";
      case HOARD_SESSIONS ->
          "a client opens sessions for "
              + lasts
              + (fault.magnitude() == 1 ? " and uses each once" : " and uses none");
      case DISK_ERROR -> who + (plural ? " get" : " gets") + " a disk error within " + lasts;
      case DAMAGE ->
          ("damage on " + who + ": " + PlannedDamage.of(fault.magnitude()))
              + (fault.untilNanos() > fault.atNanos() ? ", during a stop of " + lasts : "");
      case ALTER -> "a bit flips in the memory of " + who;
      case GROUP_CUT -> "the votes and entries of one group are lost at " + who;
      case UPGRADE -> who + " restarts as a program that allows level " + fault.magnitude();
      case STRANGER -> "a node of another cluster takes the place of " + who + ", for " + lasts;
      case OLD_DISK -> who + " restarts with an older copy of its disk, for " + lasts;
      case JOIN ->
          who
              + (plural ? " are" : " is")
              + " asked to join"
              + (fault.magnitude() == 0 ? "" : " in zone " + fault.magnitude());
      case LEAVE -> who + (plural ? " are" : " is") + " asked to leave";
      case DESTROY -> who + " will die for good, if each group can spare it";
      case REPLACE -> who + " will die for good and be declared lost, if each group can spare it";
      case REFOUND -> who + " will die for good, and the others will be refounded";
      case WIPE -> who + " will lose its disk and join as a new server, if each group can spare it";
      case ZONE -> who + " shall be in zone " + fault.magnitude();
      case WEIGHT -> who + " shall have " + fault.magnitude() + " points on the ring";
      case COPIES -> "the number of copies shall be " + fault.magnitude();
      case DEAD_AFTER -> "a server shall count as dead after " + millis(fault);
      case LATE_ENGINE ->
          plural
              ? "the stores of " + who + " answer late"
              : "the store of " + who + " answers late";
      case UNEVEN_MEMORY ->
          who + (plural ? " restart" : " restarts") + " with less memory than others, for " + lasts;
    };
  }

  /** The nodes outside the core, a bit each: in the liveness phase something is wrong with them. */
  static int outside(Plan plan) {
    return plan.cluster().everyNode() & ~plan.core();
  }

  /** What is wrong with them, as a fault is named: {@code isolated for good}. */
  static String outsidersKind(Plan plan) {
    return plan.outsiders().name().toLowerCase(Locale.ROOT) + " for good";
  }

  /** The same as a sentence. The reader that comes last of all clients is cut off from nobody. */
  static String outsiders(Plan plan) {
    boolean one = Integer.bitCount(outside(plan)) == 1;
    String they = one ? "it" : "they";
    int reader = plan.workload().clients() + 1;
    String but = " nobody but client " + reader + ", which reads every key at the end";
    String how =
        switch (plan.outsiders()) {
          case DEAD -> "";
          case ISOLATED ->
              (one
                      ? ": nobody reaches it, and it reaches"
                      : ": nobody reaches them, and they reach")
                  + but;
          case DEAF -> ": " + they + " can send, but " + (one ? "hears" : "hear") + but;
          case MUTE -> ": " + they + " can hear, but " + (one ? "reaches" : "reach") + but;
          case STUCK -> (one ? ": its disk completes" : ": their disks complete") + " nothing";
        };
    String who = each("node", outside(plan)) + (one ? " is " : " are ");
    return who + outsidersKind(plan) + how;
  }

  /** Whether a fault is weather: it strikes single frames or answers, and no event of its own. */
  static boolean isBackground(FaultKind kind) {
    return switch (kind) {
      case DROP, DUPLICATE, DELAY, REORDER, BIT_FLIP, CLOCK_DRIFT, CLOCK_STEP, LATE_ENGINE -> true;
      default -> false;
    };
  }

  /** Whether a node that all reach stands between two sides that each have others. */
  private static boolean hasBridge(Struck struck, Plan plan) {
    Fault fault = struck.fault();
    boolean isCut =
        fault.kind() == FaultKind.PARTITION || fault.kind() == FaultKind.ONE_WAY_PARTITION;
    if (!isCut || fault.magnitude() == 0) {
      return false;
    }
    int rest = plan.cluster().everyNode() & ~(1 << (fault.magnitude() - 1));
    return (rest & struck.nodes()) != 0 && (rest & ~struck.nodes()) != 0;
  }

  private static String bridge(Fault fault) {
    return fault.magnitude() == 0 ? "" : ", but all reach node " + fault.magnitude();
  }

  /** A magnitude that is milliseconds, without its sign. */
  private static String millis(Fault fault) {
    return Quantities.duration(Math.abs(fault.magnitude() * 1_000_000L));
  }
}
