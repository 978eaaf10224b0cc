package io.apexkv.admin.bootstrap;

import io.apexkv.kernel.map.ServerRow;

/**
 * A new server's failure domain and weight.
 *
 * @param zone empty if none was named
 */
public record Labels(String zone, int virtualNodes) {
  /** Without options. */
  public static final Labels DEFAULT = new Labels("", ServerRow.DEFAULT_VIRTUAL_NODES);
}
