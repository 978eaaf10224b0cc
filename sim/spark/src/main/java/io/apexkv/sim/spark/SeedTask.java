package io.apexkv.sim.spark;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.campaign.BuildIdentity;
import io.apexkv.sim.campaign.SeedSet;
import io.apexkv.sim.campaign.SeedWork;
import io.apexkv.sim.campaign.Totals;
import io.apexkv.sim.run.KernelSubject;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.List;
import scala.Function1;
import scala.collection.Iterator;

/**
 * The Spark task that runs one partition, which is a set of seeds. It has no side effects, so Spark
 * may retry it.
 *
 * @param driverBuild the fingerprint of ApexKV's classes in the driver
 */
record SeedTask(SeedWork work, String driverBuild)
    implements Function1<Iterator<SeedSet>, Totals>, Serializable {

  private static @Nullable String ownBuild;

  /** The fingerprint of ApexKV's classes in this process. */
  static synchronized String ownBuild() {
    if (ownBuild == null) {
      try {
        ownBuild = BuildIdentity.fingerprint(List.of());
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
    return ownBuild;
  }

  @Override
  public Totals apply(Iterator<SeedSet> partition) {
    if (!ownBuild().equals(driverBuild)) {
      throw new IllegalStateException(
          "an executor has the build "
              + ownBuild()
              + ", but the driver has "
              + driverBuild
              + ". Take other classes of ApexKV off their class paths");
    }
    ClassLoader classes = Thread.currentThread().getContextClassLoader();
    return SeedWork.run(work.prepare(KernelSubject.FACTORY, classes), partition.next());
  }
}
