package io.apexkv.etcd.service;

/**
 * Takes the requests of a stream only while few are unanswered, and the caller reads its replies.
 */
final class RequestWindow {

  private static final int MOST_OPEN = 256;

  private final EtcdCall<?> call;
  private int open;
  private boolean hasAsked = true;

  RequestWindow(EtcdCall<?> call) {
    this.call = call;
    call.onReady = this::askIfFree;
  }

  void taken() {
    open++;
    hasAsked = false;
    askIfFree();
  }

  void answered() {
    open--;
    askIfFree();
  }

  boolean isEmpty() {
    return open == 0;
  }

  private void askIfFree() {
    if (!hasAsked && open < MOST_OPEN && call.isReady()) {
      hasAsked = true;
      call.later(call::askForRequest); // the port may deliver at once
    }
  }
}
