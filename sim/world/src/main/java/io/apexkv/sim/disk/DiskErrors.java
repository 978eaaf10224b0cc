package io.apexkv.sim.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.sim.disk.SimDiskOperation.Kind;
import java.util.function.Predicate;

/**
 * Decides which operation of a disk fails. Only one does, and the next ones succeed: so a kernel
 * that ignores the error notices nothing later.
 */
public final class DiskErrors {

  private boolean failsWrite;
  private boolean failsSync;
  private boolean hasFailed;
  private boolean hasMetDamage;
  private boolean hasMisread;
  private Predicate<FileId> misreads = file -> false;

  DiskErrors() {}

  /**
   * The next write or sync that completes fails.
   *
   * @param syncOnly whether to wait for a sync; these are rare among the writes of the log
   */
  public void failNext(boolean syncOnly) {
    failsWrite = !syncOnly;
    failsSync = true;
  }

  /** The next read of such a file succeeds, but one of its bits is wrong. */
  public void misreadNext(Predicate<FileId> files) {
    misreads = files;
  }

  /** Decides about a read that completes now. */
  boolean misreads(FileId file) {
    boolean strikes = misreads.test(file);
    if (strikes) {
      hasMisread = true;
      misreads = other -> false;
    }
    return strikes;
  }

  /** Nothing fails any more. */
  public void heal() {
    misreads = file -> false;
    failsWrite = false;
    failsSync = false;
  }

  /** Whether an operation of the present process has failed. */
  public boolean hasFailed() {
    return hasFailed;
  }

  /** Decides about an operation that completes now. */
  boolean strikes(Kind kind) {
    boolean strikes =
        switch (kind) {
          case WRITE, WRITE_DURABLE -> failsWrite;
          case SYNC -> failsSync;
          case CREATE, READ, DELETE, CHECKPOINT, LIST -> false;
        };
    if (strikes) {
      hasFailed = true;
      heal();
    }
    return strikes;
  }

  /** Whether an operation of the present process on a damaged file has failed. */
  public boolean hasMetDamage() {
    return hasMetDamage;
  }

  /** Whether any read of this disk had a wrong bit. */
  public boolean hasMisread() {
    return hasMisread;
  }

  void metDamage() {
    hasMetDamage = true;
  }

  void processEnded() {
    hasMetDamage = false;
    hasFailed = false;
  }
}
