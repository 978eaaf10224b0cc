package io.apexkv.ycsb;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reference-counted clients, one per address, which threads share as in an application. */
final class SharedClients<C> {

  private record Use<C>(C client, int users) {}

  private final Function<String, C> connect;
  private final Consumer<C> close;
  private final Map<String, Use<C>> uses = new HashMap<>();

  SharedClients(Function<String, C> connect, Consumer<C> close) {
    this.connect = connect;
    this.close = close;
  }

  synchronized C acquire(String servers) {
    Use<C> use = uses.get(servers);
    use =
        use == null
            ? new Use<>(connect.apply(servers), 1)
            : new Use<>(use.client(), use.users() + 1);
    uses.put(servers, use);
    return use.client();
  }

  /** The last user closes the client. */
  synchronized void release(String servers) {
    Use<C> use = uses.remove(servers);
    if (use != null && use.users() > 1) {
      uses.put(servers, new Use<>(use.client(), use.users() - 1));
    } else if (use != null) {
      close.accept(use.client());
    }
  }
}
