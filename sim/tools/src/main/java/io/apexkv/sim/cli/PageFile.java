package io.apexkv.sim.cli;

import io.apexkv.sim.campaign.CampaignFolder;
import io.apexkv.sim.page.PageTemplate;
import java.nio.file.Path;
import picocli.CommandLine;

/** The file that {@code --html} names. */
final class PageFile {

  static final String OPTION = "--html";

  private PageFile() {}

  /** Refuses a file that can't be written, before a run has taken its time. */
  static void requirePlace(CommandLine line, Path file) {
    OutputFile.require(line, OPTION, file);
    if (file.endsWith(CampaignFolder.SUMMARY)) {
      throw WrongUse.found(
          line, OPTION + " " + file + ", the name of a campaign's summary", "another name");
    }
  }

  /** Writes the page of this data, and says where it is; false if it can't be written. */
  static boolean write(CommandLine line, Path file, String data) {
    return writeHtml(line, file, PageTemplate.page(data));
  }

  /** The same for the page of a campaign. */
  static boolean write(CommandLine line, Path file, ShrunkPlans campaign) {
    return writeHtml(line, file, CampaignPage.of(campaign));
  }

  private static boolean writeHtml(CommandLine line, Path file, String html) {
    boolean written = OutputFile.write(line, file, html);
    if (written) {
      line.getErr().println("page: " + file + " (open it in a browser)");
      line.getErr().flush();
    }
    return written;
  }
}
