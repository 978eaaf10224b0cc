import io.apexkv.client.ApexClient;
import io.apexkv.client.Item;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;

void main(String[] addresses) {
  try (ApexClient client = ApexClient.connect(addresses[0])) {
    // The part in braces keeps both accounts in one group.
    client.transact(new Transaction().put("{bank}:ada", "100").put("{bank}:bob", "0"));
    IO.println(transfer(client, 70));
    IO.println(transfer(client, 70));
  }
}

String transfer(ApexClient client, long amount) {
  while (true) {
    Item ada = client.getItem("{bank}:ada").orElseThrow();
    if (Long.parseLong(ada.text()) < amount) {
      return "ada has only " + ada.text();
    }
    TransactionResult result =
        client.transact(
            new Transaction()
                .ifVersion("{bank}:ada", ada.version())
                .increment("{bank}:ada", -amount)
                .increment("{bank}:bob", amount));
    if (result.succeeded()) { // else somebody else was faster: read again
      return "ada has " + result.get(0).number() + ", bob has " + result.get(1).number();
    }
  }
}
