package io.apexkv.sim.network;

/** Sees each frame at the end of its way. It may look but must change nothing. */
public interface FrameListener {

  /** What became of a frame between servers. */
  enum Fate {
    /** Its receiver has it. */
    ARRIVED,
    /** A fault dropped it. */
    DROPPED,
    /** A partition was in its way. */
    CUT_OFF,
    /** Its connection had ended before. */
    CONNECTION_LOST
  }

  /**
   * A frame between servers has arrived, or has not.
   *
   * @param sentNanos when it left
   */
  void peerFrame(int from, int to, long sentNanos, byte[] frame, Fate fate);

  /** A client sends a request to a node. */
  void requestSent(ClientConnection connection, byte[] frame);

  /** A node's answer has reached a client, which has not looked at it yet. */
  void answerArrived(ClientConnection connection, byte[] frame);

  /** A client has closed a connection, or has noticed its loss. */
  void connectionClosed(ClientConnection connection);
}
