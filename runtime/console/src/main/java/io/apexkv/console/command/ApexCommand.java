package io.apexkv.console.command;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * What every command has: {@code --help}, {@code --version}, and the headings of its help. A call
 * returns the exit code.
 */
@Command(
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    exitCodeListHeading = ApexCommand.EXIT_CODES,
    footerHeading = ApexCommand.EXAMPLES)
public abstract class ApexCommand implements Callable<Integer> {

  /** Before the list of exit codes. */
  public static final String EXIT_CODES = "%nExit codes:%n";

  /** Before examples. */
  public static final String EXAMPLES = "%nExamples:%n";

  /** The command as picocli has it, with its arguments and its output. */
  @Spec protected CommandSpec spec;
}
