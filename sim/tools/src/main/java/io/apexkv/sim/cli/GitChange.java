package io.apexkv.sim.cli;

import io.apexkv.console.shell.Installation;
import io.apexkv.console.shell.Printable;
import io.apexkv.sim.campaign.CampaignRefused;
import io.apexkv.sim.mutants.ChangedSource;
import io.apexkv.sim.mutants.ClassFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The difference between the working tree, with its untracked files, and a git revision.
 *
 * @param sources the files with changed code that the simulator runs
 * @param otherFiles all other changed files, including those with only changed comments
 */
record GitChange(List<ChangedSource> sources, List<String> otherFiles) {

  /** The simulator's clients have no sockets, so they run only parts of the Java client. */
  private static final Pattern SIMULATED =
      Pattern.compile(
          "(?:kernel|sim/world|sim/checker|clients/java(?=.*/client/(?:core|history)/))"
              + "/src/main/java/([\\w/]+)\\.java");

  /**
   * The formatter indents a comment's asterisk by an odd number, and a product's by an even one.
   */
  private static final Pattern NO_CODE =
      Pattern.compile("\\s*((//|import |package ).*|/\\*(?!.*\\*/.).*|@\\w+)?|(  )* \\*.*");

  private static final Pattern HUNK = Pattern.compile("@@ \\S+ \\+(\\d+).*");
  private static final String NEW_FILE = "+++ ";

  /**
   * Asks git for the change.
   *
   * @throws CampaignRefused without git, or for an unknown revision
   */
  static GitChange since(Installation checkout, String revision) throws IOException {
    List<String> untracked = files(git(checkout, "ls-files -z --others --exclude-standard"));
    String commit =
        checkout
            .git("rev-parse", "--verify", "--end-of-options", revision + "^{commit}")
            .orElseThrow(
                () ->
                    new CampaignRefused(
                        "git knows no commit '"
                            + Printable.of(revision)
                            + "'. Give a revision such as HEAD~1 or main"));
    Set<String> paths = new TreeSet<>(untracked);
    paths.addAll(files(git(checkout, "diff -z --name-only -M " + commit + " --")));
    String plainDiff = "diff -U0 -M --inter-hunk-context=0 --no-color --no-ext-diff --no-prefix ";
    Map<String, Set<Integer>> diff = parse(git(checkout, plainDiff + commit + " -- *.java"));
    GitChange change = new GitChange(new ArrayList<>(), new ArrayList<>());
    for (String path : paths) {
      Path file = checkout.root().resolve(path);
      Matcher simulated = SIMULATED.matcher(path);
      List<String> text =
          simulated.matches() && Files.exists(file) ? Files.readAllLines(file) : List.of();
      Set<Integer> lines = new TreeSet<>(diff.getOrDefault(path, Set.of()));
      for (int line = 1; untracked.contains(path) && line <= text.size(); line++) {
        addIfCode(text.get(line - 1), line, lines);
      }
      if (text.isEmpty() || lines.isEmpty()) {
        change.otherFiles.add(path);
      } else {
        change.sources.add(new ChangedSource(path, builtClass(simulated), text, lines));
      }
    }
    return change;
  }

  private static String builtClass(Matcher path) {
    String name = path.group(1).replace('/', '.');
    if (ClassFiles.find(name).isEmpty()) {
      throw new CampaignRefused(
          "this build has no class " + name + ". Name the class as its file, and use ./apex");
    }
    return name;
  }

  /** By path: the changed lines of a diff without context. */
  private static Map<String, Set<Integer>> parse(String diff) {
    Map<String, Set<Integer>> changed = new HashMap<>();
    Set<Integer> lines = new TreeSet<>();
    int next = 0; // 0 in a file's header
    int deletedAt = 0;
    for (String line : diff.lines().toList()) {
      Matcher hunk = HUNK.matcher(line);
      if (hunk.matches()) {
        next = Math.max(1, Integer.parseInt(hunk.group(1)));
        deletedAt = next;
      } else if (line.startsWith("diff ")) {
        next = 0;
      } else if (next == 0 && line.startsWith(NEW_FILE)) {
        lines = changed.computeIfAbsent(line.substring(NEW_FILE.length()), _ -> new TreeSet<>());
      } else if (next > 0 && line.startsWith("+")) {
        addIfCode(line.substring(1), next++, lines);
      } else if (next > 0 && line.startsWith("-")) {
        addIfCode(line.substring(1), deletedAt, lines);
      }
    }
    return changed;
  }

  private static void addIfCode(String text, int line, Set<Integer> lines) {
    if (!NO_CODE.matcher(text).matches()) {
      lines.add(line);
    }
  }

  private static List<String> files(String names) {
    return Stream.of(names.split("\0")).filter(name -> !name.isEmpty()).toList();
  }

  private static String git(Installation checkout, String arguments) {
    return checkout
        .git(arguments.split(" "))
        .orElseThrow(
            () ->
                new CampaignRefused(
                    "git can't list the changes. Install git, and run ./apex of a git clone that"
                        + " you own; or use --seeds A..B without --changed"));
  }
}
