package io.apexkv.tools;

import io.apexkv.console.command.MoreCommands;
import io.apexkv.sim.cli.CheckCommand;
import io.apexkv.sim.cli.MutantsCommand;
import io.apexkv.sim.cli.ReplayCommand;
import io.apexkv.sim.cli.ScenarioCommand;
import io.apexkv.sim.cli.SimCommand;
import io.apexkv.tools.chaos.ChaosCommand;
import io.apexkv.tools.chaos.DemoCommand;
import io.apexkv.tools.dist.DistCommand;
import java.util.List;

/** Registers the test and release tools as commands of {@code apex}. */
public final class ToolCommands implements MoreCommands {

  @Override
  public List<Class<?>> commands() {
    return List.of(
        DemoCommand.class,
        ChaosCommand.class,
        SimCommand.class,
        ScenarioCommand.class,
        MutantsCommand.class,
        CheckCommand.class,
        ReplayCommand.class,
        DistCommand.class);
  }
}
