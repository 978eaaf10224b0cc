package io.apexkv.sim.plan;

/** The kinds of faults; each is switched on or off for a whole run by its seed. */
public enum FaultKind {
  /** Frames between servers are lost, one by one. */
  DROP,
  /** Frames between servers are delivered twice. */
  DUPLICATE,
  /** Frames, also clients', take far longer than usual. */
  DELAY,
  /** Frames between servers overtake each other. */
  REORDER,
  /** A bit of a frame between servers flips, which its checksum must tell. */
  BIT_FLIP,
  /** A set of servers and the rest don't reach each other; clients may belong to either side. */
  PARTITION,
  /** Frames from one side of a partition to the other are lost; the other way they pass. */
  ONE_WAY_PARTITION,
  /** Some clients don't reach some servers. */
  CLIENT_PARTITION,
  /** The connections of a server are reset, those of clients too. */
  CONNECTION_RESET,
  /** A process dies, at any moment or at the worst one: see {@link Moment}. */
  CRASH,
  /** A process dies in the flush that gives a write to its disk. */
  CRASH_WRITING,
  /** A process dies, and again, twice or more often, while it recovers. */
  CRASH_RECOVERING,
  /** All machines lose power at one moment, any or the worst one: see {@link Moment}. */
  POWER_LOSS,
  /** Processes stand still for a while, and don't notice. */
  PAUSE,
  /** A process is told to stop, drains, ends and comes back. */
  STOP,
  /** A monotonic clock runs slower or faster. */
  CLOCK_DRIFT,
  /** A disk is slow, or completes nothing for a while. */
  SLOW_DISK,
  /** An engine does not have a key at hand and answers later. */
  LATE_ENGINE,
  /**
   * A leader crashes, and while disks are slow the next one is elected. In that moment nodes lose
   * power, with votes still on their way to disks, and soon come back.
   */
  CRASH_ELECTING,
  /**
   * A leader is cut off, with clients on its side that write on. When another one is elected, the
   * first comes back and the other one is cut off, and so on: logs diverge (Raft, figure 7), and a
   * node that lacks entries may come to lead.
   */
  DEPOSE,
  /** Servers are cut off one after another, and come back in another order. */
  SWIZZLE,
  /** Every server reaches only its neighbours on a ring: majorities, each of other members. */
  RING,
  /** A wall clock jumps, or stands still for a while. */
  CLOCK_STEP,
  /**
   * A queue grows on the way from some servers, or to them: every frame comes later than the one
   * before, in the end by many election timeouts. When the queue is longest, the way back may be
   * cut, and some clients with it: what the others hear then is of a world that is gone.
   */
  SLOW_LINK,
  /** A client opens sessions without end: many that it never uses, or one after another. */
  HOARD_SESSIONS,
  /**
   * A server restarts with the least memory that it needs to start, while the others have more:
   * what those take does not fit into it. In the end it restarts with as much as they have.
   */
  UNEVEN_MEMORY,
  /** A disk has no room for another file. With a magnitude, it has so many KiB from then on. */
  DISK_FULL,
  /**
   * A machine comes back with an older copy of its disk, which the others must notice. In the end
   * it has the right disk again.
   */
  OLD_DISK,
  /** A write or a sync fails. The node must halt, and is restarted in the end. */
  DISK_ERROR,
  /** A client asks again and again that one of these nodes shall lead. */
  TRANSFER,
  /** Spare servers join, in the order of their ids, up to the highest of these nodes. */
  JOIN,
  /** A server is asked to leave. It halts when no group needs it any more. */
  LEAVE,
  /** A server dies for good. Nobody tells the cluster before the liveness phase. */
  DESTROY,
  /** A server dies for good, and is declared lost. */
  REPLACE,
  /** A server loses its disk and is declared lost. The next spare one joins at its address. */
  WIPE,
  /** A server gets another zone. */
  ZONE,
  /** A server gets another number of points on the ring. */
  WEIGHT,
  /** Each partition shall have another number of replicas. */
  COPIES,
  /** Replicas of a dead server shall be rebuilt after another time. */
  DEAD_AFTER,
  /**
   * A backup is taken. When the run is over it is restored, for clients that remember the numbers
   * that they were given since.
   */
  RESTORE,
  /**
   * A node of another cluster with the same id runs at a founder's address. In the end the right
   * one is back.
   */
  STRANGER,
  /** All machines are off for minutes or days. That takes no world time: the wall clocks move. */
  DOWNTIME,
  /**
   * These servers die for good, though they are a majority. At its end the others are refounded.
   */
  REFOUND,
  /**
   * A node restarts as {@linkplain Program#after another program}. The magnitude is the highest
   * level that the new process allows.
   */
  UPGRADE,
  /**
   * A part of a disk goes bad: see {@link PlannedDamage}. If the fault lasts, the node crashes
   * before and is down until its end. If not, the node runs on.
   */
  DAMAGE,
  /**
   * These nodes neither send nor get the votes and the entries of one group. Heartbeats pass, so a
   * leader goes on appending what it can't commit.
   */
  GROUP_CUT,
  /**
   * A bit of a value flips in the memory of a replica. It could be served, so this waits until the
   * clients are done. If the fault lasts, the node crashes in its repair, and is down for so long.
   */
  ALTER;

  /** Whether it is something that an administrator does to the cluster's map. */
  public boolean isChange() {
    return this == REFOUND || (compareTo(JOIN) >= 0 && compareTo(DEAD_AFTER) <= 0);
  }

  /** Whether it makes things slow or unreliable for a while, and nobody has to recover from it. */
  public boolean isWeather() {
    return switch (this) {
      case DROP, DUPLICATE, REORDER, BIT_FLIP, DELAY -> true;
      case CLOCK_DRIFT, CLOCK_STEP, SLOW_DISK, LATE_ENGINE, DISK_FULL, TRANSFER, RESTORE -> true;
      default -> false;
    };
  }

  /** The name in plans and reports: {@code crash-writing}. */
  public String label() {
    return labelOf(name());
  }

  static String labelOf(String name) {
    StringBuilder label = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      label.append(c == '_' ? '-' : (char) (c | 0x20));
    }
    return label.toString();
  }
}
