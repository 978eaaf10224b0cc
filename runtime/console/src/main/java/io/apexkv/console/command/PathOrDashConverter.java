package io.apexkv.console.command;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;

/** Converts a path for which {@code -} means standard input or output. */
public final class PathOrDashConverter implements ITypeConverter<Path> {

  /** Stands for the stream. The file of this name is {@code ./-}. */
  public static final Path DASH = Path.of("-");

  @Override
  public Path convert(String text) {
    return text.equals("-") ? DASH : new PathConverter().convert(text);
  }
}
