package io.apexkv.cli.users;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnection.AnswerFrame;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads and changes the users of a cluster. */
public final class UserClient {

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** One node's user table, or the error from fetching it. */
  private record NodeResponse(@Nullable UserReport report, String error) {
    boolean isRefusal() {
      return ErrorWord.of(error) == ErrorWord.REFUSED;
    }
  }

  /** The given addresses, followed by the other servers. */
  private final List<String> addresses;

  private final List<ClusterDescription.Member> members;
  private final ClusterDescription cluster;
  private int addressIndex;

  /**
   * @param answering nodes of one cluster, at least 1
   */
  public UserClient(List<String> answering) {
    cluster =
        answering.stream()
            .flatMap(
                address ->
                    AdminClient.of(address, RESPONSE_TIMEOUT)
                        .tryCall(NodeConnection::describe)
                        .stream())
            .findFirst()
            .orElseThrow(
                () -> new UserMistake(ExitCodes.FAILED, "no node answers any more.", "Try again."));
    members = cluster.members();
    addresses =
        Stream.concat(answering.stream(), members.stream().map(ClusterDescription.Member::address))
            .distinct()
            .toList();
  }

  /** The addresses of all servers. */
  List<String> servers() {
    return members.stream().map(ClusterDescription.Member::address).toList();
  }

  /** An address of a server may lead to another cluster by now. */
  private void requireSameCluster(NodeConnection node) throws IOException {
    if (!ToldIdentity.of(cluster).admits(ToldIdentity.of(node.describe()))) {
      throw new IOException("a node of another cluster answers there");
    }
  }

  private NodeResponse ask(String address) {
    try (NodeConnection node = AdminClient.of(address, READ_TIMEOUT).connect()) {
      requireSameCluster(node);
      return new NodeResponse(node.users(), "");
    } catch (IOException failed) {
      return new NodeResponse(null, String.valueOf(failed.getMessage()));
    }
  }

  /**
   * The latest user table on any server. Older releases have no users.
   *
   * @throws UserMistake if no server responds in time
   */
  public UserReport newest() {
    return newest(System.nanoTime());
  }

  private UserReport newest(long beganNanos) {
    while (true) {
      List<NodeResponse> answers = AdminClient.fanOut(addresses, this::ask);
      Optional<UserReport> best =
          answers.stream()
              .flatMap(response -> Stream.ofNullable(response.report()))
              .max(Comparator.comparingLong(UserReport::version));
      if (best.isPresent()) {
        return best.get();
      }
      for (NodeResponse response : answers) {
        if (ErrorWord.of(response.error()) == ErrorWord.UNSUPPORTED) {
          return new UserReport(0, true, UserTable.OPEN);
        }
        if (response.isRefusal()) {
          throw refusal(
              response.error(), "Log in as an admin: --token-file FILE, or --cluster-key FILE.");
        }
      }
      pause(beganNanos, "read the users", answers.getFirst().error());
    }
  }

  private static UserMistake refusal(String message, String remedy) {
    return new UserMistake("the cluster refuses: " + ErrorWord.sentence(message) + ".", remedy);
  }

  private static void pause(long beganNanos, String what, String error) {
    if (System.nanoTime() - beganNanos > CHANGE_TIMEOUT.toNanos()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "can't " + what + " within " + CHANGE_TIMEOUT.toSeconds() + " s: " + error + ".",
          "Check the nodes with 'apex status', and the users with 'apex user list'.");
    }
    LockSupport.parkNanos(PAUSE.toNanos());
  }

  /**
   * Applies a function to the latest user table with compare-and-swap, retrying on conflict.
   *
   * @return the servers that have not confirmed in time that they persisted the new table
   * @throws UserMistake if the cluster rejects the change, or on timeout
   */
  public List<ClusterDescription.Member> change(UnaryOperator<UserTable> change) {
    long beganNanos = System.nanoTime();
    Set<UserTable> sent = new HashSet<>();
    while (true) {
      UserReport last;
      try {
        last = newest(beganNanos);
      } catch (UserMistake failed) {
        throw sent.isEmpty() || failed.exitCode() == ExitCodes.FAILED
            ? failed
            : lockedOut("may be");
      }
      UserTable next = sent.contains(last.table()) ? last.table() : change.apply(last.table());
      if (next.equals(last.table())) {
        return lagging(last.version());
      }
      sent.add(next);
      String error = send(UserCodec.encodeChange(last.version(), next));
      if (error.isEmpty()) {
        return lagging(last.version() + 1);
      }
      pause(beganNanos, "change the users", error);
    }
  }

  /** Sends a change. Returns why it may not have taken effect; empty on success. */
  private String send(ByteBuffer change) {
    try (NodeConnection node =
        AdminClient.of(addresses.get(addressIndex), RESPONSE_TIMEOUT).connect()) {
      requireSameCluster(node);
      AnswerFrame answer = node.ask(ClientCommand.SET_USERS, change);
      ErrorWord word = answer.code() == ClientAnswer.ERROR ? ErrorWord.of(answer.message()) : null;
      if (word == ErrorWord.REFUSED || word == ErrorWord.TOO_LARGE) {
        throw refusal(answer.message(), "Nothing was changed.");
      }
      if (answer.code() == ClientAnswer.ERROR) {
        throw new IOException(answer.message());
      }
      return answer.code() == ClientAnswer.OK ? "" : "somebody else changes them too";
    } catch (IOException failed) {
      addressIndex = (addressIndex + 1) % addresses.size();
      return String.valueOf(failed.getMessage());
    }
  }

  /** A node rejects the caller if the change revoked its permissions, but also if the node lags. */
  private List<ClusterDescription.Member> lagging(long version) {
    long beganNanos = System.nanoTime();
    List<ClusterDescription.Member> lagging = members;
    while (true) {
      List<ClusterDescription.Member> asked = lagging;
      List<NodeResponse> answers = AdminClient.fanOut(asked, member -> ask(member.address()));
      lagging =
          IntStream.range(0, asked.size())
              .filter(i -> !hasPersisted(answers.get(i).report(), version))
              .mapToObj(asked::get)
              .toList();
      boolean isOver = System.nanoTime() - beganNanos > CONFIRM_TIMEOUT.toNanos();
      if (lagging.size() == members.size()
          && answers.stream().anyMatch(NodeResponse::isRefusal)
          && (isOver || answers.stream().allMatch(response -> response.report() == null))) {
        throw lockedOut("is");
      }
      if (lagging.isEmpty() || isOver) {
        return lagging;
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private static UserMistake lockedOut(String certainty) {
    return new UserMistake(
        AuthSubcommand.LAGS,
        "the change " + certainty + " made. It takes your own rights, so no node can confirm it.",
        "Log in as another admin, or with --cluster-key FILE, and run this again.");
  }

  private static boolean hasPersisted(@Nullable UserReport report, long version) {
    return report != null && report.isKept() && report.version() >= version;
  }
}
