package io.apexkv.tools.etcdsim;

/** Injects faults into nodes and endpoints, several at a time, until the simulation ends. */
final class Nemesis {

  /** Longer than any timeout of an endpoint. */
  private static final int LONG_MILLIS = 15_000;

  private final Simulation sim;

  Nemesis(Simulation sim) {
    this.sim = sim;
    next();
  }

  private void next() {
    sim.after(
        sim.random.nextInt(1_500),
        () -> {
          if (!sim.isEnding) {
            strike(sim.oneIn(6) ? LONG_MILLIS : sim.upTo(3_000));
            next();
          }
        });
  }

  private void strike(long millis) {
    SimulatedEndpoint endpoint = sim.anyEndpoint();
    int leader = Math.max(1, sim.cluster.leader());
    switch (sim.random.nextInt(12)) {
      case 0 -> breakFor(millis, () -> sim.cluster.kill(leader));
      case 1 -> breakFor(millis, () -> sim.cluster.pause(leader));
      case 2 -> breakFor(millis, () -> sim.cluster.partition(leader));
      case 3 -> breakFor(millis, endpoint::isolate);
      case 4 -> sim.cluster.losePower();
      case 5 -> endpoint.loseNextAnswers();
      case 6 -> endpoint.pause(millis);
      case 7 -> restart(endpoint);
      case 8 -> sim.audit.compact();
      default -> endpoint.pauseOneClient(millis);
    }
  }

  private void breakFor(long millis, Runnable fault) {
    fault.run();
    sim.after(millis, sim.cluster::heal);
  }

  private void restart(SimulatedEndpoint endpoint) {
    if (sim.oneIn(2)) {
      endpoint.services.stop();
    }
    sim.within(
        500,
        () -> {
          if (!endpoint.isKilled) {
            endpoint.kill();
            sim.within(
                1_000,
                () ->
                    sim.endpoints.set(
                        endpoint.number, new SimulatedEndpoint(sim, endpoint.number)));
          }
        });
  }
}
