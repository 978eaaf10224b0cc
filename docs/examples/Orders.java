import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import java.util.Optional;

void main(String[] addresses) {
  try (ApexClient client = ApexClient.connect(addresses[0])) {
    client.put("order:{ada}:001", "tea");
    client.put("order:{ada}:002", "milk");
    client.put("order:{ada}:003", "bread");
    client.put("order:{bob}:001", "rice");

    // A stream merges all groups, and reads further pages as it needs them.
    IO.println(client.keys("order:").count() + " orders");
    client.scan(Scan.prefix("order:").backwards().limit(2)).forEach(IO::println);

    // Ada's orders are in one group. Each page shows them as they were at one moment.
    Optional<Scan> scan = Optional.of(Scan.prefix("order:{ada}:").limit(2));
    long group = client.groups(scan.get()).getFirst();
    while (scan.isPresent()) {
      Page page = client.scanPage(group, scan.get());
      IO.println("page: " + page.items());
      scan = scan.get().after(page);
    }
  }
}
