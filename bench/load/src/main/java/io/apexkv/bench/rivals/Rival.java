package io.apexkv.bench.rivals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.kernel.base.Nullable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Another system, started for a comparison and ended after it. */
public interface Rival extends Target, Closeable {

  /**
   * To be asked after a load.
   *
   * @param patienceNanos how long to look: a process that dies closes its connections before it is
   *     gone
   * @throws IOException if one of its processes has ended, or ends in that time
   */
  void requireRunning(long patienceNanos) throws IOException;

  /** The last lines that its processes wrote, each after a line break; empty if there are none. */
  String lastWords();

  /** Whether it gets the warm-up of {@code --compile}, like ApexKV. */
  default boolean needsJitWarmUp() {
    return false;
  }

  @Override
  void close() throws IOException;

  /** Starts a system and waits until it serves. A failure has the last lines that it wrote. */
  interface Launcher {
    Rival start(Path directory) throws IOException;
  }

  /**
   * A system that may or may not be installed.
   *
   * @param name as the user writes it, and as tables show it
   * @param setting what it is and how it is run, for a person
   * @param guarantee what an acknowledged write and a read promise
   * @param missing what has to be installed; null if nothing
   * @param instances how many run side by side, each under the whole load
   */
  record Kind(
      String name,
      String setting,
      String guarantee,
      @Nullable String missing,
      Launcher launcher,
      int instances) {

    public static final String CONSENSUS = "synced on 2 of 3 nodes; linearizable reads";
    public static final String UNREPLICATED = "synced on 1 node; no replica";

    public Kind(
        String name,
        String setting,
        String guarantee,
        @Nullable String missing,
        Launcher launcher) {
      this(name, setting, guarantee, missing, launcher, 1);
    }

    public Rival start(Path directory) throws IOException {
      return launcher.start(directory);
    }

    /** Why it can't be put under a load, in words that follow its name; null if it can. */
    public @Nullable String unfit(Load load) {
      return name.equals(Etcd.PROGRAM) ? Etcd.unfit(load) : null;
    }
  }

  /** Three nodes. */
  static Kind etcd() {
    return Etcd.kind(false);
  }

  /** Starts three members of {@code apex as-etcd}, with the flags that {@link #etcd} gets. */
  static Rival apexAsEtcd(Path parent, long memoryBytes) throws IOException {
    List<String> program = new ArrayList<>(List.of("env", "APEX_NODE_MEMORY=" + memoryBytes));
    program.addAll(Etcd.apexProgram());
    return new Etcd(parent, program, false).started();
  }

  /** For clients, and between its nodes. */
  static Kind etcdWithTls() {
    return Etcd.kind(true);
  }

  /** One process that syncs every write. */
  static Kind redis() {
    return SingleNodeRival.redis("redis");
  }

  /** Every system that is known here. */
  static List<Kind> all() {
    return List.of(
        etcd(),
        redis(),
        SingleNodeRival.redis("valkey"),
        LibraryRival.kind(
            "sofajraft",
            "io.apexkv.rivals.SofaServer",
            "three JVMs of SOFAJRaft, synced, reads by ReadIndex, ApexKV's frames to the leader"),
        LibraryRival.kind(
            "ratis",
            "io.apexkv.rivals.RatisServer",
            "three JVMs of Apache Ratis, synced, linearizable reads, ApexKV's frames to the"
                + " leader"),
        ReplicatedRedis.kind(true),
        ReplicatedRedis.kind(false));
  }
}
