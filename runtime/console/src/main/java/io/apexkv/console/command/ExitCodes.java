package io.apexkv.console.command;

/**
 * Exit codes that all commands share. A command with more of them lists them in its help. The high
 * numbers are those of BSD's sysexits.h, so they never collide with a command's own 1, 2, 3.
 */
public final class ExitCodes {

  /** Done. */
  public static final int OK = 0;

  /** The command ran, but failed, or a check failed. */
  public static final int FAILED = 1;

  /** A node has lost its superblock. */
  public static final int NOT_FORMATTED = 3;

  /** A node's data on disk is damaged. */
  public static final int DAMAGE = 4;

  /** A node's data does not fit into its memory. */
  public static final int OUT_OF_MEMORY = 6;

  /** Of a node: its server has left the cluster, or was replaced. It must not be started again. */
  public static final int REMOVED = 7;

  /** The user has to change something: an unknown option, an unreadable file, a used port. */
  public static final int WRONG_USE = 64;

  /** A bug in ApexKV; the only case that prints a stack trace. */
  public static final int BUG = 70;

  /**
   * The command stopped because nobody reads its output any more. Shells report this code for a
   * program that SIGPIPE ended.
   */
  public static final int NOT_READ = 141;

  /** For the help of a command: {@code exitCodeList = {ExitCodes.OK_TEXT, ...}}. */
  public static final String OK_TEXT = "0:Done.";

  /** Help text of {@link #FAILED}. */
  public static final String FAILED_TEXT = "1:The command or a check failed.";

  /** Help text of {@link #WRONG_USE}. */
  public static final String WRONG_USE_TEXT =
      "64:Invalid option, file or port. The message says what to change.";

  /** Help text of {@link #BUG}. */
  public static final String BUG_TEXT = "70:A bug in ApexKV. Please report the printed trace.";

  private ExitCodes() {}
}
