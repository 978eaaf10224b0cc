package io.apexkv.sim.world;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.PlannedDamage;
import java.nio.ByteBuffer;

/** Two observers of one world. If the second one throws, the first one has seen the event. */
record BothObservers(WorldObserver first, WorldObserver second) implements WorldObserver {

  @Override
  public void booted(SimNode node) {
    first.booted(node);
    second.booted(node);
  }

  @Override
  public void flushed(SimNode node) {
    first.flushed(node);
    second.flushed(node);
  }

  @Override
  public void spins(SimNode node, int emptyFlushes) {
    first.spins(node, emptyFlushes);
    second.spins(node, emptyFlushes);
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    first.sent(node, peer, frames, offset, length);
    second.sent(node, peer, frames, offset, length);
  }

  @Override
  public void sentDatagram(SimNode node, int peer, ByteBuffer payload, int offset, int length) {
    first.sentDatagram(node, peer, payload, offset, length);
    second.sentDatagram(node, peer, payload, offset, length);
  }

  @Override
  public void replied(SimNode node, ByteBuffer frame, int offset) {
    first.replied(node, frame, offset);
    second.replied(node, frame, offset);
  }

  @Override
  public void answered(SimNode node, ByteBuffer request, ByteBuffer answer) {
    first.answered(node, request, answer);
    second.answered(node, request, answer);
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long one, long two) {
    first.traced(node, event, group, one, two);
    second.traced(node, event, group, one, two);
  }

  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    first.becameDurable(node, file, offset, length);
    second.becameDurable(node, file, offset, length);
  }

  @Override
  public void synced(SimNode node, FileId file) {
    first.synced(node, file);
    second.synced(node, file);
  }

  @Override
  public void halted(SimNode node, String message) {
    first.halted(node, message);
    second.halted(node, message);
  }

  @Override
  public void dying(SimNode node, Subject subject, boolean losesPower) {
    first.dying(node, subject, losesPower);
    second.dying(node, subject, losesPower);
  }

  @Override
  public void died(SimNode node) {
    first.died(node);
    second.died(node);
  }

  @Override
  public void damaged(SimNode node, PlannedDamage damage, SectorRange spot) {
    first.damaged(node, damage, spot);
    second.damaged(node, damage, spot);
  }

  @Override
  public void struck(Fault fault, int nodes) {
    first.struck(fault, nodes);
    second.struck(fault, nodes);
  }

  @Override
  public void struckLate(Fault fault, int nodes) {
    first.struckLate(fault, nodes);
    second.struckLate(fault, nodes);
  }
}
