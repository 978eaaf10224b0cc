package io.apexkv.server.disk;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.server.log.NodeLogger;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Performs operations and turns what the operating system says into a {@link DiskStatus}. Used by
 * the disk's thread alone.
 */
class Performer {

  private static final Logger LOG = NodeLogger.of(Performer.class);

  private final Path directory;
  private final DataFiles files;

  Performer(Path directory, DataFiles files) {
    this.directory = directory;
    this.files = files;
  }

  /**
   * Performs an operation and returns true, or begins one that is done in slices, and returns
   * false.
   */
  boolean perform(DiskOperation operation) {
    try {
      switch (operation.kind) {
        case CREATE -> {
          operation.rest = files.create(file(operation), operation.at, operation.content);
          return false;
        }
        case WRITE -> {
          files.write(
              file(operation),
              operation.at,
              buffer(operation),
              operation.offset,
              operation.length,
              operation.durable);
          operation.transferred = operation.length;
        }
        case READ -> {
          files.read(
              file(operation), operation.at, buffer(operation), operation.offset, operation.length);
          operation.transferred = operation.length;
        }
        case SYNC -> files.sync(file(operation));
        case DELETE -> {
          operation.rest = files.delete(file(operation));
          return operation.rest == null;
        }
        case CHECKPOINT -> Checkpoint.create(directory, Instant.now());
        case LIST ->
            operation.transferred =
                files.list(buffer(operation), operation.offset, operation.length);
      }
    } catch (IOException | RuntimeException failed) {
      fail(operation, failed);
    }
    return true;
  }

  /** Does the next slice; true if it ended. */
  boolean step(DiskOperation operation) {
    try {
      return Objects.requireNonNull(operation.rest, "the operation was begun").step();
    } catch (IOException | RuntimeException failed) {
      fail(operation, failed);
      return true;
    }
  }

  /** Fails an operation with the status that says why. */
  void fail(DiskOperation operation, Exception failed) {
    operation.status = statusOf(failed, operation);
    operation.transferred = 0;
    LOG.atLevel(isRoutine(operation) ? Level.DEBUG : Level.ERROR)
        .addKeyValue("operation", operation.kind)
        .addKeyValue("file", name(operation))
        .addKeyValue("at", operation.at)
        .addKeyValue("length", operation.length)
        .addKeyValue("status", operation.status)
        .log("a disk operation failed: {}", failed.toString());
  }

  /** On a full disk a file is tried again and again; the kernel says so, once. */
  private static boolean isRoutine(DiskOperation operation) {
    return switch (operation.kind) {
      case CREATE -> operation.status == DiskStatus.NO_SPACE;
      case DELETE -> operation.status == DiskStatus.NO_SUCH_FILE;
      default -> false;
    };
  }

  private DiskStatus statusOf(Exception failed, DiskOperation operation) {
    if (failed instanceof NoSuchFileException || failed instanceof FileAlreadyExistsException) {
      return DiskStatus.NO_SUCH_FILE;
    }
    return failed instanceof BufferOverflowException || isFull(failed, operation)
        ? DiskStatus.NO_SPACE
        : DiskStatus.IO_ERROR;
  }

  /**
   * Java tells the reason of a failed write only in words of the system's language, so those are
   * asked first and then the file system's free space.
   */
  private boolean isFull(Exception failed, DiskOperation operation) {
    boolean writing =
        operation.kind == DiskOperation.Kind.CREATE || operation.kind == DiskOperation.Kind.WRITE;
    // Tables are sparse, and some file systems find their room only at the sync.
    writing |=
        operation.kind == DiskOperation.Kind.SYNC && file(operation).kind() == FileId.Kind.TABLE;
    long neededBytes =
        operation.kind == DiskOperation.Kind.CREATE ? operation.at : operation.length;
    return writing && FreeSpace.explains(failed, neededBytes, directory);
  }

  private static String name(DiskOperation operation) {
    return operation.file == null ? "" : FileNames.of(operation.file);
  }

  private static FileId file(DiskOperation operation) {
    return Objects.requireNonNull(operation.file, "the operation names a file");
  }

  private static ByteBuffer buffer(DiskOperation operation) {
    return Objects.requireNonNull(operation.buffer, "the operation has a buffer");
  }

  void close() {
    try {
      files.close();
    } catch (IOException failed) {
      LOG.warn("closing the data files failed: {}", failed.toString());
    }
  }
}
