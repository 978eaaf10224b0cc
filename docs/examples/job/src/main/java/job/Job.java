package job;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FencedException;
import io.apexkv.client.LeaderElection;
import io.apexkv.client.Lock;

/** A scheduled job that only the leader runs. */
final class Job implements Runnable, AutoCloseable {
  private final LeaderElection election;
  private final Runnable work;

  Job(ApexClient client, Runnable work) {
    election = client.leaderElection("{job}:leader");
    this.work = work;
  }

  @Override
  public void run() {
    election.leadership().ifPresent(this::runAsLeader);
  }

  private void runAsLeader(Lock leadership) {
    try {
      work.run(); // a pause here can cost the leadership

      long run = leadership.fenced().increment("{job}:runs", 1);
      IO.println("run " + run + " with token " + leadership.token());
    } catch (FencedException deposed) {
      IO.println("fenced with token " + leadership.token());
    } catch (RuntimeException failed) { // it would cancel the schedule
      IO.println("failed: " + failed);
    }
  }

  @Override
  public void close() {
    election.close();
  }
}
