//! What follows from an answer. Methods return None for one that does not fit its request.

use super::calls::Owner;
use super::Core;
use crate::error::word_of;
use crate::request::{check_address, index_in, Target};
use crate::wire::{self, Answer};
use crate::{ClusterDescription, ReadFrom};

/// Redirects followed without a pause; two nodes may name each other for a moment.
const MOST_REDIRECTS: u32 = 4;

impl Core {
    pub(super) fn answered(&mut self, id: u64, link: usize, answer: &Answer) -> Option<()> {
        let main = self.topology.links[link].main;
        let (answering, link) = (link, main.unwrap_or(link));
        match (&mut self.call(id).owner, answer.code) {
            (Owner::Greeting, _) => {
                let description = ClusterDescription::of(answer)?;
                self.remove(id);
                match main {
                    Some(_) => self.bypass_greeted(answering, &description),
                    None => self.greeted(link, description),
                }
            }
            (&mut Owner::Stream(stream), _) => {
                self.remove(id);
                self.stream_answered(stream, id, link, answer)?;
            }
            (_, wire::ERROR) => self.refused(id, link, &answer.text(wire::ERROR)?),
            (_, wire::REDIRECT) => self.redirected(id, link, &answer.text(wire::REDIRECT)?),
            (Owner::Describe, _) => {
                let description = ClusterDescription::of(answer)?;
                self.remove(id);
                self.described(link, &description);
            }
            (Owner::OpenSession, _) => {
                let group = self.opened(id, answer)?;
                self.served(id, link, answer);
                self.pump(group);
            }
            (&mut Owner::LagCheck(group), _) => {
                let index = index_in(answer)?;
                self.served(id, link, answer);
                self.lag_checked(group, Some(index));
            }
            (Owner::User(reply), _) => {
                reply.answer(answer)?;
                self.served(id, link, answer);
            }
        }
        Some(())
    }

    /// Ends a call that has its definite answer. A node that forwards passes the leader's answer on.
    fn served(&mut self, id: u64, link: usize, answer: &Answer) {
        let call = &self.calls[&id];
        if call.group > 0 && call.request.read_from == ReadFrom::Leader && self.topology.misplacement(call).is_none() {
            if let Some(leader) = if call.is_forwarded { self.topology.member(answer.sender) } else { Some(link) } {
                self.topology.leads(call.group, leader);
            }
        }
        if let (Some(numbered), Some(sent_at)) = (&call.numbered, call.first_sent_at) {
            numbered.session.borrow_mut().used(sent_at, answer.payload.len());
        }
        self.remove(id);
    }

    fn redirected(&mut self, id: u64, link: usize, address: &str) {
        let call = self.call(id);
        call.redirects += 1;
        let group = call.group;
        if group == 0 || call.redirects > MOST_REDIRECTS || check_address(address).is_err() {
            self.topology.leads_not(group, link);
            self.pause(id, &format!("NO_LEADER: {} redirects to '{address}'", self.topology.links[link].address));
        } else if let Some(message) = self.topology.misplacement(&self.calls[&id]) {
            self.misplaced(id, &message); // the named node may lead the key's new group
        } else {
            let named = self.topology.told_of(address);
            self.topology.leads(group, named);
            self.dispatch(id);
        }
    }

    /// What follows from an error, by its word (docs/reference/wire-protocol.md, Errors).
    fn refused(&mut self, id: u64, link: usize, message: &str) {
        let call = self.call(id);
        match word_of(message) {
            "NO_LEADER" | "NO_QUORUM" | "RECOVERING" | "STOPPING" => {
                self.try_another_node(id, link, message);
                self.look_elsewhere();
            }
            "UNKNOWN" => {
                call.doubt = call.request.is_write;
                self.try_another_node(id, link, message);
            }
            "BUSY" => self.pause(id, message),
            "LOG_FULL" if call.doubt => self.pause(id, message), // the earlier sending's answer may come
            "SESSION_EXPIRED" if call.numbered.is_some() => self.session_expired(id, message),
            "WRONG_GROUP" => {
                self.topology.placement = None; // requests wait for a description
                self.describe();
                self.misplaced(id, message);
            }
            "LOG_FULL" | "MALFORMED" | "TOO_LARGE" | "UNSUPPORTED" | "REFUSED" => self.conclude(id, message),
            _ => {
                call.doubt = call.request.is_write;
                self.conclude(id, message);
            }
        }
    }

    fn try_another_node(&mut self, id: u64, link: usize, why: &str) {
        let group = self.call(id).group;
        if group > 0 && self.topology.leads_not(group, link) {
            self.describe();
        }
        self.pause(id, why);
    }

    /// The call's group has not got its key, or is gone. Only that group could tell whether it applied an earlier
    /// sending, so a call in doubt ends. Any other one looks for its group again.
    pub(super) fn misplaced(&mut self, id: u64, message: &str) {
        let call = self.call(id);
        if matches!(call.owner, Owner::OpenSession) {
            self.abandon_opening(id).into_iter().for_each(|write| self.misplaced(write, message));
        } else if matches!(call.request.target, Target::Key(_)) && !call.may_be_applied() {
            self.withdraw(id);
            self.call(id).group = 0;
            self.pause(id, message);
        } else {
            self.conclude(id, message);
        }
    }

    /// Ends a call that no further try would help.
    fn conclude(&mut self, id: u64, message: &str) {
        match self.call(id).owner {
            Owner::Describe => self.pause(id, message), // another node may know
            Owner::OpenSession => self.abandon_opening(id).into_iter().for_each(|write| self.give_up(write, message)),
            _ => self.give_up(id, message),
        }
    }
}
