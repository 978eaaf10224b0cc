'use strict';

const { Link } = require('./link');
const { partitionOf } = require('./placement');

/** What the client knows of the cluster, and so where a request goes. A wrong leader costs a REDIRECT. */
class Topology {
  /** The id of the cluster that the client belongs to; null until that is known. */
  cluster = null;

  /** The group of each partition; null while it is not known. */
  placement = null;

  /** By group: the link to its last known leader. */
  leaders = new Map();

  #newLink;
  #links = new Map(); // by address
  #seeds; // the links to the addresses that the user gave
  #members = new Map(); // by node
  #newestNode = 0;
  #seedTurn = 0;

  constructor(seeds, settings, linkOwner) {
    this.#newLink = (address) => new Link(address, settings, linkOwner);
    this.#seeds = seeds.map((address) => this.linkTo(address));
  }

  get links() {
    return [...this.#links.values()];
  }

  /** The links to seeds and members. */
  get nodes() {
    return [...new Set([...this.#seeds, ...this.#members.values()])];
  }

  /**
   * The message of a node that keeps refusing the login, while no node is connected.
   * @return {string | null}
   */
  get lockout() {
    if (this.links.some((link) => link.isOpen)) return null;
    return this.nodes.find((link) => link.lockout !== null)?.lockout ?? null;
  }

  /** Whether the client has no cluster, and may connect to none of its seeds. */
  get isBeyondLoopback() {
    return this.cluster === null && this.#seeds.every((seed) => seed.isBeyondLoopback);
  }

  linkTo(address) {
    if (!this.#links.has(address)) this.#links.set(address, this.#newLink(address));
    return this.#links.get(address);
  }

  isSeed(link) {
    return this.#seeds.includes(link);
  }

  /** Whether it can tell if the node at an address, if any, is of the right cluster. Only a seed says which that is. */
  canJudge(address) {
    return address === undefined || this.cluster !== null || this.#seeds.some((seed) => seed.address === address);
  }

  /** Takes a description over. Its leaders count only where none is known. */
  learn({ cluster, placement, members, groups }) {
    this.cluster = cluster;
    this.placement = [...placement];
    // A server that joins gets a higher id than all before it. A node that has left does not know of it.
    const newestNode = Math.max(...members.map(({ node }) => node));
    if (newestNode >= this.#newestNode) {
      this.#newestNode = newestNode;
      this.#members = new Map(members.map(({ node, address }) => [node, this.linkTo(address)]));
    }
    for (const { group, leader } of groups) if (!this.leaders.has(group)) this.leads(group, leader);
  }

  /** Forgets the cluster. */
  forget() {
    this.placement = null;
    this.leaders.clear();
    this.#members.clear();
    this.#newestNode = 0;
  }

  leads(group, node) {
    if (this.#members.has(node)) this.leaders.set(group, this.#members.get(node));
  }

  leadsNot(group, link) {
    if (this.leaders.get(group) === link) this.leaders.delete(group);
  }

  down(link) {
    for (const group of this.leaders.keys()) this.leadsNot(group, link);
  }

  /** The link for the next sending of a call, or null if all rest; and whether its node has to forward the call. */
  choose(call) {
    const { address, replicaFlag, quorumKey } = call.request;
    if (quorumKey !== undefined) return { link: this.#coordinator(quorumKey, call.pauses), forwards: false };
    if (address !== undefined) {
      const link = this.linkTo(address);
      return { link: link.isUsable ? link : null, forwards: false };
    }
    const seed = replicaFlag && call.pauses + call.redirects === 0 ? this.#nextSeed() : null;
    if (seed !== null) return { link: seed, forwards: false };
    const leader = this.leaders.get(call.group);
    if (leader?.isOutOfReach) {
      leader.probe();
      return { link: this.#anyNode(call), forwards: true };
    }
    return { link: leader?.isUsable ? leader : this.#anyNode(call), forwards: false };
  }

  /** Connects to all nodes at once, so that silent ones are found out together. */
  connectAll() {
    for (const link of this.nodes) link.open();
  }

  /** The node for a key of a quorum keyspace, and the next one after each pause. Failed nodes are left out. */
  #coordinator(key, pauses) {
    this.connectAll();
    const { nodes } = this;
    const first = partitionOf(key, nodes.length);
    const sound = [...nodes.slice(first), ...nodes.slice(0, first)].filter((link) => link.failures === 0);
    return sound[pauses % sound.length] ?? null;
  }

  /** The seeds in turn. One that has failed is left out until it answers again. */
  #nextSeed() {
    for (const seed of this.#seeds) if (seed.failures > 0) seed.probe();
    const sound = this.#seeds.filter((seed) => seed.failures === 0);
    return sound[this.#seedTurn++ % sound.length] ?? null;
  }

  /** A first try takes an open connection. Later ones take the nodes in turn, because some may be cut off. */
  #anyNode({ pauses, turn }) {
    const usable = this.nodes.filter((link) => link.isUsable);
    if (pauses > 0) for (const link of usable) if (!link.hasAnswered) link.probe();
    const open = pauses === 0 ? usable.filter((link) => link.isOpen) : [];
    const among = [open, usable.filter((link) => link.hasAnswered), usable].find((links) => links.length > 0);
    return among?.[(turn + pauses) % among.length] ?? null;
  }
}

module.exports = { Topology };
