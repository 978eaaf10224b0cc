package io.apexkv.etcd.service;

/** Flow control for a stream: limits in-flight requests, and pauses while it is not writable. */
final class RequestWindow {

  private static final int MAX_IN_FLIGHT = 256;

  private final EtcdCall<?> call;
  private int inFlight;
  private boolean hasAsked = true;

  RequestWindow(EtcdCall<?> call) {
    this.call = call;
  }

  void taken() {
    inFlight++;
    hasAsked = false;
    askIfFree();
  }

  void answered() {
    inFlight--;
    askIfFree();
  }

  boolean isEmpty() {
    return inFlight == 0;
  }

  private void askIfFree() {
    if (hasAsked || inFlight >= MAX_IN_FLIGHT) {
      return;
    }
    if (call.output.accepts(/* isSmall= */ true)) { // other calls never hold up a lease renewal
      hasAsked = true;
      call.later(call.output::askForRequest); // the transport may deliver synchronously
    } else {
      call.output.block(this::askIfFree);
    }
  }
}
