package io.apexkv.rules;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Which module may know which. The modules are layers, each of which knows some of those below it,
 * and none above:
 *
 * <pre>
 *   bench      loads, and other systems          knows all but maelstrom
 *   tools      chaos, demo, dist                 knows all below but etcd and junit
 *   cli        ./apex                            knows etcd, http, and what they know
 *   etcd       etcd's protocol, with gRPC        knows admin, and what it knows
 *   http       keys, metrics, the dashboard      knows kernel, client, server and admin
 *   embedded   a node in an application          knows admin, and what it knows
 *   admin      the admin client, credentials     knows kernel, client, console and server
 *   server     a node: sockets, files, a clock   knows the kernel
 *   sim, junit the simulator                     know kernel, client, checker; sim also console
 *   console    text input and output             knows the kernel
 *   checker    histories of any store            knows nobody
 *   client                                       knows the kernel
 *   kernel                                       knows nobody
 * </pre>
 *
 * <p>The node for Maelstrom is a host beside the server and borrows its disk.
 */
final class ModuleDirection {

  /** By layer, the lowest first: whom it may know. */
  private static final Map<String, String[]> KNOWN = new LinkedHashMap<>();

  static {
    KNOWN.put("kernel", new String[] {});
    KNOWN.put("client", new String[] {"kernel"});
    KNOWN.put("checker", new String[] {});
    KNOWN.put("console", new String[] {"kernel"});
    KNOWN.put("sim", new String[] {"kernel", "client", "checker", "console"});
    KNOWN.put("junit", new String[] {"kernel", "client", "checker", "sim"});
    KNOWN.put("server", new String[] {"kernel"});
    KNOWN.put("maelstrom", new String[] {"kernel", "server"});
    KNOWN.put("admin", new String[] {"kernel", "client", "console", "server"});
    KNOWN.put("embedded", new String[] {"kernel", "client", "console", "server", "admin"});
    KNOWN.put("http", new String[] {"kernel", "client", "server", "admin"});
    KNOWN.put("etcd", new String[] {"kernel", "client", "console", "server", "admin"});
    KNOWN.put(
        "cli", new String[] {"kernel", "client", "console", "server", "admin", "http", "etcd"});
    KNOWN.put(
        "tools",
        new String[] {
          "kernel", "client", "console", "server", "admin", "http", "cli", "checker", "sim"
        });
    KNOWN.put(
        "bench",
        new String[] {
          "kernel", "client", "console", "server", "admin", "http", "etcd", "cli", "checker", "sim",
          "tools"
        });
  }

  private ModuleDirection() {}

  /**
   * The rule for the modules under one root package.
   *
   * @param root {@code io.apexkv}, or the root of a tree of offenders
   */
  static ArchRule under(String root) {
    LayeredArchitecture layers =
        layeredArchitecture().consideringOnlyDependenciesInLayers().withOptionalLayers(true);
    for (String layer : KNOWN.keySet()) {
      layers = layers.layer(layer).definedBy(root + "." + layer + "..");
    }
    for (Map.Entry<String, String[]> layer : KNOWN.entrySet()) {
      layers =
          layer.getValue().length == 0
              ? layers.whereLayer(layer.getKey()).mayNotAccessAnyLayer()
              : layers.whereLayer(layer.getKey()).mayOnlyAccessLayers(layer.getValue());
    }
    return layers;
  }
}
