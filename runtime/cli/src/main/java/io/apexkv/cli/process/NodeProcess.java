package io.apexkv.cli.process;

import io.apexkv.admin.health.NodeView;
import io.apexkv.console.shell.Deadline;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A process, identified by its id and the time of its start (its birth).
 *
 * <p>Operating systems reuse process ids. So a process gets a signal only if its birth is the one
 * that was saved with its id.
 *
 * @param pid the process id
 * @param birth when it started, as a text that no other process with this id has. On Linux: the id
 *     of the machine's boot and the clock tick of the start, which do not depend on the wall clock
 */
public record NodeProcess(long pid, String birth) implements NodeView.LocalProcess {

  /** A system property that replaces {@code /proc}, so that tests can run as on macOS. */
  static final String PROCFS = "apex.procfs";

  private static final String BOOT_ID = "sys/kernel/random/boot_id";
  private static final int STATE_FIELD = 0;
  private static final int THREADS_FIELD = 17;
  private static final int START_FIELD = 19;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** The process that has this id now, or null if there is none. */
  public static @Nullable NodeProcess of(long pid) {
    String birth = birthOf(pid);
    return birth == null ? null : new NodeProcess(pid, birth);
  }

  @Override
  public State state() {
    if (!birth.equals(birthOf(pid))) {
      return isHidden(pid) ? State.HIDDEN : State.GONE;
    }
    String[] fields = statOf(pid);
    if (fields == null) {
      return Files.exists(proc("self")) ? State.GONE : stateFromPs();
    }
    return stateOf(fields);
  }

  /** The state on a system without procfs. Java itself can't see that a process is paused. */
  private State stateFromPs() {
    String flags;
    try {
      flags =
          Subprocess.run(new ProcessBuilder("ps", "-o", "stat=", "-p", Long.toString(pid)))
              .output();
    } catch (IOException noPs) {
      return State.RUNNING;
    }
    if (flags.startsWith("Z") && !flags.contains("l")) { // "l": other threads still run
      return State.GONE;
    }
    return flags.startsWith("T") ? State.PAUSED : State.RUNNING;
  }

  private static Path proc(String name) {
    return Path.of(System.getProperty(PROCFS, "/proc"), name);
  }

  /**
   * The state is that of the first thread, which may end before the others. Ports and locks are
   * free only when the last one has ended.
   */
  static State stateOf(String[] fields) {
    return switch (fields[STATE_FIELD]) {
      case "Z", "X", "x" ->
          Integer.parseInt(fields[THREADS_FIELD]) > 1 ? State.RUNNING : State.GONE;
      case "T", "t" -> State.PAUSED;
      default -> State.RUNNING;
    };
  }

  /** Whether it exists, paused or not, as far as this user can see. */
  public boolean isAlive() {
    State now = state();
    return now == State.RUNNING || now == State.PAUSED;
  }

  /** Its command line; empty if the system hides it. On Linux, Java omits a long one. */
  public List<String> arguments() {
    try {
      return List.of(Files.readString(proc(pid + "/cmdline")).split("\0", -1));
    } catch (IOException noProcfs) {
      return ProcessHandle.of(pid)
          .flatMap(process -> process.info().arguments())
          .map(Arrays::asList)
          .orElse(List.of());
    }
  }

  /** Whose it is, if the system tells. */
  Optional<String> user() {
    return ProcessHandle.of(pid).flatMap(process -> process.info().user());
  }

  /**
   * Sends a signal, unless the process is gone.
   *
   * @return false if it is gone, or the system refuses
   */
  public boolean signal(Signal signal) throws IOException {
    if (!isAlive()) {
      return false;
    }
    return kill(signal.name(), pid).isEmpty();
  }

  /** Sends a signal, and answers the system's complaint; empty if there is none. */
  private static String kill(String signal, long pid) throws IOException {
    ProcessBuilder kill =
        // the shell's own kill: not every machine has it as a program
        new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid).redirectErrorStream(true);
    kill.environment().put("LC_ALL", "C");
    Subprocess result = Subprocess.run(kill);
    return result.succeeded() ? "" : "refused: " + result.output();
  }

  /** Whether a process of another user has this id on a system that shows only one's own. */
  private static boolean isHidden(long pid) {
    if (!Files.exists(proc(BOOT_ID)) || Files.exists(proc("1/stat"))) {
      return false; // no /proc, or all of it
    }
    try {
      return statOf(pid) == null && kill("0", pid).contains("ermitted");
    } catch (IOException unknown) {
      return false;
    }
  }

  /**
   * Waits for its end.
   *
   * @return whether it ended in time
   */
  public boolean awaitEnd(Duration limit) {
    return Deadline.after(limit).await(POLL_INTERVAL, () -> !isAlive());
  }

  /** Waits until a signal has had its effect, and answers whether that came in time. */
  public boolean await(State wanted, Duration limit) {
    return Deadline.after(limit).await(POLL_INTERVAL, () -> state() == wanted);
  }

  private static @Nullable String birthOf(long pid) {
    String[] fields = statOf(pid);
    if (fields != null) {
      try {
        return Files.readString(proc(BOOT_ID)).strip() + ":" + fields[START_FIELD];
      } catch (IOException noBootId) {
        return "tick:" + fields[START_FIELD];
      }
    }
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .flatMap(process -> process.info().startInstant())
        .map(start -> "time:" + start.toEpochMilli())
        .orElse(null);
  }

  /** The fields of /proc/PID/stat behind the command's name; null without such a file. */
  private static String @Nullable [] statOf(long pid) {
    try {
      String stat = Files.readString(proc(pid + "/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
      return fields.length > START_FIELD ? fields : null;
    } catch (IOException gone) {
      return null;
    }
  }
}
