package io.apexkv.console.command;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The base class of all commands: {@code --help}, {@code --version}, and the help headings. {@code
 * call()} returns the exit code.
 */
@Command(
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    exitCodeListHeading = ApexCommand.EXIT_CODES,
    footerHeading = ApexCommand.EXAMPLES)
public abstract class ApexCommand implements Callable<Integer> {

  /** The help heading for exit codes. */
  public static final String EXIT_CODES = "%nExit codes:%n";

  /** The help heading for examples. */
  public static final String EXAMPLES = "%nExamples:%n";

  /** picocli's model of the command, with its arguments and output streams. */
  @Spec protected CommandSpec spec;
}
