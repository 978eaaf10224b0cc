package io.apexkv.sim.mutants;

import io.apexkv.sim.run.Features;
import java.util.Set;
import java.util.TreeSet;

/** The check that must kill a mutant. During the hunt, no other check judges. */
@SuppressWarnings("ImmutableEnumChecker") // the sets are Set.of
public enum Checker {
  ONE_LEADER("one-leader-a-term", true, Set.of(), Set.of()),
  SOLE_LEASE("sole-lease", true, Set.of(), Set.of()),
  /** Needs to be told what is committed. */
  LEADER_COMPLETENESS("leader-completeness", true, Set.of("canonical-history"), Set.of()),
  CANONICAL_HISTORY("canonical-history", true, Set.of(), Set.of()),
  /**
   * Looks after every commit at what a loss of all power at that moment would leave; so this fault
   * is part of the check, and with power losses off the check is off too. It needs to be told what
   * is committed.
   */
  DURABILITY("durability", true, Set.of("canonical-history"), Set.of(FaultFamily.POWER_LOSS)),
  CORRUPT_BYTES("corrupt-bytes", true, Set.of(), Set.of()),
  NEVER_BACK("never-back", true, Set.of(), Set.of()),
  SESSIONS_IN_USE("sessions-in-use", true, Set.of(), Set.of()),
  /**
   * Looks at what a loss of power would leave, like {@link #DURABILITY}. Like {@link
   * #STATE_DIGEST}, it needs to be told what unsafe durability has lost.
   */
  SNAPSHOT_IMAGE(
      "snapshot-image", true, Set.of("canonical-history"), Set.of(FaultFamily.POWER_LOSS)),
  CONNECTION_ORDER("connection-order", true, Set.of(), Set.of()),
  LINEARIZABLE("linearizable", true, Set.of(), Set.of()),
  SERIALIZABLE("serializable", true, Set.of(), Set.of()),
  BANK_TOTAL("bank-total", true, Set.of(), Set.of()),
  NOTHING_LEFT("nothing-left", true, Set.of(), Set.of()),
  NEVER_EARLY("never-early", true, Set.of(), Set.of()),
  NO_ORPHANS("no-orphans", true, Set.of(), Set.of()),
  HOT_KEYS("hot-keys", true, Set.of(), Set.of()),
  TIME_TO_LIVE("time-to-live", true, Set.of(), Set.of()),
  SCAN_PAGES("scan-pages", true, Set.of(), Set.of()),
  REPORTS("reports", true, Set.of(), Set.of()),
  WATCHES("watches", true, Set.of(), Set.of()),
  EXACTLY_ONCE("exactly-once", true, Set.of(), Set.of()),
  CONFIGURATIONS("configurations", true, Set.of(), Set.of()),
  /** Needs to be told what is committed. */
  HOSTING("hosting", true, Set.of("canonical-history"), Set.of()),
  PLACEMENT("placement", true, Set.of(), Set.of()),
  FALSE_DEATH("false-death", true, Set.of(), Set.of()),
  CONVERGENCE("convergence", true, Set.of(), Set.of()),
  STATE_DIGEST("state-digest", true, Set.of("canonical-history"), Set.of()),
  HEALED("healed", true, Set.of(), Set.of()),
  ROOM("room", true, Set.of(), Set.of()),
  TABLES("tables", true, Set.of(), Set.of()),
  LEAKS("leaks", true, Set.of(), Set.of()),
  AUDIT("audit", false, Set.of(), Set.of()),
  BUSY_LOOP("busy-loop", true, Set.of(), Set.of()),
  VALIDATION("validation", false, Set.of(), Set.of()),
  DECODERS("decoders", false, Set.of(), Set.of()),
  COST("cost", true, Set.of(), Set.of()),
  SALVAGED("salvaged", true, Set.of(), Set.of()),
  ZONE_LOSS("zone-loss", true, Set.of(), Set.of()),
  HELD_LEVEL("held-level", true, Set.of(), Set.of()),
  REPLAY("replay", true, Set.of(), Set.of()),
  FAULT_FREE("fault-free", true, Set.of(), Set.of()),
  REJECTIONS("rejections", true, Set.of(), Set.of()),
  LOG_MOVES("log-moves", true, Set.of(), Set.of()),
  NEW_NUMBERS("new-numbers", true, Set.of(), Set.of()),
  ONE_MOMENT("one-moment", true, Set.of("canonical-history"), Set.of()),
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
  /** No assertion of a kernel fails. This check is never off either. */
  KERNEL_INVARIANT("kernel-invariant", false, Set.of(), Set.of()),
  NEWEST("newest", true),
  NO_GOING_BACK("no-going-back", true),
  WRITTEN("written", true),
  NO_RETURN("no-return", true),
  KEY_ORDER("key-order", true),
  SCANNED_KEYS("scanned-keys", true),
  EQUAL_COPIES("equal-copies", true),
  FORGOTTEN("forgotten", true);

  private final String check;
  private final boolean huntsWithoutAssertions;
  private final Set<String> restsOn;
  private final Set<FaultFamily> imagines;
  private final boolean needsKeyspaces;

  Checker(
      String check,
      boolean huntsWithoutAssertions,
      Set<String> restsOn,
      Set<FaultFamily> imagines) {
    this(check, huntsWithoutAssertions, restsOn, imagines, false);
  }

  /** A check of quorum keyspaces. */
  Checker(String check, boolean huntsWithoutAssertions) {
    this(check, huntsWithoutAssertions, Set.of(), Set.of(), true);
  }

  Checker(
      String check,
      boolean huntsWithoutAssertions,
      Set<String> restsOn,
      Set<FaultFamily> imagines,
      boolean needsKeyspaces) {
    this.needsKeyspaces = needsKeyspaces;
    this.check = check;
    this.huntsWithoutAssertions = huntsWithoutAssertions;
    this.restsOn = restsOn;
    this.imagines = imagines;
  }

  /** The name of the check in a run. */
  public String check() {
    return check;
  }

  /**
   * Whether it hunts with assertions off. They would find most bugs first, and prove nothing of it.
   */
  public boolean huntsWithoutAssertions() {
    return huntsWithoutAssertions;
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
