package io.apexkv.cli.config;

/**
 * The value of an option.
 *
 * @param text as it would stand on the command line
 * @param source where it stands, such as "APEX_NODE_PORT" or "apexkv.yaml, line 3"
 */
record SourcedValue(String text, String source) {}
