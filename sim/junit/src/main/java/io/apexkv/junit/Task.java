package io.apexkv.junit;

/** Blocking application code for {@link SimulatedCluster#spawn}, such as one instance's work. */
@FunctionalInterface
public interface Task {

  /** Runs the code. Whatever it throws fails the test. */
  void run() throws Exception;
}
