import io.apexkv.client.ApexClient;
import io.apexkv.client.FencedException;
import io.apexkv.client.Lock;

void main(String[] addresses) {
  try (ApexClient client = ApexClient.connect(addresses[0])) {
    ApexClient sleeper;
    try (Lock first = client.lock("{report}:lock")) {
      sleeper = first.fenced();
      sleeper.put("{report}:text", "first draft");
    }
    try (Lock second = client.lock("{report}:lock")) {
      second.fenced().put("{report}:text", "final text");
      sleeper.put("{report}:text", "second draft"); // it has not noticed that its turn is over
    } catch (FencedException refused) {
      IO.println(refused.getMessage());
    }
    IO.println(client.get("{report}:text").orElseThrow());
  }
}
