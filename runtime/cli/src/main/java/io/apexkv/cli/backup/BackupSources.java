package io.apexkv.cli.backup;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.cli.status.PermissionErrors;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.GroupReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/** The nodes of one cluster. One of them is asked until it fails, and then the next one. */
final class BackupSources implements AutoCloseable {

  /** A node answers within this time, or never. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(5);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  /** The present node can't help now. An {@link IOException} is about the local disk instead. */
  static final class SourceFailed extends Exception {
    SourceFailed(String reason) {
      super(reason);
    }
  }

  /** A part of the backup that can be done again at another node. */
  interface BackupStep<T> {
    T run() throws SourceFailed, IOException;
  }

  private final List<String> addresses;
  private final Duration timeout;
  private int present;
  private @Nullable NodeConnection connection;

  /** What the first node told; all others must be of its cluster. */
  private @Nullable ClusterDescription first;

  BackupSources(List<String> addresses, Duration timeout) {
    this.addresses = new ArrayList<>(new LinkedHashSet<>(addresses));
    this.timeout = timeout;
  }

  /**
   * Runs a step until it succeeds.
   *
   * @param what the step does, to follow "can't"
   * @throws UserMistake if it failed at every node, and for as long as the timeout
   */
  <T> T retry(String what, BackupStep<T> step) throws IOException {
    Map<String, String> failures = new TreeMap<>();
    long beganNanos = System.nanoTime();
    while (true) {
      try {
        return step.run();
      } catch (SourceFailed failed) {
        PermissionErrors.throwIfDenied(failed.getMessage());
        String address = addresses.get(present);
        failures.put(address, address + ": " + failed.getMessage() + ".");
      }
      if (failures.size() == addresses.size() && isOverdue(beganNanos)) {
        throw new UserMistake(
            ExitCodes.FAILED,
            "can't " + what + ", so no backup was written. " + String.join(" ", failures.values()),
            "A backup needs a majority of the nodes. Check them with 'apex status', then try"
                + " again.");
      }
      close();
      present = (present + 1) % addresses.size();
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
    }
  }

  /** Whether the timeout has passed since a moment of {@link System#nanoTime}. */
  boolean isOverdue(long beganNanos) {
    return System.nanoTime() - beganNanos > timeout.toNanos();
  }

  /** The cluster as the first node described it. */
  ClusterDescription describe() throws SourceFailed {
    connected();
    return Objects.requireNonNull(first);
  }

  /** A map with every change that was acknowledged before this call. */
  ClusterMap map() throws SourceFailed {
    try {
      NodeConnection node = connected();
      AnswerFrame index = node.ask(ClientCommand.READ_INDEX, ClusterMap.GROUP);
      if (index.code() == ClientAnswer.INDEX) {
        awaitMap(index.payload().getLong(0));
      } else if (ErrorWord.of(index.message()) != ErrorWord.WRONG_GROUP) { // else never changed
        throw new SourceFailed(index.message());
      }
      return node.map().map();
    } catch (IOException failed) {
      throw new SourceFailed(String.valueOf(failed.getMessage()));
    }
  }

  private void awaitMap(long index) throws SourceFailed {
    for (long beganNanos = System.nanoTime(); ; LockSupport.parkNanos(RETRY_PAUSE.toNanos())) {
      ByteBuffer answer = ask(ClientCommand.GET_GROUP, ClientAnswer.GROUP, ClusterMap.GROUP);
      GroupReport group = answer == null ? null : GroupReport.decode(answer, 0, answer.limit());
      if (group != null
          && group.commitIndex() >= index
          && (group.troubles() & (GroupReport.STALLED | GroupReport.LOADING)) == 0) {
        return;
      }
      if (System.nanoTime() - beganNanos > ANSWER_TIME.toNanos()) {
        throw new SourceFailed("it lacks the newest map of the cluster");
      }
    }
  }

  /** Asks the present node; returns the payload of the expected answer, or null for NOT_FOUND. */
  @Nullable
  ByteBuffer ask(int command, int expected, long... fields) throws SourceFailed {
    AnswerFrame answer;
    try {
      answer = connected().ask(command, fields);
    } catch (IOException failed) {
      throw new SourceFailed(String.valueOf(failed.getMessage()));
    }
    if (answer.code() == ClientAnswer.ERROR) {
      ByteBuffer message = answer.payload().position(Integer.BYTES);
      throw new SourceFailed(StandardCharsets.US_ASCII.decode(message).toString());
    }
    if (answer.code() != expected && answer.code() != ClientAnswer.NOT_FOUND) {
      throw new SourceFailed("it gave answer " + answer.code() + ", expected " + expected);
    }
    return answer.code() == expected ? answer.payload() : null;
  }

  private NodeConnection connected() throws SourceFailed {
    if (connection == null) {
      try {
        connection = AdminClient.of(addresses.get(present), ANSWER_TIME).connect();
        learn(connection.describe());
      } catch (IOException failed) {
        throw new SourceFailed(String.valueOf(failed.getMessage()));
      }
    }
    return connection;
  }

  private void learn(ClusterDescription told) throws SourceFailed {
    if (first == null) {
      first = told;
      for (ClusterDescription.Member member : told.members()) {
        if (!addresses.contains(member.address()) && Address.problem(member.address()) == null) {
          addresses.add(member.address());
        }
      }
    } else if (!ToldIdentity.of(first).admits(ToldIdentity.of(told))) {
      throw new SourceFailed("a node of another cluster answers there");
    } else if (!ToldIdentity.of(first).isSure()) {
      first = told;
    }
  }

  @Override
  public void close() throws IOException {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
