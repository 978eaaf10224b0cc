package io.apexkv.cli.process;

import io.apexkv.cli.config.NodeOptions;
import io.apexkv.cli.config.NodeVariables;
import io.apexkv.cli.config.RecordOptions;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.Subprocess;
import io.apexkv.server.node.MutantInFront;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts nodes of a local cluster. Each node is a Java process with the same JDK and class path as
 * this one. It runs in its own session, so neither Ctrl-C nor a closed terminal stops it.
 */
public final class NodeStarter {

  /** Set by the launcher: the options for the Java of a node. */
  public static final String NODE_OPTIONS = "apex.nodeOptions";

  /** Set by tests: the jars of the ahead-of-time cache, if this Java runs on other classes. */
  private static final String NODE_CLASS_PATH = "apex.nodeClassPath";

  private static final String USUAL_NODE_OPTIONS = "-XX:+UseSerialGC -Xms256m -Xmx256m";
  static final String MAIN = "io.apexkv.cli.Main";

  /** Lets a node's large allocations be huge pages, where the system has them (as ./apex does). */
  private static final String GLIBC_TUNABLES = "GLIBC_TUNABLES";

  private static final String HUGE_PAGES = "glibc.malloc.hugetlb=1";

  /** What goes to standard error is little, unless somebody asks Java for more. */
  private static final long LONGEST_STDERR_BYTES = 1L << 20;

  private final ClusterFiles files;
  private final LocalCluster cluster;
  private final RecordOptions recording;

  public NodeStarter(ClusterFiles files, LocalCluster cluster) {
    this(files, cluster, new RecordOptions());
  }

  public NodeStarter(ClusterFiles files, LocalCluster cluster, RecordOptions recording) {
    this.files = files;
    this.cluster = cluster;
    this.recording = recording;
  }

  /**
   * A node that this command started.
   *
   * @param began how long its log was then
   */
  public record Started(int node, Process process, LastWords.Mark began) {

    /** Whether it has ended because it is no longer a server of the cluster. */
    public boolean hasLeft() {
      return !process.isAlive() && process.exitValue() == ExitCodes.REMOVED;
    }
  }

  /**
   * Starts a node that does not run, and saves its process id.
   *
   * @throws UserMistake if the id can't be saved; then the node does not run, since no command
   *     would find it
   */
  public Started start(int node) throws IOException {
    try {
      files.pid(node).clear(); // before there is a process to lose
    } catch (IOException refused) {
      throw notWritten(node, refused, "was not started");
    }
    files.keyFolder().createClusterKey();
    LastHalt.supersede(files, node);
    Path stderr = files.stderr(node);
    if (LogTail.size(stderr) > LONGEST_STDERR_BYTES) {
      Files.move(stderr, stderr.resolveSibling("stderr.1"), StandardCopyOption.REPLACE_EXISTING);
    }
    LastWords.Mark began = LastWords.Mark.of(files, node);
    ProcessBuilder builder = new ProcessBuilder(command(node));
    builder.environment().keySet().removeIf(name -> !NodeVariables.reachesLocalNodes(name));
    builder
        .environment()
        .merge(
            GLIBC_TUNABLES,
            HUGE_PAGES,
            (given, ours) -> given.isEmpty() ? ours : ours + ":" + given);
    Process process = launch(builder, files, stderr);
    try {
      files.pid(node).writeOrKill(process);
    } catch (IOException refused) {
      throw notWritten(node, refused, "was stopped again");
    }
    return new Started(node, process, began);
  }

  /** Starts a process in the cluster's directory, and appends its output to a file. */
  static Process launch(ProcessBuilder builder, ClusterFiles files, Path output)
      throws IOException {
    return builder
        .directory(files.root().toFile())
        .redirectInput(Redirect.from(new File("/dev/null")))
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(output.toFile()))
        .start();
  }

  private UserMistake notWritten(int node, IOException refused, String outcome) {
    return new UserMistake(
        ExitCodes.FAILED,
        "the process id of node "
            + node
            + " can't be saved in '"
            + ClusterFiles.shown(files.pid(node).file())
            + "' ("
            + FileProblem.of(refused)
            + "), so the node "
            + outcome
            + ".",
        "Free space on that disk, or make the file writable, then try again.");
  }

  /** The program that runs a node, and its options. */
  private static List<String> java() {
    List<String> words = new ArrayList<>();
    words.add(Subprocess.JAVA);
    words.addAll(
        List.of(System.getProperty(NODE_OPTIONS, USUAL_NODE_OPTIONS).strip().split("\\s+")));
    return words;
  }

  private List<String> command(int node) throws IOException {
    List<String> command = new ArrayList<>(apartFromTheTerminal());
    command.addAll(java());
    String classesFirst = System.getProperty(MutantInFront.CLASSES_FIRST, "");
    if (!classesFirst.isEmpty()) {
      command.add("-D" + MutantInFront.CLASSES_FIRST + "=" + classesFirst); // for the node's log
    }
    command.addAll(BackgroundTraining.javaOptions());
    command.addAll(classOptions());
    command.addAll(
        List.of(
            MAIN,
            "node",
            "--cluster",
            cluster.id(),
            "--cluster-key",
            files.key().toString(),
            "--id",
            Integer.toString(node),
            "--bind",
            LocalCluster.HOST,
            "--port",
            Integer.toString(cluster.port(node)),
            "--data-dir",
            files.data(node).toString(),
            "--log-file",
            files.log(node).toString(),
            "--pid-file", // written here too; but this process may be killed before it does
            files.pid(node).file().toString()));
    if (!cluster.joined().containsKey(node)) {
      command.addAll(List.of("--peers", cluster.peers()));
    }
    if (cluster.isSecure()) {
      command.addAll(LocalTls.prepare(files));
      command.addAll(List.of("--audit-log", files.log(node).resolveSibling("audit").toString()));
    }
    command.addAll(NodeOptions.arguments(cluster.nodeOptions()));
    command.addAll(recording.arguments(node));
    return command;
  }

  /** The options that tell the Java of a node where its classes are. */
  public static List<String> classOptions() {
    List<String> options = new ArrayList<>(AotCache.NODE.javaOptions());
    options.add("-cp");
    options.add(System.getProperty(NODE_CLASS_PATH, System.getProperty("java.class.path")));
    return options;
  }

  /** What comes before a command so that a terminal's signals pass it by. */
  static List<String> apartFromTheTerminal() {
    for (String directory :
        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      if (Files.isExecutable(Path.of(directory, "setsid"))) {
        return List.of("setsid");
      }
    }
    // A signal that is ignored stays so in the program that takes the shell's place.
    return List.of("sh", "-c", "trap '' HUP INT; exec \"$@\"", "sh");
  }
}
