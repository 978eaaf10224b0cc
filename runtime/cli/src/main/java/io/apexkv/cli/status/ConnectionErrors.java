package io.apexkv.cli.status;

import io.apexkv.admin.NodeProbe;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.List;

/** Distinguishes TLS and authentication failures from unreachable nodes, and suggests a fix. */
final class ConnectionErrors {

  private ConnectionErrors() {}

  /**
   * Checks the probe results when no node returned a description.
   *
   * @throws UserMistake with the first TLS or authentication failure
   */
  static void requireNoRefusal(
      List<String> addresses, List<NodeProbe.Answer> answers, int exitCode) {
    for (int i = 0; i < answers.size(); i++) {
      if (answers.get(i) instanceof NodeProbe.Answer.Silent(String reason)
          && (ErrorWord.REFUSED.matches(reason) || ErrorCause.TLS_FAILED.matches(reason))) {
        throw new UserMistake(exitCode, addresses.get(i) + ": " + reason + ".", remedy(reason));
      }
    }
  }

  private static String remedy(String reason) {
    if (ErrorCause.TLS_REQUIRED.matches(reason)
        || ErrorCause.CERTIFICATE_REQUIRED.matches(reason)) {
      return "Give --cacert, --cert and --key, or --cluster-key; see docs/guides/tls.md.";
    }
    if (ErrorWord.REFUSED.matches(reason)) {
      return "Give a valid --token-file, --user or --cluster-key; see docs/guides/users.md.";
    }
    // The JDK distinguishes TLS failures only by their messages.
    if (reason.contains("unrecognized SSL message")) {
      return "That node has no TLS. Leave out the options for it, and variables like APEX_CACERT.";
    }
    if (reason.contains("subject alternative") || reason.contains("No name matching")) {
      return "Dial a host that is in the node's certificate, or add this one: ./apex certs --help";
    }
    return reason.contains("fatal alert")
        ? "Check that the node has a --tls-cert, and that yours is valid and from its CA."
        : "Check that --cacert or --cluster-key is this cluster's, and that the node's"
            + " certificate has not expired.";
  }
}
