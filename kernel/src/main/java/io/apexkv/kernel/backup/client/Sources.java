package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.backup.client.BackupNetwork.Connection;
import io.apexkv.kernel.backup.client.BackupNetwork.Response;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The nodes of a backup. One is asked until it fails, and then the next one. */
final class Sources {
  private final BackupNetwork network;
  private final Consumer<String> onFailure;

  /** By address: the last failure in the current step. */
  private final TreeMap<String, String> failures = new TreeMap<>();

  private String address;
  private @Nullable Connection connection;

  /** {@code onFailure} gets the reason if a request fails, in place of the request's callback. */
  Sources(BackupNetwork network, Consumer<String> onFailure) {
    this.network = network;
    this.onFailure = onFailure;
    address = network.addresses().getFirst();
  }

  String address() {
    return address;
  }

  /** Passes on the payload of the expected response, or null for NOT_FOUND. */
  void ask(int command, int expected, Consumer<@Nullable ByteBuffer> then, long... fields) {
    connection = connection == null ? network.connect(address) : connection;
    connection.ask(command, response -> receive(response, expected, then), fields);
  }

  private void receive(Response response, int expected, Consumer<@Nullable ByteBuffer> then) {
    if (response.code() == expected || response.code() == ClientAnswer.NOT_FOUND) {
      then.accept(response.code() == expected ? response.payload() : null);
    } else if (response.code() == ClientAnswer.ERROR || response.code() < 0) {
      fail(response.message());
    } else {
      fail("it gave answer " + response.code() + ", expected " + expected);
    }
  }

  /** Ends the current attempt, because the current node can't help. */
  void fail(String reason) {
    failures.put(address, " " + address + ": " + reason + ".");
    failOver();
    onFailure.accept(reason);
  }

  void failOnChecksum(long group, String file) {
    network.checksumFailed(group);
    fail(file + " arrived with a wrong checksum");
  }

  void failOver() {
    disconnect();
    List<String> all = network.addresses();
    address = all.get((all.indexOf(address) + 1) % all.size());
  }

  boolean haveAllFailed() {
    return failures.keySet().containsAll(network.addresses());
  }

  /** A sentence for each node that has failed, each after a space. */
  String failures() {
    return String.join("", failures.values());
  }

  void forgetFailures() {
    failures.clear();
  }

  void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
