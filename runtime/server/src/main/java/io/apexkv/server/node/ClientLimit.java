package io.apexkv.server.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.server.disk.FileDisk;
import io.apexkv.server.net.NetBounds;
import java.lang.management.ManagementFactory;

/**
 * How many clients a process can serve at a time. Each needs a file descriptor and some heap. What
 * the disk and the other servers need is reserved first.
 *
 * @param mostFiles descriptors that the process may have (the JVM raises its soft limit to the hard
 *     one by itself)
 * @param openFiles those that it has already
 * @param heapBytes the largest heap
 */
record ClientLimit(long mostFiles, long openFiles, long heapBytes) {

  /** For the selector, jars that are opened late, and whatever a JVM opens for a moment. */
  private static final int SPARE_FILES = 12;

  /** Servers that may join get at most one part in so many of the files that are left. */
  private static final int LATER_PARTS = 16;

  /** What an idle client costs, with a margin: measured 2.5 KiB. */
  private static final int HEAP_BYTES_A_CLIENT = 8 << 10;

  /** What TLS adds to that. */
  private static final int HEAP_BYTES_AN_ENGINE = 8 << 10;

  private static final int HEAP_SHARE = 3;

  /** Of this process, now. */
  static ClientLimit ofProcess() {
    long heapBytes = Runtime.getRuntime().maxMemory();
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      return new ClientLimit(
          unix.getMaxFileDescriptorCount(), unix.getOpenFileDescriptorCount(), heapBytes);
    }
    return new ClientLimit(Long.MAX_VALUE, 0, heapBytes);
  }

  /** How many tables stay open for reading. */
  int openTables() {
    return Math.clamp(mostFiles / 16, 1, 4096);
  }

  /** The same, if another part of the process will open so many files. */
  ClientLimit leaving(int files) {
    return new ClientLimit(mostFiles, openFiles + files, heapBytes);
  }

  /** The same, if each client may have TLS, which takes more of the heap. */
  ClientLimit withTls(boolean isOn) {
    int bytesAClient = HEAP_BYTES_A_CLIENT + (isOn ? HEAP_BYTES_AN_ENGINE : 0);
    return new ClientLimit(mostFiles, openFiles, heapBytes / bytesAClient * HEAP_BYTES_A_CLIENT);
  }

  /**
   * Bounds with as many clients as fit, and at most as many as before.
   *
   * @param peers other servers that are known. Each gets a second descriptor, because it may
   *     connect again before the end of its last connection was noticed
   * @throws StartRefused if there is room for none
   */
  NetBounds applyTo(NetBounds bounds, int peers) throws StartRefused {
    long needed = openFiles + SPARE_FILES + FileDisk.DESCRIPTORS + openTables() + 2L * peers;
    needed +=
        Math.clamp((mostFiles - needed) / LATER_PARTS, 0, ClusterMap.MAX_PEERS); // for later ones
    long left = mostFiles - needed;
    int standing = Math.clamp(left / 8, 2, bounds.standing());
    long clients = Math.min(left - standing, heapBytes / HEAP_SHARE / HEAP_BYTES_A_CLIENT);
    if (clients < 1) {
      throw new StartRefused(
          "this process may open "
              + mostFiles
              + " files, but a node needs "
              + (needed + standing)
              + " and one for each client.",
          "Raise the limit: 'ulimit -n 10000' in the shell that starts the node.");
    }
    return bounds.withPlaces((int) Math.min(clients, bounds.connections()), standing);
  }
}
