package io.apexkv.console.shell;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Objects;

/** Describes an I/O error in words. Java often gives the cause only as the exception's class. */
public final class FileProblem {

  private FileProblem() {}

  /** True also for a dangling link, and if the system refuses to tell. */
  public static boolean mayExist(Path path) {
    return !Files.notExists(path, LinkOption.NOFOLLOW_LINKS);
  }

  /** Without the file's name, and without a full stop at the end. */
  public static String of(IOException failed) {
    return switch (failed) {
      case NoSuchFileException _ -> "there is no such file or directory";
      case AccessDeniedException _ -> "permission is denied";
      case FileAlreadyExistsException _ -> "it exists already";
      case DirectoryNotEmptyException _ -> "the directory is not empty";
      case NotDirectoryException _ -> "it is not a directory";
      case FileSystemException other ->
          Objects.requireNonNullElse(other.getReason(), "the system refuses");
      default -> String.valueOf(failed.getMessage()).replaceFirst("\\.$", "");
    };
  }
}
