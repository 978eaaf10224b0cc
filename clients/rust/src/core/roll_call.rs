//! Which cluster the client belongs to, and so which new connections may carry requests
//! (docs/reference/wire-protocol.md, The right cluster).
//!
//! If a node is not known to be of the client's cluster, and no connection to that cluster is open, all addresses are
//! asked. Connections that have answered are *held* until then.

use super::calls::Owner;
use super::timers::Timer;
use super::Core;
use crate::description::NOT_KNOWN_YET;
use crate::watch::digest;
use crate::ClusterDescription;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// How long a new client waits for the other seeds when most of them agree.
const GRACE_TIME: Duration = Duration::from_millis(250);
/// How long nodes may take to learn the incarnation that their cluster has just got.
const SETTLING_TIME: Duration = Duration::from_secs(2);
/// How long an unsure answer counts: longer than the pause between two probes.
const UNSURE_TIME: Duration = Duration::from_secs(10);
/// How many refoundings a client may miss.
const MAX_REFOUNDINGS: u64 = 16;

// How long an address rests after a node there was turned away.
const UNCLEAR_REST: Duration = Duration::from_millis(100);
const SEED_REST: Duration = Duration::from_secs(1);
const STRANGER_REST: Duration = Duration::from_secs(60);

const FOREIGN: &str = "a node of another cluster answers there; only a new client can use that cluster";
const UNCLEAR: &str = "it is not clear yet whether it is of this cluster";

/// Which cluster a node belongs to. People may give two clusters one id, so the incarnation counts too.
#[derive(Clone, Copy)]
struct Identity {
    cluster: u128,
    /// 0 if the cluster has none, or if the node does not know it yet.
    incarnation: u64,
    /// False if it may be the latter.
    is_sure: bool,
}

impl Identity {
    fn of(told: &ClusterDescription) -> Identity {
        let (incarnation, is_sure) = match told.incarnation {
            NOT_KNOWN_YET => (0, false),
            0 => (0, told.groups.iter().any(|group| group.leader.is_some())),
            incarnation => (incarnation, true),
        };
        Identity { cluster: told.cluster, incarnation, is_sure }
    }

    /// Whether a client of this cluster may use a node that tells the other identity.
    fn admits(self, other: Identity) -> bool {
        self.cluster == other.cluster && (!self.is_sure || self.incarnation == other.incarnation)
    }

    /// Whether this may be the same cluster, before it got the other one's incarnation.
    fn may_become(self, other: Identity) -> bool {
        self.cluster == other.cluster && self.incarnation == 0
    }

    /// Whether the two cannot be of one cluster, now or later.
    fn excludes(self, other: Identity) -> bool {
        !self.may_become(other) && !other.may_become(self) && !self.admits(other)
    }

    /// Whether the other is this cluster with its first incarnation, refounded, or restored.
    fn leads_to(self, other: Identity) -> bool {
        if self.cluster != other.cluster {
            return (other.cluster >> 64) as u32 == digest(self.cluster, 0);
        }
        let refoundings = (other.incarnation >> 32).wrapping_sub(self.incarnation >> 32) % (1 << 31);
        self.incarnation == 0 || (other.incarnation != 0 && (1..=MAX_REFOUNDINGS).contains(&refoundings))
    }
}

/// A link, and what its node has told.
type Vote = (usize, Identity);

#[derive(Default)]
pub struct RollCall {
    known: Option<Identity>,
    awaited: BTreeSet<usize>,
    /// By link.
    held: BTreeMap<usize, ClusterDescription>,
    is_in_grace: bool,
    settled_at: Option<Instant>,
    /// The first and the last of the unsure answers in a row.
    unsure: Option<(Instant, Instant)>,
}

impl RollCall {
    /// Whether a node is known to be of the client's cluster.
    pub fn admits(&self, description: &ClusterDescription) -> bool {
        self.known.is_some_and(|known| known.admits(Identity::of(description)))
    }

    /// Nodes that stay unsure may have left the cluster before it got its first incarnation, and will never tell that.
    fn stays_unsure(&self, now: Instant) -> bool {
        self.unsure.is_some_and(|(first, last)| now >= first + SETTLING_TIME && now < last + UNSURE_TIME)
    }

    fn learn(&mut self, told: Identity, now: Instant) {
        let first = self.unsure.filter(|&(_, last)| now < last + UNSURE_TIME).map_or(now, |(first, _)| first);
        self.unsure = if told.is_sure { None } else { Some((first, now)) };
        if told.is_sure && self.known.is_some_and(|known| known.may_become(told)) {
            self.known = Some(told);
        }
    }
}

impl Core {
    /// A node has described itself on an open connection. False if its cluster was refounded.
    pub(super) fn is_still_ours(&mut self, description: &ClusterDescription) -> bool {
        let told = Identity::of(description);
        self.roll_call.learn(told, self.now);
        !self.roll_call.known.is_some_and(|known| known.excludes(told))
    }

    /// A node has described itself on a new connection.
    pub(super) fn greeted(&mut self, link: usize, description: ClusterDescription) {
        let told = Identity::of(&description);
        let may_become = self.roll_call.known.is_some_and(|known| known.may_become(told));
        let is_in_doubt = may_become && self.roll_call.stays_unsure(self.now);
        for each in 0..self.topology.links.len() {
            if is_in_doubt && told.incarnation != 0 && self.topology.links[each].is_open {
                self.fail(each, "it stays unsure of its cluster");
            }
        }
        let cannot_decide = is_in_doubt && !told.is_sure && !self.roll_call.held.is_empty();
        match self.roll_call.known {
            Some(known) if known.admits(told) && !cannot_decide => {
                self.roll_call.learn(told, self.now);
                self.roll_call.awaited.remove(&link);
                self.welcome(link, &description);
                self.turn_all_away();
            }
            Some(known) if self.topology.links.iter().any(|each| each.is_open) => {
                self.turn_away(link, told);
                if known.cluster == told.cluster {
                    self.describe(); // the open connections may tell the new incarnation by now
                }
            }
            _ => {
                if self.roll_call.held.is_empty() {
                    for each in self.topology.nodes() {
                        self.roll_call.awaited.insert(each);
                        self.topology.links[each].rests_until = None;
                        self.connect(each);
                    }
                }
                self.roll_call.awaited.remove(&link);
                self.roll_call.held.insert(link, description);
                self.timers.cancel(Timer::Silence(link));
                self.decide();
            }
        }
    }

    /// A connection was lost or could not be made.
    pub(super) fn is_absent(&mut self, link: usize) {
        if self.roll_call.awaited.remove(&link) || self.roll_call.held.remove(&link).is_some() {
            self.decide();
        }
    }

    pub(super) fn wait_no_longer(&mut self) {
        self.roll_call.awaited.clear();
        self.decide();
    }

    /// Behind a forwarded port, the addresses that nodes told lead to anybody.
    fn has_vote(&self, &(link, told): &Vote) -> bool {
        let link = &self.topology.links[link];
        let same_id = self.roll_call.known.filter(|known| known.cluster == told.cluster);
        link.is_seed || same_id.is_some_and(|known| link.is_trusted || known.incarnation == 0)
    }

    fn decide(&mut self) {
        let RollCall { known, awaited, held, is_in_grace, .. } = &self.roll_call;
        let answers = held.iter().map(|(&link, description)| (link, Identity::of(description)));
        let votes: Vec<Vote> = answers.filter(|answer| self.has_vote(answer)).collect();
        let best = votes.iter().copied().min_by_key(|(_, told)| !told.is_sure);
        let other = best.and_then(|(_, best)| votes.iter().copied().find(|(_, told)| !told.admits(best)));
        match (best, other) {
            (Some(best), Some(other)) => self.disagree(best, other),
            _ if !held.is_empty() && !awaited.is_empty() => {
                if known.is_none() && 2 * votes.len() > self.topology.nodes().len() && !is_in_grace {
                    self.roll_call.is_in_grace = true;
                    self.timers.set(Timer::Grace, self.now + GRACE_TIME);
                }
            }
            (Some(best), _) if known.is_none_or(|known| !best.1.admits(known) && known.leads_to(best.1)) => {
                self.adopt(best)
            }
            _ => self.turn_all_away(),
        }
    }

    fn disagree(&mut self, one: Vote, other: Vote) {
        let settled_at = *self.roll_call.settled_at.get_or_insert(self.now + SETTLING_TIME);
        if self.roll_call.known.is_none() && (one.1.excludes(other.1) || self.now >= settled_at) {
            let [one, other] = [one, other].map(|(link, _)| &self.topology.links[link].address);
            let message =
                format!("WRONG_CLUSTER: {one} and {other} are of different clusters; give only the addresses of one");
            let of_users = self.calls.iter().filter(|(_, call)| matches!(call.owner, Owner::User(_)));
            for id in Vec::from_iter(of_users.map(|(&id, _)| id)) {
                self.give_up(id, &message);
            }
        }
        let late = std::mem::take(&mut self.roll_call.awaited); // their answers would begin the next roll call
        self.turn_all_away();
        late.into_iter().for_each(|link| self.fail(link, "other addresses are of different clusters"));
    }

    fn adopt(&mut self, (link, told): Vote) {
        let mut held = self.end_roll_call();
        let description = held.remove(&link).expect("a vote is held");
        if self.roll_call.known.replace(told).is_some_and(|known| !known.may_become(told)) {
            self.begin_anew(link);
            held.clear();
        }
        self.welcome(link, &description);
        held.into_iter().for_each(|(link, description)| self.greeted(link, description));
    }

    /// Returns what was held.
    fn end_roll_call(&mut self) -> BTreeMap<usize, ClusterDescription> {
        self.roll_call.awaited.clear();
        self.roll_call.is_in_grace = false;
        self.timers.cancel(Timer::Grace);
        std::mem::take(&mut self.roll_call.held)
    }

    fn turn_all_away(&mut self) {
        for (link, description) in self.end_roll_call() {
            self.turn_away(link, Identity::of(&description));
        }
    }

    fn turn_away(&mut self, link: usize, told: Identity) {
        let (reason, rest) = match self.roll_call.known.filter(|known| known.excludes(told)) {
            None => (UNCLEAR, UNCLEAR_REST),
            Some(_) if self.topology.links[link].is_seed => (FOREIGN, SEED_REST),
            Some(_) => (FOREIGN, STRANGER_REST),
        };
        self.fail(link, reason);
        let link = &mut self.topology.links[link];
        link.has_answered = false;
        link.rests_until = Some(self.now + rest);
    }
}
