package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.AnswerOrder;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.ForwardAnswers;
import io.apexkv.kernel.clients.ForwardLink;
import io.apexkv.kernel.clients.ReplyQueue;
import io.apexkv.kernel.route.Forwards;
import java.nio.ByteBuffer;

/** Client connections: admission control, response ordering and forwarding to leaders. */
final class ClientSubsystem {

  final ForwardLink link;
  final ReplyQueue replies;
  final Admission admission;
  final ForwardAnswers forwardAnswers;
  final KeptFrames kept;
  final AnswerOrder order;
  final Answers answers;
  final ByteBuffer scratch;
  final Forwards forwards;

  ClientSubsystem(NodeContext node, RaftSubsystem raft) {
    Config config = node.config();
    MemoryPools pools = node.pools();
    KernelClock clock = node.clock();
    link = new ForwardLink(config, raft.outbox);
    replies = new ReplyQueue(config.memory(), pools.replyChunks());
    admission = new Admission(config, clock, pools, replies, link);
    forwardAnswers = new ForwardAnswers(link, config.memory());
    kept = new KeptFrames(config.memory(), pools.keptChunks());
    order = new AnswerOrder(clock, admission, replies, kept);
    answers = new Answers(replies, order, forwardAnswers, config.node());
    scratch = ByteBuffer.allocate(2 * config.limits().maxValueBytes() + Limits.MAX_KEY_BYTES + 128);
    forwards =
        new Forwards(
            config, clock, node.life(), raft.groups, link, kept, scratch, admission, answers);
  }

  void peerDown(int peer) {
    link.peerDown(peer);
    forwardAnswers.peerDown(peer);
    forwards.peerDown(peer);
  }

  boolean isIdle() {
    return admission.isIdle() && forwardAnswers.isIdle();
  }
}
