package example;

import io.apexkv.sim.guest.NodeContext;

/** It tells others only what is on its disk. */
public class MendedCounter extends Counter {

  public MendedCounter(NodeContext<Message> node) {
    super(node);
  }

  @Override
  void sync(Runnable then) {
    node.file().sync(then);
  }
}
