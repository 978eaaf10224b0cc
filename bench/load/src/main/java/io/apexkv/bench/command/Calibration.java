package io.apexkv.bench.command;

import io.apexkv.bench.FloorRatios;
import io.apexkv.bench.Machine;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Writes the ratios that later runs are compared with. It refuses a busy machine and ratios that
 * fell by half: otherwise a slow run would hide later slowdowns.
 *
 * @param before the ratios in the file so far; null if there is none
 */
record Calibration(Path file, @Nullable FloorRatios before) {

  /**
   * For a machine that has nothing else to do.
   *
   * @throws UserMistake if it is busy, or the file is damaged
   */
  static Calibration on(Machine machine, Path file) throws IOException {
    if (!machine.isQuiet()) {
      throw new UserMistake(
          String.format(
              Locale.ROOT,
              "the load average is %.2f, expected at most %.2f on %d cores: ratios from a busy"
                  + " machine would hide later slowdowns.",
              machine.loadAverage(),
              machine.quietLoadAverage(),
              machine.cores()),
          "Stop other programs, wait a minute, and run it again.");
    }
    return new Calibration(file, Files.exists(file) ? FloorRatios.read(file) : null);
  }

  /**
   * Writes what was measured, unless a ratio has fallen by half; says what is lower than it was.
   *
   * @param clean whether every request was answered well; else nothing is written
   * @return whether it was written
   */
  boolean write(FloorRatios measured, boolean clean, Machine machine, PrintWriter err)
      throws IOException {
    if (!clean) {
      err.println("apex: some requests failed, so " + file + " was not changed.");
      return false;
    }
    if (before != null) {
      List<String> fallen = before.fallen(measured.knownTo(before));
      if (!fallen.isEmpty()) {
        err.println(
            "apex: "
                + String.join("; ", fallen)
                + ". "
                + file
                + " was not changed. Find out what became slower. If that is intended, delete the"
                + " file and calibrate again.");
        return false;
      }
      before.lowered(measured).forEach(sentence -> err.println("apex: " + sentence + "."));
    }
    measured.write(file, machine);
    err.println("wrote " + file);
    return true;
  }
}
