package io.apexkv.tools.chaos;

import java.io.IOException;
import java.util.List;

/**
 * One kind of fault, with the workload and the checks that belong to it. The term is Jepsen's. A
 * {@link ChaosRun} calls the methods in the order in which they are declared.
 */
interface Nemesis {

  /** The clients that run during the faults. */
  List<ChaosClient> clients();

  /** Injects the faults, on its own thread. The run stops when this method returns. */
  void inject() throws IOException, InterruptedException;

  /** Called many times a second, concurrently with {@link #inject}. */
  void showProgress();

  /** Recovers the cluster after the clients have stopped, and returns how many keys it read. */
  int recoverAndRead() throws IOException, InterruptedException;

  /** Adds this nemesis's counts, floors and problems. */
  void report(ChaosReport report);
}
