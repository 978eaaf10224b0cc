package io.apexkv.cli.offline;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.node.SuperblockEdits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code apex readmit}: lets a node start again with a directory that was wrongly refused. */
@Command(
    name = "readmit",
    description = {
      "Lets a stopped node start again with a data directory that was refused as an older copy.",
      "Use it if the directory is the node's latest one, and a node of another cluster"
          + " has refused it. The servers of its own cluster revalidate it, and still refuse"
          + " an older copy."
    },
    exitCodeList = {"0:The directory is not marked as refused.", ExitCodes.WRONG_USE_TEXT},
    footer = "  ./apex readmit .apex/node-1/data")
public final class ReadmitCommand extends ApexCommand {

  @Parameters(index = "0", paramLabel = "DIR", description = "The node's data directory.")
  private Path directory;

  @Override
  public Integer call() throws IOException, StartRefused {
    Optional<Superblock> readmitted = SuperblockEdits.readmit(directory);
    String text =
        readmitted
            .map(ReadmitCommand::nextSteps)
            .orElse("The directory is not marked as refused, so nothing was changed.");
    Screen screen = Screen.of(spec);
    screen.paragraph(text);
    return ExitCodes.OK;
  }

  private static String nextSteps(Superblock superblock) {
    String doubt =
        " It begins in doubt: until it has caught up, an election needs a majority of the other"
            + " servers, or all servers.";
    return "Node "
        + superblock.node()
        + " may start again."
        + (superblock.has(Superblock.IN_DOUBT) ? doubt : "")
        + " If its own cluster refuses it once more, replace it with 'apex server replace'.";
  }
}
