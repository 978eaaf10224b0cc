package io.apexkv.console.command;

import java.util.List;

/**
 * Commands of other modules, found by {@link java.util.ServiceLoader}. So {@code apex bench} exists
 * if the benchmarks are on the class path.
 */
public interface MoreCommands {

  /** The picocli classes of these commands. */
  List<Class<?>> commands();
}
