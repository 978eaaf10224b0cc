package io.apexkv.kernel.swim;

import java.util.List;

/**
 * What one node's gossip says of a server.
 *
 * @param suspectMillis how long ago it was first accused; 0 if nobody accuses it
 * @param accusers up to three servers whose probes it did not answer, ascending. A server that is
 *     alive has accusers if only its connection works, or until it has refuted them
 */
public record Opinion(int server, State state, long suspectMillis, List<Integer> accusers) {

  /** How a server seems. */
  public enum State {
    /** Nobody accuses it, or this node has heard it on its connection since. */
    ALIVE,
    /** It is accused, and has not refuted that yet. */
    SUSPECT,
    /** Its time to refute is over, and it did not answer this node's own probes. */
    DEAD
  }

  public Opinion {
    accusers = List.copyOf(accusers);
  }
}
