package io.apexkv.tools.chaos;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A {@link ClientBug} by its name, for picocli. */
final class ClientBugName implements ITypeConverter<ClientBug> {

  @Override
  public ClientBug convert(String text) {
    for (ClientBug bug : ClientBug.values()) {
      if (bug.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(text)) {
        return bug;
      }
    }
    throw new TypeConversionException(
        "'" + text + "' is not a bug that clients can have: expected retry-under-new-session");
  }
}
