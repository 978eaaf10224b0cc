package io.apexkv.sim.mutants;

import io.apexkv.sim.run.Features;
import java.util.Set;
import java.util.TreeSet;

/** The check that must kill a mutant. During the hunt, no other check judges. */
@SuppressWarnings("ImmutableEnumChecker") // the sets are Set.of
public enum Checker {
  ONE_LEADER("one-leader-a-term", false, Set.of(), Set.of()),
  SOLE_LEASE("sole-lease", false, Set.of(), Set.of()),
  /** Needs to be told what is committed. */
  LEADER_COMPLETENESS("leader-completeness", false, Set.of("canonical-history"), Set.of()),
  CANONICAL_HISTORY("canonical-history", false, Set.of(), Set.of()),
  /**
   * Looks after every commit at what a loss of all power at that moment would leave; so this fault
   * is part of the check, and with power losses off the check is off too. It needs to be told what
   * is committed.
   */
  DURABILITY("durability", false, Set.of("canonical-history"), Set.of(FaultFamily.POWER_LOSS)),
  CORRUPT_BYTES("corrupt-bytes", false, Set.of(), Set.of()),
  NEVER_BACK("never-back", false, Set.of(), Set.of()),
  SESSIONS_IN_USE("sessions-in-use", false, Set.of(), Set.of()),
  /**
   * Looks at what a loss of power would leave, like {@link #DURABILITY}. Like {@link
   * #STATE_DIGEST}, it needs to be told what unsafe durability has lost.
   */
  SNAPSHOT_IMAGE(
      "snapshot-image", false, Set.of("canonical-history"), Set.of(FaultFamily.POWER_LOSS)),
  CONNECTION_ORDER("connection-order", true, Set.of(), Set.of()),
  LINEARIZABLE("linearizable", true, Set.of(), Set.of()),
  SERIALIZABLE("serializable", true, Set.of(), Set.of()),
  BANK_TOTAL("bank-total", true, Set.of(), Set.of()),
  NOTHING_LEFT("nothing-left", false, Set.of(), Set.of()),
  HOT_KEYS("hot-keys", true, Set.of(), Set.of()),
  TIME_TO_LIVE("time-to-live", true, Set.of(), Set.of()),
  SCAN_PAGES("scan-pages", true, Set.of(), Set.of()),
  REPORTS("reports", true, Set.of(), Set.of()),
  WATCHES("watches", true, Set.of(), Set.of()),
  EXACTLY_ONCE("exactly-once", true, Set.of(), Set.of()),
  CONFIGURATIONS("configurations", false, Set.of(), Set.of()),
  /** Needs to be told what is committed. */
  HOSTING("hosting", false, Set.of("canonical-history"), Set.of()),
  PLACEMENT("placement", false, Set.of(), Set.of()),
  FALSE_DEATH("false-death", false, Set.of(), Set.of()),
  CONVERGENCE("convergence", false, Set.of(), Set.of()),
  STATE_DIGEST("state-digest", false, Set.of("canonical-history"), Set.of()),
  HEALED("healed", false, Set.of(), Set.of()),
  ROOM("room", false, Set.of(), Set.of()),
  TABLES("tables", false, Set.of(), Set.of()),
  LEAKS("leaks", false, Set.of(), Set.of()),
  AUDIT("audit", false, Set.of(), Set.of()),
  BUSY_LOOP("busy-loop", false, Set.of(), Set.of()),
  VALIDATION("validation", false, Set.of(), Set.of()),
  DECODERS("decoders", false, Set.of(), Set.of()),
  COST("cost", false, Set.of(), Set.of()),
  SALVAGED("salvaged", false, Set.of(), Set.of()),
  ZONE_LOSS("zone-loss", false, Set.of(), Set.of()),
  HELD_LEVEL("held-level", false, Set.of(), Set.of()),
  REPLAY("replay", false, Set.of(), Set.of()),
  FAULT_FREE("fault-free", false, Set.of(), Set.of()),
  REJECTIONS("rejections", false, Set.of(), Set.of()),
  LOG_MOVES("log-moves", false, Set.of(), Set.of()),
  NEW_NUMBERS("new-numbers", true, Set.of(), Set.of()),
  ONE_MOMENT("one-moment", false, Set.of("canonical-history"), Set.of()),
  AUTHORIZED("authorized", true, Set.of(), Set.of()),
  REVOKED("revoked", true, Set.of(), Set.of()),
  NO_LEAK("no-leak", true, Set.of(), Set.of()),
  QUOTAS("quotas", true, Set.of(), Set.of()),
  REVISIONS("revisions", true, Set.of(), Set.of()),
  PAST_READS("past-reads", true, Set.of(), Set.of()),
  DURABLE_WATCHES("durable-watches", true, Set.of(), Set.of()),
  PROGRESS("progress", true, Set.of(), Set.of()),
  LEASE_ENDS("lease-ends", true, Set.of(), Set.of()),
  /** No kernel halts without a cause. This check is never off. */
  KERNEL_HALT("kernel-halt", false, Set.of(), Set.of()),
  NEWEST("newest", true),
  NO_GOING_BACK("no-going-back", true),
  WRITTEN("written", true),
  NO_RETURN("no-return", true),
  KEY_ORDER("key-order", true),
  SCANNED_KEYS("scanned-keys", true),
  EQUAL_COPIES("equal-copies", false),
  FORGOTTEN("forgotten", false);

  private final String check;
  private final boolean clientVisible;
  private final Set<String> restsOn;
  private final Set<FaultFamily> imagines;
  private final boolean needsKeyspaces;

  Checker(String check, boolean clientVisible, Set<String> restsOn, Set<FaultFamily> imagines) {
    this(check, clientVisible, restsOn, imagines, false);
  }

  /** A check of quorum keyspaces. */
  Checker(String check, boolean clientVisible) {
    this(check, clientVisible, Set.of(), Set.of(), true);
  }

  Checker(
      String check,
      boolean clientVisible,
      Set<String> restsOn,
      Set<FaultFamily> imagines,
      boolean needsKeyspaces) {
    this.needsKeyspaces = needsKeyspaces;
    this.check = check;
    this.clientVisible = clientVisible;
    this.restsOn = restsOn;
    this.imagines = imagines;
  }

  /** The name of the check in a run. */
  public String check() {
    return check;
  }

  /** Whether it judges only what clients were told; then it hunts with assertions off. */
  public boolean clientVisible() {
    return clientVisible;
  }

  /** Whether it hunts with the plans of {@code --keyspaces}. */
  public boolean needsKeyspaces() {
    return needsKeyspaces;
  }

  /** The checks that are off while it hunts: all others, but for those that it rests on. */
  public Set<String> offWhileHunting() {
    Set<String> off = new TreeSet<>(Features.CHECKS);
    off.remove(check);
    off.removeAll(restsOn);
    return off;
  }

  /** The checks that are off when some families of faults are: what imagines them. */
  public Set<String> offWithout(Set<FaultFamily> families) {
    return imagines.stream().anyMatch(families::contains) ? Set.of(check) : Set.of();
  }
}
