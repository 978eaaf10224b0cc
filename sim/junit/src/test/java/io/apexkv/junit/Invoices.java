package io.apexkv.junit;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.Lock;

/** The code of the guide docs/guides/testing.md. */
@SuppressWarnings({"try", "UnusedVariable"}) // the unused lock is the bug
// begin: application
record Invoices(ApexClient client) {

  int nextNumber() {
    while (true) {
      try (Lock lock = client.lock("{invoice}:lock")) {
        int next = Integer.parseInt(client.get("{invoice}:last").orElse("0")) + 1;
        client.put("{invoice}:last", "" + next);
        return next;
      } catch (ApexException unavailable) {
        // try again
      }
    }
  }
}
// end
