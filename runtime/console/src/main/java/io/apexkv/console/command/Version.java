package io.apexkv.console.command;

import io.apexkv.console.shell.Installation;
import io.apexkv.kernel.Compatibility;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** {@code apex version}: what is running, on which Java. */
@Command(
    name = "version",
    description =
        "Prints the versions of ApexKV and Java, the commit, and the compatibility level.",
    exitCodeList = {ExitCodes.OK_TEXT, ExitCodes.WRONG_USE_TEXT},
    footerHeading = "%nExample:%n",
    footer = "  ./apex version")
public final class Version extends ApexCommand implements IVersionProvider {

  @Override
  public Integer call() {
    spec.commandLine().getOut().println(line());
    return ExitCodes.OK;
  }

  @Override
  public String[] getVersion() {
    return new String[] {line()};
  }

  private static String line() {
    return "ApexKV "
        + ofProject()
        + ", Java "
        + System.getProperty("java.version")
        + " ("
        + System.getProperty("java.vendor")
        + "), commit "
        + Installation.current().commit()
        + ", level "
        + Compatibility.PROGRAM_LEVEL;
  }

  /** The version that the build wrote beside this class. */
  public static String ofProject() {
    Properties properties = new Properties();
    try (InputStream written = Version.class.getResourceAsStream("version.properties")) {
      properties.load(Objects.requireNonNull(written, "version.properties is in the jar"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return properties.getProperty("version");
  }
}
