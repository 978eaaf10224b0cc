package io.apexkv.zookeeper;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FencedLock;
import io.apexkv.embedded.ApexNode;
import io.apexkv.embedded.ApexNodeBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An embedded ApexKV node with its defaults, and reentrant locks. */
public final class ApexApplication {
  private ApexApplication() {}

  public static void main(String[] args) {
    List<String> members = new ArrayList<>();
    for (int port = 2; port < args.length; port += 3) {
      members.add("127.0.0.1:" + args[port]);
    }
    ApexNodeBuilder node = ApexNode.builder(Path.of(args[0]));
    if (members.size() > 1) {
      node.address(members.get(Integer.parseInt(args[1]))).members(String.join(",", members));
    }
    ApexClient client = node.start().client();
    LockLoad.serve(
        name -> {
          FencedLock lock = client.reentrantLock(name);
          return () -> cycle(lock);
        });
  }

  @SuppressWarnings("LockNotBeforeTry")
  private static void cycle(FencedLock lock) {
    lock.lock();
    lock.unlock();
  }
}
