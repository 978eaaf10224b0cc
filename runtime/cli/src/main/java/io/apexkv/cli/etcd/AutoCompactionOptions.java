package io.apexkv.cli.etcd;

import picocli.CommandLine.Option;

/** etcd's options for automatic compaction. */
public final class AutoCompactionOptions {

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "MODE",
      description = "What the retention counts: periodic (time) or revision. Default: periodic.")
  private String mode = AutoCompactionFlags.DEFAULT.mode();

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "AMOUNT",
      description =
          "The history to keep: hours, a duration such as 30m, or a number of revisions."
              + " Default: 0, which never compacts.")
  private String amount = AutoCompactionFlags.DEFAULT.amount();

  public AutoCompactionFlags flags() {
    return new AutoCompactionFlags(mode, amount);
  }
}
