package io.apexkv.cli.local;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.Wipe;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;

/**
 * The settings that {@code up} saved before it started nodes. If a node can't run with them, the
 * old ones are restored, so that the next {@code up} finds what was there before.
 *
 * @param before the cluster as it was; null if it was made by this command
 * @param tried the cluster that was started
 */
record SavedSettings(ClusterFiles files, @Nullable LocalCluster before, LocalCluster tried)
    implements FailedStart.TakeBack {

  @Override
  public String takeBack(HealthWait.Result result, boolean available) throws IOException {
    if (before == null) {
      // Where a majority served, a client may have written something.
      if (result.served()) {
        return "";
      }
      Wipe.delete(Wipe.targets(files));
      Wipe.deleteLock(files);
      return "The new cluster was deleted again.";
    }
    boolean reachedOnNewPorts = available && !before.ports().equals(tried.ports());
    if (before.equals(tried) || reachedOnNewPorts) {
      return "";
    }
    try {
      before.write(files);
    } catch (IOException refused) {
      return "The new settings are still in "
          + ClusterFiles.shown(files.cluster())
          + ": the old ones can't be restored ("
          + FileProblem.of(refused)
          + ").";
    }
    return "The old settings were restored.";
  }
}
