package io.apexkv.admin.bootstrap;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * Rewrites the options of {@code apex node} in a message as another entry point's settings.
 *
 * @param byOption the setting for each option
 */
public record SettingNames(Map<String, String> byOption) {
  private static final Pattern OPTION = Pattern.compile("(?<!\\S)--[a-z-]+");

  public String rewrite(String message) {
    return OPTION
        .matcher(message)
        .replaceAll(option -> byOption.getOrDefault(option.group(), option.group()));
  }
}
