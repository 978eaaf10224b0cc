package io.apexkv.console.command;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a boolean as YAML, redis.conf and environment variables write it. */
public final class BooleanConverter implements ITypeConverter<Boolean> {
  @Override
  public Boolean convert(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default ->
          throw new TypeConversionException(
              "'" + text + "' is not a boolean: expected true or false");
    };
  }
}
