//! Finding the cluster, and beginning anew with another one.

use super::calls::Owner;
use super::timers::Timer;
use super::Core;
use crate::request::{Request, Target};
use crate::wire::{Command, Payload};
use crate::{era, ClusterDescription, Error};

impl Core {
    /// Asks some node for a description, unless that is under way.
    pub(super) fn describe(&mut self) {
        if self.describing.is_none() {
            let id = self.add(Request::new(Command::Describe, Target::AnyNode, Payload::default()), Owner::Describe);
            self.describing = Some(id);
            self.dispatch(id);
        }
    }

    pub(super) fn described(&mut self, link: usize, description: &ClusterDescription) {
        if !self.is_still_ours(description) {
            self.fail(link, "its cluster was refounded");
            return self.describe();
        }
        self.topology.learn(link, description);
        self.route_unrouted();
    }

    fn route_unrouted(&mut self) {
        std::mem::take(&mut self.unrouted).into_iter().for_each(|id| self.route(id));
    }

    /// A node of the right cluster has answered on a new connection.
    pub(super) fn welcome(&mut self, link: usize, description: &ClusterDescription) {
        if let Some(needless) = self.describing.filter(|_| self.topology.cluster.is_none()) {
            self.remove(needless);
        }
        self.topology.greeted(link, description);
        for id in std::mem::take(&mut self.topology.links[link].waiting) {
            self.send(link, id);
        }
        self.route_unrouted();
    }

    /// Forgets the cluster: a seed answers for another one, whose sessions and versions mean something else.
    pub(super) fn begin_anew(&mut self, seed: usize) {
        let message = format!("SESSION_EXPIRED: {} is of another cluster now", self.topology.links[seed].address);
        self.eras.begin_next();
        self.end_all_watches();
        for other in (0..self.topology.links.len()).filter(|&other| other != seed) {
            self.fail(other, &message);
        }
        self.topology.forget();
        self.lanes.clear();
        for id in Vec::from_iter(self.calls.keys().copied()) {
            let call = self.call(id);
            call.group = 0;
            call.numbered = None;
            if call.request.era.is_some() && !call.may_be_applied() {
                if let Owner::User(mut reply) = self.remove(id).owner {
                    reply.fail(Error::Fenced(era::OVER.into()));
                }
            } else if matches!(call.owner, Owner::User(_)) && !call.may_be_applied() {
                self.timers.cancel(Timer::Pause(id));
                self.unrouted.insert(id);
            } else {
                self.give_up(id, &message);
            }
        }
    }

    /// The known nodes do not help. They may have left the cluster, and others may know of newer servers.
    pub(super) fn look_elsewhere(&mut self) {
        for link in 0..self.topology.links.len() {
            if self.topology.is_member(link) {
                self.probe(link);
            } else if self.topology.links[link].is_seed {
                self.connect(link);
            }
        }
    }

    /// Connects to all nodes at once, so that silent ones are found out together.
    pub(super) fn connect_all(&mut self) {
        self.topology.nodes().into_iter().for_each(|link| self.connect(link));
    }

    /// The seeds in turn. One that has failed is connected again, and left out until it answers.
    pub(super) fn next_seed(&mut self) -> Option<usize> {
        let seeds = self.topology.links.iter().take_while(|link| link.is_seed).count();
        (0..seeds).find_map(|_| {
            let seed = self.topology.seed_turn;
            self.topology.seed_turn = (seed + 1) % seeds;
            self.connect(seed);
            (self.topology.links[seed].failures == 0).then_some(seed)
        })
    }
}
