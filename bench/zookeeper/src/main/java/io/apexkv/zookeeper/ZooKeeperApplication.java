package io.apexkv.zookeeper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;

/** An embedded ZooKeeper, which syncs its log by default, and Curator's reentrant locks. */
public final class ZooKeeperApplication {
  private ZooKeeperApplication() {}

  public static void main(String[] args) throws Exception {
    Path directory = Files.createDirectories(Path.of(args[0]));
    int index = Integer.parseInt(args[1]);
    int servers = (args.length - 2) / 3;
    String clientPort = args[2 + 3 * index];
    Properties config = new Properties();
    config.putAll(
        Map.of(
            "dataDir",
            directory.toString(),
            "clientPortAddress",
            "127.0.0.1",
            "clientPort",
            clientPort,
            "admin.enableServer",
            "false",
            "tickTime",
            "2000",
            "initLimit",
            "10",
            "syncLimit",
            "5"));
    if (servers > 1) {
      Files.writeString(directory.resolve("myid"), Integer.toString(index + 1));
      for (int id = 1; id <= servers; id++) {
        config.setProperty("server." + id, "127.0.0.1:" + args[3 * id] + ":" + args[3 * id + 1]);
      }
    }
    ZooKeeperServerEmbedded.builder()
        .baseDir(directory)
        .configuration(config)
        .build()
        .start(60_000);
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString("127.0.0.1:" + clientPort)
            .ensembleTracker(false)
            .retryPolicy(new RetryNTimes(10, 100))
            .build();
    client.start();
    LockLoad.serve(
        name -> {
          InterProcessMutex lock = new InterProcessMutex(client, "/" + name);
          return () -> {
            lock.acquire();
            lock.release();
          };
        });
  }
}
