package io.apexkv.console.command;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reduces a node's address to {@code HOST:PORT}: it may have spaces around it, or be a URL. The
 * code that connects validates the host and port.
 */
public final class AddressConverter implements ITypeConverter<String> {
  private static final Pattern URL =
      Pattern.compile("(?i)(?:apex|apexkv|tcp|http|redis)://([^/?#]+)(?:/0?)?");

  @Override
  public String convert(String text) {
    String address = text.strip();
    Matcher url = URL.matcher(address);
    // The errors do not repeat the URL, which may contain a password.
    if (address.contains("@")) {
      throw new TypeConversionException(
          "an address can't contain a login. Give HOST:PORT, with --user or --token-file");
    }
    if (url.matches()) {
      return url.group(1);
    }
    if (address.contains("://")) {
      throw new TypeConversionException(
          "a URL can't select TLS, a path or another protocol. Give HOST:PORT, and --cacert for"
              + " TLS");
    }
    return address;
  }
}
