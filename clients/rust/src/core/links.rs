//! Connections: what goes out on them, and what their silence or end means.
//!
//! A connection that leaves a request unanswered for too long is closed. So each sending ends, by an answer or with its
//! connection.
//!
//! While a link is busy, a renewal takes the link's *bypass*: a second link to the same address. It
//! connects at its first use and closes with the main connection. If it cannot be opened, the main connection takes its
//! renewals. A bypass takes no part in routing or roll calls, and its failure says nothing about the node.
//!
//! A hedge takes the *spare*, because both other connections may hang. It is a bypass that closes whenever it is idle.

use super::calls::Owner;
use super::stream::StreamId;
use super::timers::{backoff, Timer};
use super::{Core, ATTEMPT_TIMEOUT};
use crate::connection::{self, HostName, Outlet};
use crate::request::{Request, Target};
use crate::wire::{self, Answer, Command, Payload};
use crate::ClusterDescription;
use std::collections::{HashMap, VecDeque};
use std::time::{Duration, Instant};

/// How often the client tries an address that is out of reach.
const PROBE_TIME: Duration = Duration::from_secs(5);
/// Multiplies the backoff after a refused login. The result stays below the default timeout.
const REFUSED_BACKOFF_FACTOR: u32 = 8;
/// Fewer refusals may come from a node that has not applied a new secret yet.
const REFUSALS_OF_LOCKOUT: u32 = 6;
/// A link is busy with this many calls in flight, or with an older call than this.
const BUSY_CALLS: usize = 8;
const BUSY_TIME: Duration = Duration::from_millis(100);
/// Watch frames that arrive more slowly do not keep an unanswered call's connection open.
const MIN_BYTES_PER_SECOND: u32 = 64 << 10;

/// One node's address, and the connection to it if there is one.
#[derive(Default)]
pub struct Link {
    pub address: String,
    name: HostName,
    /// The user gave this address. The others are what nodes call each other.
    pub is_seed: bool,
    /// A node of the right cluster is there, as far as is known. A node behind a forwarded port tells addresses that
    /// mean nothing here, or somebody else.
    pub is_trusted: bool,
    /// A node of the right cluster has answered there at some time.
    pub has_answered: bool,
    /// Connections lost in a row without an answer between.
    pub failures: u32,
    /// Consecutive connections that the node closed with REFUSED, and its last message.
    refusals: u32,
    refusal: String,
    pub rests_until: Option<Instant>,
    probed_at: Option<Instant>,
    bypass: Option<usize>,
    spare: Option<usize>,
    /// Set if this link is a bypass.
    pub main: Option<usize>,

    /// The id of its connection, which may still be under way.
    connection: Option<u64>,
    pub outlet: Option<Outlet>,
    /// It is connected, and a node of the right cluster has answered the greeting.
    pub is_open: bool,
    /// Calls that go out when it is open.
    pub waiting: Vec<u64>,
    /// The oldest first.
    in_flight: VecDeque<Sending>,
    /// By the sequence of their WATCH.
    pub streams: HashMap<u32, StreamId>,
    sequence: u32,
}

struct Sending {
    sequence: u32,
    call: u64,
    sent_at: Instant,
    patience: Duration,
    overdue_at: Instant,
}

impl Link {
    pub fn new(address: &str, is_trusted: bool) -> Link {
        Link { address: address.into(), is_trusted, ..Link::default() }
    }

    /// When it can take a call.
    pub fn ready_at(&self, now: Instant) -> Instant {
        self.rests_until.filter(|_| self.connection.is_none()).map_or(now, |until| until.max(now))
    }

    pub fn is_usable(&self, now: Instant) -> bool {
        self.ready_at(now) == now
    }

    /// Whether requests for it should go through another node.
    pub fn is_out_of_reach(&self) -> bool {
        !self.is_trusted || (self.failures > 0 && !self.has_answered)
    }

    /// Whether a renewal could queue here: behind many calls, a slow call, or a watch backlog.
    fn is_busy(&self, now: Instant) -> bool {
        let is_slow = self.in_flight.front().map_or(false, |oldest| now > oldest.sent_at + BUSY_TIME);
        self.in_flight.len() >= BUSY_CALLS || is_slow || !self.streams.is_empty()
    }

    /// The oldest call's answer may be queued behind a watch frame, so it gets more time, even if it has ended.
    fn extend_oldest(&mut self, payload_bytes: usize, now: Instant) {
        if let Some(oldest) = self.in_flight.front_mut() {
            let transfer_time = Duration::from_secs(payload_bytes as u64) / MIN_BYTES_PER_SECOND;
            oldest.overdue_at = (oldest.overdue_at + transfer_time).min(now + oldest.patience);
        }
    }

    /// Sends a request whose answer nobody waits for, if the link is open.
    pub fn tell(&mut self, command: Command, payload: &Payload) {
        if self.is_open {
            self.write(command, wire::FLAG_DIRECT, &[&payload.0]);
        }
    }

    /// Returns the frame's sequence. It is not 0, and not that of a watch, which can outlive 2^32 requests.
    fn write(&mut self, command: Command, flags: u8, payload: &[&[u8]]) -> u32 {
        self.sequence = self.sequence.wrapping_add(1);
        while self.sequence == 0 || self.streams.contains_key(&self.sequence) {
            self.sequence = self.sequence.wrapping_add(1);
        }
        if let Some(outlet) = &self.outlet {
            outlet.send(wire::frame(command, flags, self.sequence, payload));
        }
        self.sequence
    }
}

impl Core {
    /// The call that an answer belongs to. The next one may only have waited behind the oldest, so its attempt begins
    /// now.
    fn take_call(&mut self, link: usize, answer: &Answer) -> Option<u64> {
        let in_flight = &mut self.topology.links[link].in_flight;
        let place = in_flight.iter().position(|sending| sending.sequence == answer.sequence)?;
        let answered = in_flight.remove(place)?;
        if place == 0 {
            self.restart_oldest(link);
        }
        Some(answered.call)
    }

    /// One that has ended gets no more time: a queue of those would grow for ever.
    fn restart_oldest(&mut self, link: usize) {
        let oldest = self.topology.links[link].in_flight.front_mut();
        if let Some(oldest) = oldest.filter(|oldest| self.calls.contains_key(&oldest.call)) {
            oldest.overdue_at = self.now + oldest.patience;
        }
    }

    /// A frame is on its way, and the oldest call may wait for it. So its attempt begins now.
    pub(super) fn progressed(&mut self, connection: u64) {
        if let Some(link) = self.link_of(connection) {
            self.restart_oldest(link);
        }
    }

    /// Sends a call now, or as soon as the link is open.
    pub(super) fn send(&mut self, link: usize, id: u64) {
        let link = self.bypass(link, id).unwrap_or(link);
        if self.topology.links[link].is_open {
            self.transmit(link, id);
        } else {
            self.topology.links[link].waiting.push(id);
            self.connect(link);
        }
    }

    /// The bypass of a link, if a call should take it.
    fn bypass(&mut self, link: usize, id: u64) -> Option<usize> {
        let links = &mut self.topology.links;
        let (next, request) = (links.len(), &self.calls.get(&id)?.request);
        let main = &mut links[link];
        if !main.is_open || !request.is_renewal || !(request.is_hedge || main.is_busy(self.now)) {
            return None;
        }
        let bypass = *if request.is_hedge { &mut main.spare } else { &mut main.bypass }.get_or_insert(next);
        if bypass == next {
            let new = Link { main: Some(link), name: main.name.clone(), ..Link::new(&main.address, false) };
            links.push(new);
        }
        links[bypass].is_usable(self.now).then_some(bypass)
    }

    /// A node has described itself on a new bypass.
    pub(super) fn bypass_greeted(&mut self, bypass: usize, description: &ClusterDescription) {
        if !self.roll_call.admits(description) {
            return self.fail(bypass, "it is not known to be of this cluster");
        }
        self.topology.links[bypass].is_open = true;
        for id in std::mem::take(&mut self.topology.links[bypass].waiting) {
            self.transmit(bypass, id);
        }
    }

    /// Begins to connect, unless the link has a connection or rests.
    pub(super) fn connect(&mut self, link: usize) {
        let connection = self.next_id();
        let to = &mut self.topology.links[link];
        if to.connection.is_none() && to.is_usable(self.now) {
            to.connection = Some(connection);
            connection::open(connection, &to.address, &to.name, self.access.clone(), &self.events);
            self.timers.set(Timer::Silence(link), self.now + ATTEMPT_TIMEOUT);
        }
    }

    /// Looks now and then whether a node that is out of reach can be reached by now.
    pub(super) fn probe(&mut self, link: usize) {
        let to = &mut self.topology.links[link];
        if to.is_out_of_reach() && to.is_usable(self.now) && to.probed_at.map_or(true, |at| at + PROBE_TIME <= self.now)
        {
            to.probed_at = Some(self.now);
            self.connect(link);
        }
    }

    /// The message of a node that keeps refusing the login, while no node is connected.
    pub(super) fn lockout(&self) -> Option<String> {
        let links = &self.topology.links;
        let refusing = links.iter().find(|link| link.has_answered && link.refusals >= REFUSALS_OF_LOCKOUT)?;
        links.iter().all(|link| !link.is_open).then(|| refusing.refusal.clone())
    }

    fn link_of(&self, connection: u64) -> Option<usize> {
        self.topology.links.iter().position(|link| link.connection == Some(connection))
    }

    pub(super) fn connected(&mut self, connection: u64, outlet: Outlet) {
        if let Some(link) = self.link_of(connection) {
            self.topology.links[link].outlet = Some(outlet);
            let id = self.add(Request::new(Command::Describe, Target::AnyNode, Payload::default()), Owner::Greeting);
            self.transmit(link, id);
        }
    }

    /// Does nothing if the call has ended while it waited for the link.
    pub(super) fn transmit(&mut self, link: usize, id: u64) {
        let (to, call) = match self.calls.get_mut(&id) {
            Some(call) => (&mut self.topology.links[link], call),
            None => return,
        };
        call.in_flight = true;
        call.first_sent_at.get_or_insert(self.now);
        let Request { command, payload, read_from, target, .. } = &call.request;
        // A node that forwards may wait for a leader, and one that coordinates for copies. So they get more time.
        let attempts = if call.is_forwarded || matches!(target, Target::Coordinator(_)) { 2 } else { 1 };
        let flags = if call.is_forwarded { 0 } else { wire::FLAG_DIRECT };
        let sequence = match &call.numbered {
            Some(numbered) => {
                to.write(Command::UnderSession, flags, &[&numbered.head(call.group, *command).0, payload])
            }
            None => to.write(*command, flags | read_from.flag(), &[payload]),
        };
        let patience = attempts * ATTEMPT_TIMEOUT;
        let overdue_at = self.now + patience;
        if to.in_flight.is_empty() {
            self.timers.set(Timer::Silence(link), overdue_at);
        }
        to.in_flight.push_back(Sending { sequence, call: id, sent_at: self.now, patience, overdue_at });
    }

    pub(super) fn received(&mut self, connection: u64, answer: &Answer) {
        if let Some(link) = self.link_of(connection) {
            self.topology.links[link].failures = 0;
            self.topology.links[link].refusals = 0;
            if answer.is_further {
                self.topology.links[link].extend_oldest(answer.payload.len(), self.now);
            }
            let id = if answer.is_further { None } else { self.take_call(link, answer) };
            let fits = match id.filter(|id| self.calls.contains_key(id)) {
                Some(id) => {
                    self.call(id).in_flight = false;
                    self.answered(id, link, answer)
                }
                None if answer.is_further => self.further_answer(link, answer),
                None => Some(()),
            };
            if fits.is_none() {
                let reason = format!("it gave an answer that does not fit: 0x{:x}", answer.code);
                if let Some(id) = id {
                    self.lost(id, true, &format!("{}: {reason}", self.topology.links[link].address));
                }
                self.fail(link, &reason);
            }
            let links = &self.topology.links;
            let is_spare = links[link].main.is_some_and(|main| links[main].spare == Some(link));
            if is_spare && links[link].is_open && links[link].in_flight.is_empty() {
                self.fail(link, "no hedge needs it");
            }
        }
    }

    pub(super) fn disconnected(&mut self, connection: u64, reason: &str) {
        if let Some(link) = self.link_of(connection) {
            self.fail(link, reason);
        }
    }

    pub(super) fn check_silence(&mut self, link: usize) {
        let silent = &self.topology.links[link];
        match silent.in_flight.front() {
            Some(oldest) if self.now < oldest.overdue_at => self.timers.set(Timer::Silence(link), oldest.overdue_at),
            Some(_) => self.fail(link, "it left a request unanswered for too long"),
            None if !silent.is_open => self.fail(link, "it could not be connected in time"),
            None => {}
        }
    }

    /// Closes a link's connection, and lets its calls and streams try again.
    pub(super) fn fail(&mut self, link: usize, reason: &str) {
        let failed = &mut self.topology.links[link];
        let why = format!("{}: {reason}", failed.address);
        let (sent, unsent) = (std::mem::take(&mut failed.in_flight), std::mem::take(&mut failed.waiting));
        let streams = std::mem::take(&mut failed.streams);
        let (main, bypasses, was_open) = (failed.main, [failed.bypass, failed.spare], failed.is_open);
        failed.connection = None;
        failed.outlet = None;
        failed.is_open = false;
        failed.failures += 1;
        let pause = if reason.starts_with("REFUSED:") {
            failed.refusal = reason.into();
            failed.refusals += 1;
            REFUSED_BACKOFF_FACTOR * backoff(failed.refusals)
        } else {
            failed.refusals = 0;
            backoff(failed.failures)
        };
        // The retry of a renewal needs the bypass again.
        failed.rests_until = (main.is_none() || !was_open).then(|| self.now + pause);
        self.timers.cancel(Timer::Silence(link));
        for bypass in bypasses.into_iter().flatten() {
            if self.topology.links[bypass].connection.is_some() {
                self.fail(bypass, reason);
                self.topology.links[bypass].rests_until = None;
            }
        }
        streams.into_values().for_each(|stream| self.leave(stream, &why));
        sent.iter().for_each(|sending| self.lost(sending.call, true, &why));
        match main.filter(|&main| self.topology.links[main].is_open) {
            Some(main) => unsent.into_iter().for_each(|id| self.transmit(main, id)),
            None => unsent.into_iter().for_each(|id| self.lost(id, false, &why)),
        }
        if self.topology.down(link) && self.calls.values().any(|call| matches!(call.owner, Owner::User(_))) {
            self.describe();
        }
        self.is_absent(link);
    }

    /// A call gets no answer from its link.
    fn lost(&mut self, id: u64, was_sent: bool, why: &str) {
        if let Some(call) = self.calls.get_mut(&id) {
            call.in_flight = false;
            call.doubt |= was_sent && call.request.is_write;
            if call.may_be_repeated() {
                self.pause(id, why);
            } else {
                self.give_up(id, &format!("UNKNOWN: no answer came ({why})"));
            }
        }
    }
}
