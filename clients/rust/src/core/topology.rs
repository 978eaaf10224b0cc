//! Which node to ask. A wrong guess costs a redirect.
//!
//! A client may be unable to reach the addresses that nodes call each other by: in containers, or behind a forwarded
//! port. Then requests go *through* a node that answers, which forwards them.

use super::calls::Call;
use super::links::Link;
use super::timers::{random, LONGEST_PAUSE};
use crate::request::Target;
use crate::{ClusterDescription, Placement};
use std::collections::{BTreeMap, HashMap};
use std::time::Instant;

/// Where the requests of one group go.
#[derive(Default)]
struct Route {
    leader: Option<usize>,
    /// The place among the members to try while no leader is known.
    candidate: usize,
}

/// A link is named by its place in `links`.
#[derive(Default)]
pub struct Topology {
    /// All addresses that were heard of, the seeds first. A bypass comes after its main link, and is never trusted.
    pub links: Vec<Link>,
    /// The id of the cluster that the client belongs to.
    pub cluster: Option<u128>,
    /// None while requests have to wait for a description.
    pub placement: Option<Placement>,
    /// The seed that gets the next read for any replica.
    pub seed_turn: usize,
    /// The links of the nodes, by their ids.
    members: BTreeMap<u32, usize>,
    /// By group.
    routes: HashMap<u64, Route>,
    /// Whether the node that described the cluster calls itself by the address that was used.
    tells_addresses: bool,
    /// The node that forwards requests whose leader is out of reach.
    through: Option<usize>,
    /// The link that gets the next request for any node.
    turn: usize,
}

impl Topology {
    pub fn new(seeds: &[String]) -> Topology {
        let mut topology = Topology::default();
        for address in seeds {
            let link = topology.link_to(address, true);
            topology.links[link].is_seed = true;
        }
        topology
    }

    fn link_to(&mut self, address: &str, is_trusted: bool) -> usize {
        self.links.iter().position(|link| link.address == address).unwrap_or_else(|| {
            self.links.push(Link::new(address, is_trusted));
            self.links.len() - 1
        })
    }

    /// The link to an address that a node has named.
    pub fn told_of(&mut self, address: &str) -> usize {
        self.link_to(address, self.tells_addresses)
    }

    // What nodes say.

    /// Takes over a description; its leaders only where none is known.
    pub fn learn(&mut self, from: usize, description: &ClusterDescription) {
        self.cluster = Some(description.cluster);
        self.placement = Some(description.placement.clone());
        self.tells_addresses = self.is_called_so(from, description);
        self.members.clear();
        for member in &description.members {
            let link = self.told_of(&member.address);
            self.links[link].is_trusted |= self.tells_addresses;
            self.members.insert(member.node, link);
        }
        for status in &description.groups {
            let named = status.leader.and_then(|node| self.member(node));
            let route = self.routes.entry(status.group).or_default();
            route.leader = route.leader.or(named);
        }
    }

    /// A node of this cluster has answered on a new connection. Its members count if it knows of a new server.
    pub fn greeted(&mut self, link: usize, description: &ClusterDescription) {
        self.links[link].is_trusted |= self.is_called_so(link, description);
        self.links[link].has_answered = true;
        self.links[link].is_open = true;
        if description.members.iter().map(|member| &member.node).max() > self.members.keys().max() {
            self.learn(link, description);
        } else {
            self.placement = Some(description.placement.clone());
        }
    }

    fn is_called_so(&self, link: usize, description: &ClusterDescription) -> bool {
        description.address_of(description.node) == Some(&self.links[link].address)
    }

    /// Forgets the cluster, and the calls that wait for a link. Addresses that nodes told mean nothing any more.
    pub fn forget(&mut self) {
        for link in &mut self.links {
            link.waiting.clear();
            link.rests_until = None;
            link.failures = 0;
            link.is_trusted = link.is_seed;
            link.has_answered = false;
        }
        *self = Topology { links: std::mem::take(&mut self.links), ..Topology::default() };
    }

    pub fn leads(&mut self, group: u64, link: usize) {
        self.routes.entry(group).or_default().leader = Some(link);
    }

    /// A node has shown that it does not lead. Returns whether that ends a round in which all members were tried.
    pub fn leads_not(&mut self, group: u64, link: usize) -> bool {
        self.through = self.through.filter(|&through| through != link);
        let route = self.routes.entry(group).or_default();
        route.leader = route.leader.filter(|&leader| leader != link);
        if self.members.values().nth(route.candidate) != Some(&link) {
            return false;
        }
        route.candidate = (route.candidate + 1) % self.members.len();
        route.candidate == 0
    }

    /// A node cannot be reached now. Returns whether all members were tried in vain for some group.
    pub fn down(&mut self, link: usize) -> bool {
        let mut has_tried_all = false;
        for group in Vec::from_iter(self.routes.keys().copied()) {
            has_tried_all |= self.leads_not(group, link);
        }
        has_tried_all
    }

    // What is known.

    /// Whether a seed must answer before an address is used. Only a seed may tell which cluster this is.
    pub fn needs_seed(&self, address: &str) -> bool {
        self.cluster.is_none() && !self.links.iter().any(|link| link.is_seed && link.address == address)
    }

    pub fn member(&self, node: u32) -> Option<usize> {
        self.members.get(&node).copied()
    }

    pub fn is_member(&self, link: usize) -> bool {
        self.members.values().any(|&member| member == link)
    }

    /// The seeds and members.
    pub fn nodes(&self) -> Vec<usize> {
        (0..self.links.len()).filter(|&link| self.links[link].is_seed || self.is_member(link)).collect()
    }

    pub fn leader(&self, group: u64) -> Option<usize> {
        self.routes.get(&group)?.leader
    }

    /// The error for a call whose group has not got its key, or does not exist, as is known by now.
    pub fn misplacement(&self, call: &Call) -> Option<String> {
        let (group, placement) = (call.group, self.placement.as_ref()?);
        let problem = match call.request.target {
            Target::Key(hash) if group > 0 && placement.group_of_hash(hash) != group => "has not got the key now",
            Target::Group(_) if group > 0 && !placement.has(group) => "does not exist",
            _ => return None,
        };
        Some(format!("WRONG_GROUP: group {group} {problem}"))
    }

    // Choices. Each is None if all links that could serve rest after failures.

    /// The link to an address that the user has named.
    pub fn usable(&mut self, address: &str, now: Instant) -> Option<usize> {
        Some(self.link_to(address, false)).filter(|&link| self.links[link].is_usable(now))
    }

    /// Any node of the cluster, in turn; a connected one if there is one.
    pub fn any(&mut self, now: Instant) -> Option<usize> {
        let usable = self.trusted_from(self.turn).filter(|&link| self.links[link].is_usable(now));
        let link = usable.min_by_key(|&link| !self.links[link].is_open)?;
        self.turn = link + 1;
        Some(link)
    }

    /// The node for a key of a quorum keyspace, and the next one after each pause. Failed nodes are left out.
    pub fn coordinator(&self, hash: u64, pauses: u32) -> Option<usize> {
        let mut nodes = self.nodes();
        let first = hash % nodes.len() as u64;
        nodes.rotate_left(first as usize);
        nodes.retain(|&link| self.links[link].failures == 0);
        (pauses as usize).checked_rem(nodes.len()).map(|place| nodes[place])
    }

    /// The leader of a group, or a node that may know it, or one that forwards.
    pub fn choose(&mut self, group: u64, now: Instant) -> Option<usize> {
        let links = &self.links;
        let route = self.routes.entry(group).or_default();
        match route.leader {
            Some(leader) if links[leader].is_out_of_reach() => return self.choose_through(now),
            Some(leader) if links[leader].is_usable(now) => return Some(leader),
            _ => {}
        }
        let mut round = self.members.values().enumerate().cycle().skip(route.candidate).take(self.members.len());
        match round.find(|&(_, &link)| links[link].is_usable(now) && !links[link].is_out_of_reach()) {
            Some((place, &link)) => {
                route.candidate = place;
                Some(link)
            }
            None => self.choose_through(now),
        }
    }

    fn choose_through(&mut self, now: Instant) -> Option<usize> {
        self.through = self.through.filter(|&link| self.links[link].is_usable(now)).or_else(|| self.any(now));
        self.through
    }

    /// Whether a node that was chosen has to forward the requests of a group.
    pub fn forwards(&self, group: u64, link: usize) -> bool {
        self.through == Some(link) && self.leader(group) != Some(link)
    }

    /// The node for a watch: the leader, which has changes first, or else any other one. If all rest after a failure,
    /// it is the one that is ready soonest.
    pub fn choose_replica(&self, group: u64, tried: &[usize], now: Instant) -> Option<usize> {
        let ready_at = |link: usize| self.links[link].ready_at(now);
        self.trusted_from(random() % self.links.len())
            .filter(|link| !tried.contains(link) && ready_at(*link) < now + 2 * LONGEST_PAUSE)
            .min_by_key(|&link| (ready_at(link), self.leader(group) != Some(link)))
    }

    fn trusted_from(&self, first: usize) -> impl Iterator<Item = usize> + '_ {
        let count = self.links.len();
        (first..first + count).map(move |turn| turn % count).filter(|&link| self.links[link].is_trusted)
    }
}
