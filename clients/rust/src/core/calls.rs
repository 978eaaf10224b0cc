//! The life of a call: where it goes, when it is tried again, and how it ends.

use super::stream::StreamId;
use super::timers::{backoff, Timer};
use super::writes::Numbered;
use super::Core;
use crate::error::UNANSWERED;
use crate::pending::Reply;
use crate::request::{Request, Target};
use crate::{era, Error, ReadFrom};
use std::time::Instant;

const MOST_PENDING: usize = 16_384;
const MOST_PENDING_BYTES: usize = 64 << 20;

/// Who waits for a call.
pub enum Owner {
    User(Box<dyn Reply>),
    /// The DESCRIBE that begins a connection. It is sent once.
    Greeting,
    Describe,
    OpenSession,
    /// A WATCH or WATCH_MORE. It is sent once.
    Stream(StreamId),
    LagCheck(u64),
}

pub struct Call {
    pub request: Request,
    pub owner: Owner,
    /// The group that it goes to; 0 while that is not known, and if it is for a node.
    pub group: u64,
    /// Of a write. It keeps its number however often it is sent.
    pub numbered: Option<Numbered>,
    /// A sending waits for its answer. There is at most one.
    pub in_flight: bool,
    /// Its node is asked to pass it on to the leader, which this client cannot reach.
    pub is_forwarded: bool,
    pub first_sent_at: Option<Instant>,
    /// A sending of this write ended without saying whether it was applied. No later refusal takes that back.
    pub doubt: bool,
    /// Since the last pause.
    pub redirects: u32,
    pauses: u32,
    trouble: Option<String>,
}

impl Call {
    pub fn may_be_applied(&self) -> bool {
        self.request.is_write && (self.doubt || self.in_flight)
    }

    /// A write in a quorum keyspace has no session. Sent again, it would get a new stamp.
    pub fn may_be_repeated(&self) -> bool {
        !(matches!(self.request.target, Target::Coordinator(_)) && self.may_be_applied())
    }

    /// What it ends with if it ends now, without a definite answer.
    pub fn error(&self, message: &str) -> Error {
        if self.may_be_applied() {
            Error::Unknown(message.into())
        } else {
            Error::Failed(message.into())
        }
    }
}

impl Core {
    pub(super) fn call(&mut self, id: u64) -> &mut Call {
        self.calls.get_mut(&id).expect("a call that has not ended")
    }

    pub(super) fn submit(&mut self, request: Request, mut reply: Box<dyn Reply>, deadline: Instant) {
        let is_full =
            self.calls.len() >= MOST_PENDING || self.pending_bytes + request.payload.len() > MOST_PENDING_BYTES;
        if is_full && !request.is_renewal {
            let pending = self.calls.len();
            return reply.fail(Error::Failed(format!("BUSY: {pending} requests of this client are pending")));
        }
        if request.era.map_or(false, |era| era != self.eras.present()) {
            return reply.fail(Error::Fenced(era::OVER.into()));
        }
        if self.topology.cluster.is_none() {
            self.connect_all();
        }
        let id = self.add(request, Owner::User(reply));
        self.timers.set(Timer::Deadline(id), deadline);
        self.route(id);
    }

    pub(super) fn add(&mut self, request: Request, owner: Owner) -> u64 {
        let id = self.next_id();
        self.pending_bytes += request.payload.len();
        let call = Call {
            request,
            owner,
            group: 0,
            numbered: None,
            in_flight: false,
            is_forwarded: false,
            first_sent_at: None,
            doubt: false,
            redirects: 0,
            pauses: 0,
            trouble: None,
        };
        self.calls.insert(id, call);
        id
    }

    /// Finds the group of a call, and sends it on its way.
    pub(super) fn route(&mut self, id: u64) {
        if matches!(self.calls[&id].request.target, Target::Coordinator(_)) {
            self.connect_all();
        }
        let group = match (&self.calls[&id].request.target, &self.topology.placement) {
            (Target::AnyNode, _) | (Target::Coordinator(_), Some(_)) => 0,
            (Target::Node(address), _) if !self.topology.needs_seed(address) => 0,
            (Target::Key(hash), Some(placement)) => placement.group_of_hash(*hash),
            (Target::Group(group), Some(_)) => *group,
            _ => {
                self.unrouted.insert(id);
                return self.describe();
            }
        };
        self.call(id).group = group;
        if group > 0 && self.call(id).request.is_write {
            self.enqueue(id);
        } else {
            self.dispatch(id);
        }
    }

    /// Chooses a node for a call, and sends it there.
    pub(super) fn dispatch(&mut self, id: u64) {
        let call = self.call(id);
        let (group, pauses) = (call.group, call.pauses);
        let is_for_a_seed = call.request.read_from != ReadFrom::Leader && pauses == 0 && call.redirects == 0;
        let seed = if is_for_a_seed { self.next_seed() } else { None };
        let chosen = seed.or_else(|| match &self.calls[&id].request.target {
            Target::AnyNode => self.topology.any(self.now),
            Target::Coordinator(hash) => self.topology.coordinator(*hash, pauses),
            Target::Node(address) => self.topology.usable(address, self.now),
            Target::Key(_) | Target::Group(_) => self.topology.choose(group, self.now),
        });
        let link = match chosen {
            Some(link) => link,
            None => {
                self.look_elsewhere();
                return self.pause(id, &self.trouble.clone());
            }
        };
        let is_forwarded = group > 0 && self.topology.forwards(group, link);
        self.call(id).is_forwarded = is_forwarded;
        self.send(link, id);
        if let Some(leader) = self.topology.leader(group).filter(|_| is_forwarded) {
            self.probe(leader);
        }
    }

    /// Tries again after a while, longer each time; or ends a call that must not be repeated.
    pub(super) fn pause(&mut self, id: u64, why: &str) {
        let call = self.call(id);
        if matches!(call.owner, Owner::Greeting | Owner::Stream(_)) || !call.may_be_repeated() {
            return self.give_up(id, why);
        }
        call.trouble = Some(why.into());
        call.redirects = 0;
        call.pauses += 1;
        let pause = backoff(call.pauses);
        self.trouble = why.into();
        self.timers.set(Timer::Pause(id), self.now + pause);
    }

    /// A pause is over. The core's own calls stop if nobody waits for them any more.
    pub(super) fn resume(&mut self, id: u64) {
        let call = &self.calls[&id];
        let is_needless = match call.owner {
            Owner::Describe => self.unrouted.is_empty(),
            Owner::OpenSession => !self.has_queued(call.group),
            _ => false,
        };
        if is_needless {
            self.remove(id);
        } else if let Some(message) = self.topology.misplacement(call) {
            self.misplaced(id, &message);
        } else if call.group == 0 {
            self.route(id);
        } else {
            self.dispatch(id);
        }
    }

    pub(super) fn expire(&mut self, id: u64) {
        let call = &self.calls[&id];
        let message = if call.in_flight {
            UNANSWERED.into()
        } else {
            format!("TIMEOUT: it could not be done in time ({})", call.trouble.as_ref().unwrap_or(&self.trouble))
        };
        self.give_up(id, &message);
    }

    /// Ends a call without a definite answer.
    pub(super) fn give_up(&mut self, id: u64, message: &str) {
        let call = self.remove(id);
        let error = call.error(message);
        match call.owner {
            Owner::User(mut reply) => reply.fail(error),
            Owner::Stream(stream) => self.stream_refused(stream, id, message),
            Owner::LagCheck(group) => self.lag_checked(group, None),
            Owner::Greeting | Owner::Describe | Owner::OpenSession => {}
        }
    }

    /// Forgets a call. Only its link still names it, because the silence of a node counts all the same.
    pub(super) fn remove(&mut self, id: u64) -> Call {
        self.withdraw(id);
        self.timers.cancel(Timer::Deadline(id));
        self.timers.cancel(Timer::Pause(id));
        self.unrouted.remove(&id);
        self.describing = self.describing.filter(|&describing| describing != id);
        self.pending_bytes -= self.call(id).request.payload.len();
        self.calls.remove(&id).expect("a call that has not ended")
    }
}
