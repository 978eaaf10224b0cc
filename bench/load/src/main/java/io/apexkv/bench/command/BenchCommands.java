package io.apexkv.bench.command;

import io.apexkv.console.command.MoreCommands;
import java.util.List;

/** Brings {@code apex bench} to the command line. */
public final class BenchCommands implements MoreCommands {

  @Override
  public List<Class<?>> commands() {
    return List.of(BenchCommand.class);
  }
}
