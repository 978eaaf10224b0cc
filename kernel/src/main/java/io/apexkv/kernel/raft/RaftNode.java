package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.log.EntryTail;
import io.apexkv.kernel.raft.log.LogReads;

/**
 * What all groups of a node share.
 *
 * @param config the node's configuration
 * @param seed where election timeouts come from; may be the same on all nodes
 * @param tail the newest entries of all groups
 * @param outbox where messages are written
 * @param reads how entries that left memory are read back
 * @param transfer how a state gets to a replica whose next entries are gone
 * @param room what the disk takes
 * @param listener who hears of changed roles
 * @param active the groups that the next flush visits
 * @param answering the groups that owe an answer to a heartbeat, though they {@linkplain Rest rest}
 * @param led the groups that this node leads
 * @param timers by group: when it next needs time
 * @param clock what the groups know of time
 * @param memory what they know of memory
 */
record RaftNode(
    Config config,
    long seed,
    EntryTail tail,
    Outbox outbox,
    LogReads reads,
    SnapshotTransfer transfer,
    DiskRoom room,
    RaftListener listener,
    GroupSet active,
    GroupSet answering,
    GroupSet led,
    TimerQueue timers,
    NodeClock clock,
    NodeMemory memory) {}
