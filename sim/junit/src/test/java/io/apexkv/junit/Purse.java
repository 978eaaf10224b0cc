package io.apexkv.junit;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;

/** The code of the guide docs/guides/testing.md: money that somebody owns. */
record Purse(ApexClient client, String owner) {

  // begin: ordinary
  void receive(int amount) {
    for (int attempt = 1; attempt <= 3; attempt++) {
      try {
        String before = client.get(owner).orElse(null);
        int sum = before == null ? amount : Integer.parseInt(before) + amount;
        if (client.compareAndSet(owner, before, Integer.toString(sum))) {
          return;
        }
      } catch (ApexException noAnswer) {
        // try again
      }
    }
  }

  // end

  // begin: careful
  /** A value is "sum payment": the payment that came last. */
  void receive(int amount, String payment) {
    while (true) {
      try {
        String before = client.get(owner).orElse(null);
        if (before != null && before.endsWith(" " + payment)) {
          return; // an earlier try was applied
        }
        int sum = before == null ? amount : Integer.parseInt(before.split(" ")[0]) + amount;
        if (client.compareAndSet(owner, before, sum + " " + payment)) {
          return;
        }
      } catch (ApexException noAnswer) {
        // try again: now that does no harm
      }
    }
  }
  // end
}
