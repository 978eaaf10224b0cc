package io.apexkv.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReceiveBudgetTest {
  @Test
  void interleavedUploadsLoseOnlyTheExcess() {
    List<Channel> uploads = Stream.<Channel>generate(EmbeddedChannel::new).limit(4).toList();
    List<Integer> evicted = new ArrayList<>();
    var budget = new ReceiveBudget(300, each -> evicted.add(uploads.indexOf(each)));
    for (int frame = 0; frame < 2; frame++) {
      uploads.forEach(each -> budget.charge(each, 100));
    }
    assertEquals(List.of(0), evicted);

    budget.charge(uploads.getFirst(), 0);
    budget.charge(uploads.getFirst(), 100);
    assertEquals(List.of(0, 1), evicted, "the channel's next message counts again");
  }
}
