package io.apexkv.sim.cli;

import io.apexkv.console.shell.ShellLine;
import io.apexkv.sim.campaign.CampaignFolder;
import io.apexkv.sim.campaign.CampaignSummary;
import io.apexkv.sim.campaign.KernelWork;
import io.apexkv.sim.campaign.PlanOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Locates the shrunk plans of a campaign's failures on demand, because folders can move.
 *
 * @param folders the folders to search, in order
 */
record ShrunkPlans(CampaignSummary campaign, List<Path> folders) {

  /** The command that runs the plan of a seed, or for a user's state machine its file. */
  Optional<String> of(long seed) {
    return folders.stream()
        .map(folder -> CampaignFolder.scenario(folder, seed))
        .filter(Files::exists)
        .findFirst()
        .map(file -> command(ShellLine.quoted(ShellLine.file(file))));
  }

  /** The result of {@link #of} as a report line; empty if there is no plan. */
  String line(long seed) {
    return of(seed).map(command -> "  plan:   " + command + "\n").orElse("");
  }

  private String command(String file) {
    if (campaign.isOfGuest()) {
      return file;
    }
    List<String> off = KernelWork.options(PlanOptions.NONE, Set.copyOf(campaign.checksOff()));
    return Reports.apex("scenario") + Reports.words(off) + " " + file;
  }
}
