package io.apexkv.server.node;

/** A node can't start, or a directory can't be formatted, and it is not a bug in ApexKV. */
public final class StartRefused extends Exception {

  private final String problem;
  private final String remedy;
  private final boolean isTemporary;

  /**
   * @param problem what was found and what was expected, as a sentence
   * @param remedy what to do, as a sentence
   */
  public StartRefused(String problem, String remedy) {
    this(problem, remedy, false);
  }

  private StartRefused(String problem, String remedy, boolean isTemporary) {
    super(problem + " " + remedy);
    this.problem = problem;
    this.remedy = remedy;
    this.isTemporary = isTemporary;
  }

  /** A refusal whose cause may go away by itself, like an address that comes late at boot. */
  static StartRefused temporary(String problem, String remedy) {
    return new StartRefused(problem, remedy, true);
  }

  /** Whether the same start may work later. */
  public boolean isTemporary() {
    return isTemporary;
  }

  /** What was found and what was expected. */
  public String problem() {
    return problem;
  }

  /** What to do. */
  public String remedy() {
    return remedy;
  }
}
