package io.apexkv.sim.spark;

import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.Printable;
import io.apexkv.sim.cli.SimCommand;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Locale;
import picocli.CommandLine;

/**
 * The main class of {@code apexkv-spark.jar}. Its arguments are the options of {@code apex sim}.
 */
public final class SparkMain {

  private static final int FAILED = 1;
  private static final int WRONG_USE = 64;
  private static final int BUG = 70;

  private SparkMain() {}

  /** Runs the command. On success it returns, because YARN treats any exit call as a failure. */
  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    int code =
        new CommandLine(new SimCommand(SparkWorkers::at))
            .setExpandAtFiles(false)
            .setParameterExceptionHandler(
                (wrong, _) ->
                    printError(wrong.getMessage() + ". See 'apex sim --help'.", WRONG_USE))
            .setExecutionExceptionHandler((thrown, _, _) -> explain(thrown))
            .execute(arguments);
    if (code != 0) {
      System.exit(code);
    }
  }

  private static int explain(Exception thrown) {
    if (thrown instanceof IOException failed) {
      String what =
          failed instanceof FileSystemException file
              ? "can't use '" + file.getFile() + "'"
              : "input or output failed";
      return printError(what + ": " + FileProblem.of(failed) + ".", FAILED);
    }
    printError("this is a bug in ApexKV; please report it with what follows.", BUG);
    thrown.printStackTrace(System.err);
    return BUG;
  }

  private static int printError(String sentence, int code) {
    System.err.println("apex: " + Printable.of(sentence));
    return code;
  }
}
