package io.apexkv.cli.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The JVM's ahead-of-time caches. A process loads all classes of its cache at the start, so each
 * kind of process has its own. The launcher chooses their folder.
 */
public enum AotCache {
  /** Commands that end soon. */
  COMMANDS,

  /** A node without an etcd endpoint. */
  NODE,

  /** An etcd endpoint, with or without a node. */
  ETCD;

  /** Set by the launcher: the file of {@link #NODE}, which need not exist. */
  static final String NODE_FILE = "apex.nodeCache";

  /** The cache that the launcher chose for this node. It sees no endpoint in a --config file. */
  public static AotCache ofThisNode() {
    return Boolean.getBoolean("apex.usesEtcdCache") ? ETCD : NODE;
  }

  /** The folder of all caches; empty if this process uses none. */
  static Optional<Path> folder() {
    return Optional.ofNullable(Path.of(System.getProperty(NODE_FILE, "")).getParent());
  }

  /** The name of the training, and of its file. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  Path fileIn(Path folder) {
    return folder.resolve(label() + ".aot");
  }

  /** The options that let another JVM use this cache; empty if it is missing. */
  List<String> javaOptions() {
    return folder()
        .map(this::fileIn)
        .filter(Files::exists)
        .map(
            file ->
                List.of(
                    "-XX:AOTCache=" + file,
                    "-XX:+VerifySharedSpaces", // a corrupt cache would crash Java
                    "-Xlog:aot*=off,cds*=off")) // Java ignores a cache that does not fit
        .orElse(List.of());
  }
}
