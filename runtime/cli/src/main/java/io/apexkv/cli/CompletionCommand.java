package io.apexkv.cli;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code apex completion}: prints a shell completion script. */
@Command(
    name = "completion",
    description = {
      "Prints a script for tab completion in bash and zsh.",
      "To load it in every shell, save it, and source that file from ~/.bashrc or ~/.zshrc."
    },
    exitCodeList = {ExitCodes.OK_TEXT, ExitCodes.WRONG_USE_TEXT},
    footer = {"  source <(./apex completion)", "  ./apex completion zsh > ~/.apex-completion"})
final class CompletionCommand extends ApexCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "SHELL",
      description = "bash or zsh. Both get the same script.")
  private String shell = "bash";

  @Override
  public Integer call() {
    if (!List.of("bash", "zsh").contains(shell)) {
      throw new UserMistake("there is no completion for '" + shell + "'.", "Give bash or zsh.");
    }
    CommandSpec apex = spec.root();
    AutoComplete.bash(apex.name(), apex.commandLine())
        .lines()
        // Keep the fallback to file names: the operand of import may be a file or a URL.
        .filter(line -> !line.endsWith("compopt +o default"))
        .forEach(spec.commandLine().getOut()::println);
    return ExitCodes.OK;
  }
}
