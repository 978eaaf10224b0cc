package io.apexkv.cli.offline;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.migration.Migration;
import io.apexkv.server.node.MetadataFiles;
import io.apexkv.server.node.RemovalMarker;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.offline.DirectoryCheck;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex verify}: checks the data directory of a node that does not run. */
@Command(
    name = "verify",
    description = {
      "Checks the data directory of a stopped node: every byte of the superblock, the"
          + " write-ahead log and the snapshots.",
      "It lists all corruption, and reports whether the node would start. It writes nothing."
    },
    exitCodeList = {
      "0:Everything is intact, and the node would start.",
      "1:A file is corrupt, or the node would not start.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex verify .apex/node-1/data", "  ./apex verify --json /var/lib/apexkv/node1"})
public final class VerifyCommand extends ApexCommand {

  private static final int MOST_DAMAGES = 20;

  @Parameters(index = "0", paramLabel = "DIR", description = "The node's data directory.")
  private Path directory;

  @Option(names = "--json", description = "Writes one JSON object.")
  private boolean json;

  /** What a migration would find, if the directory has disk format 1. */
  private @Nullable String oldLog;

  @Override
  public Integer call() throws IOException, StartRefused {
    Screen screen = Screen.of(spec);
    DirectoryCheck check = check(screen);
    if (json) {
      screen.say(facts(check).json());
    } else {
      print(check, screen);
    }
    boolean isFine =
        !check.hasDamage()
            && refusal(check) == null
            && check.loss() == null
            && !check.hasHoles()
            && check.lostGroups().groups().isEmpty();
    return isFine ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private DirectoryCheck check(Screen screen) throws IOException, StartRefused {
    try (StoppedFiles files = StoppedFiles.open(directory);
        ProgressLine progress = new ProgressLine(screen)) {
      if (progress.moves()) {
        files.watch(bytes -> progress.show("Checked " + Amounts.bytes(bytes)));
      }
      if (Migration.isOld(files.superblock().first())) {
        String damage = Migration.damage(files);
        oldLog = damage == null ? "Its log is intact." : "It is also damaged: " + damage + ".";
      }
      return DirectoryCheck.of(files);
    }
  }

  private void print(DirectoryCheck check, Screen screen) {

    List<DamagedRange> damages = check.damages();
    for (DamagedRange damage : damages.subList(0, Math.min(damages.size(), MOST_DAMAGES))) {
      screen.say(screen.paint(Style.BAD, place(damage)));
      screen.paragraph("  " + damage.what() + ".");
    }
    if (damages.size() > MOST_DAMAGES) {
      screen.say("and " + (damages.size() - MOST_DAMAGES) + " more: --json");
    }
    for (MetadataFiles.Damaged damage : check.smallDamages()) {
      screen.say(screen.paint(Style.BAD, damage.name()));
      screen.paragraph("  " + damage.what() + ".");
    }
    if (check.hasDamage()) {
      screen.say("");
    }
    screen.paragraph(verdict(check, screen));
  }

  private static String place(DamagedRange damage) {
    String name = FileNames.of(damage.file());
    return damage.bytes() == 0
        ? name
        : name + ", offset " + damage.offset() + ", " + damage.bytes() + " bytes";
  }

  private String verdict(DirectoryCheck check, Screen screen) {
    Superblock superblock = check.superblock();
    String node = superblock == null ? "The node" : "Node " + superblock.node();
    if (refusal(check) != null) {
      return screen.paint(Style.BAD, node + " would not start: ") + refusal(check);
    }
    String lost = check.lostGroups().sentences();
    if (check.loss() != null) {
      return screen.paint(Style.BAD, node + " would start in doubt: ")
          + check.loss()
          + ". It would not vote until leaders have sent it what is missing. "
          + (lost.isEmpty()
              ? "Without a healthy majority, only 'apex refound' restores service, and may lose"
                  + " writes."
              : lost);
    }
    if (!lost.isEmpty()) {
      return screen.paint(Style.BAD, node + " would start. ") + lost;
    }
    if (check.hasHoles()) {
      return screen.paint(Style.BAD, node + " would start with holes in its log: ")
          + "it would get the lost entries from its peers. If none has them, their groups stop"
          + " until 'apex refound', which may lose writes.";
    }
    if (check.hasDamage()) {
      return node
          + " would start, because it does not need these bytes, and repairs"
          + " them. But the device that lost them may lose others: if that continues, replace it.";
    }
    long keys =
        check.snapshots().stream()
            .filter(snapshot -> snapshot.group() != ClusterMap.GROUP)
            .mapToLong(snapshot -> check.keys(snapshot.group()))
            .sum();
    String snapshots =
        keys == 0 ? "" : String.format(Locale.ROOT, ", its snapshots %,d keys", keys);
    snapshots += check.tables() == 0 ? "" : " with " + Amounts.count(check.tables(), "table");
    return screen.paint(Style.GOOD, "Intact: ")
        + node.toLowerCase(Locale.ROOT)
        + " would start. Its log has "
        + String.format(Locale.ROOT, "%,d entries", check.entries())
        + snapshots
        + ".";
  }

  private @Nullable String refusal(DirectoryCheck check) {
    if (RemovalMarker.isIn(directory) || ClusterFiles.isOfNodeThatIsOut(directory)) {
      return "it has left the cluster, or was replaced, and the others refuse it. To use this"
          + " machine again, join with a new directory: 'apex format --join'.";
    }
    return oldLog == null ? check.refusal() : check.refusal() + " " + oldLog;
  }

  private Facts facts(DirectoryCheck check) {
    Facts facts = new Facts();
    Superblock superblock = check.superblock();
    if (superblock != null) {
      facts
          .add("cluster", superblock.cluster())
          .add("node", superblock.node())
          .add("bootCounter", superblock.bootCounter())
          .add("groups", superblock.groups())
          .add("batches", check.batches())
          .add("entries", check.entries())
          .add("snapshots", check.snapshots().stream().map(one -> facts(one, check)).toList())
          .add("tables", check.tables())
          .add("lostGroups", check.lostGroups().groups());
    }
    List<Facts> damages = new ArrayList<>();
    check.damages().forEach(damage -> damages.add(facts(damage)));
    check.smallDamages().forEach(damage -> damages.add(facts(damage)));
    facts.add("damages", damages);
    String refusal = refusal(check);
    facts.add("wouldStart", refusal == null);
    if (refusal == null && check.loss() != null) {
      facts.add("doubt", check.loss());
    }
    return refusal == null ? facts : facts.add("refusal", refusal);
  }

  private static Facts facts(SnapshotHeader snapshot, DirectoryCheck check) {
    return new Facts()
        .add("group", snapshot.group())
        .add("index", snapshot.index())
        .add("keys", check.keys(snapshot.group()));
  }

  private static Facts facts(DamagedRange damage) {
    return new Facts()
        .add("file", FileNames.of(damage.file()))
        .add("offset", damage.offset())
        .add("bytes", damage.bytes())
        .add("what", damage.what());
  }

  private static Facts facts(MetadataFiles.Damaged damage) {
    return new Facts()
        .add("file", damage.name())
        .add("offset", 0)
        .add("bytes", 0)
        .add("what", damage.what());
  }
}
