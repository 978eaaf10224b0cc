//! Writes go under a session of their group. The group remembers the answers, so a write that is sent again is
//! applied once (Raft, section 8).

use super::calls::Owner;
use super::timers::Timer;
use super::{Core, ATTEMPT_TIMEOUT};
use crate::request::{Request, Target};
use crate::wire::{self, Answer, Command, Payload};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::{Duration, Instant};

/// Writes of one group that may be unanswered at a time.
const WINDOW: u32 = 1024;
/// The smallest congestion window.
const MIN_LIMIT: u64 = 64;
/// The quota of cached results has space for this much in every session.
const SHORT_RESULTS_BYTES: usize = 2048;
/// A session that pins longer results is closed if no write follows.
const PINNING_TIME: Duration = Duration::from_secs(1);
const CLOSING_TIMEOUT: Duration = Duration::from_secs(5);

pub struct Session {
    id: u64,
    window: u64,
    /// The congestion window: how much of the window it uses now.
    limit: u64,
    time_to_live: Duration,
    /// No later than the last use that the group noticed.
    used_at: Instant,
    /// The numbers of the writes without a result.
    unanswered: BTreeSet<u64>,
    next: u64,
    /// At least the bytes of the received results that the group still caches.
    cached_bytes: usize,
}

impl Session {
    pub fn used(&mut self, at: Instant, result_bytes: usize) {
        self.used_at = self.used_at.max(at);
        self.cached_bytes += result_bytes;
    }

    /// Whether the group caches long results that no pending write will confirm.
    fn pins_results(&self) -> bool {
        self.unanswered.is_empty() && self.cached_bytes > SHORT_RESULTS_BYTES
    }

    fn lowest_unanswered(&self) -> u64 {
        self.unanswered.iter().next().copied().unwrap_or(self.next)
    }

    /// The next number, if the window has room for it.
    fn take_number(&mut self) -> Option<u64> {
        let number = Some(self.next).filter(|next| next - self.lowest_unanswered() < self.limit)?;
        if self.unanswered.is_empty() {
            self.cached_bytes = 0; // it confirms all earlier results
        }
        self.unanswered.insert(number);
        self.next += 1;
        Some(number)
    }

    /// Slow writes are not replaced. So a backlog waits in the client, and not in the socket ahead of renewals.
    fn settle(&mut self, number: u64, was_slow: bool) {
        self.unanswered.remove(&number);
        let wanted = if was_slow { self.limit.min(self.next - self.lowest_unanswered()) } else { self.limit + 1 };
        self.limit = wanted.max(MIN_LIMIT).min(self.window);
    }

    /// Whether it was unused for so long that the group may have ended it.
    fn is_stale(&self, now: Instant) -> bool {
        self.unanswered.is_empty() && now - self.used_at >= self.time_to_live / 2
    }
}

/// A write's place in a session, which need not be its group's present one.
pub struct Numbered {
    pub session: Rc<RefCell<Session>>,
    number: u64,
}

impl Numbered {
    /// What stands before the write's own payload.
    pub fn head(&self, group: u64, command: Command) -> Payload {
        let session = self.session.borrow();
        let head = Payload::default().u64(group).u64(session.id).u64(self.number);
        head.u64(session.lowest_unanswered()).u8(command as u8)
    }
}

/// The writes of one group.
#[derive(Default)]
pub struct Lane {
    session: Option<Rc<RefCell<Session>>>,
    /// The call that asks for a session.
    opening: Option<u64>,
    /// Writes without a number.
    queued: BTreeSet<u64>,
}

impl Core {
    fn lane(&mut self, group: u64) -> &mut Lane {
        self.lanes.entry(group).or_default()
    }

    pub(super) fn has_queued(&self, group: u64) -> bool {
        self.lanes.get(&group).map_or(false, |lane| !lane.queued.is_empty())
    }

    /// Takes a write whose group is known.
    pub(super) fn enqueue(&mut self, id: u64) {
        let group = self.call(id).group;
        self.lane(group).queued.insert(id);
        self.pump(group);
    }

    /// Sends queued writes as far as the session has room. Opens a session if there is none.
    pub(super) fn pump(&mut self, group: u64) {
        let now = self.now;
        while let Some(&id) = self.lane(group).queued.iter().next() {
            if self.timers.is_due(Timer::Deadline(id), now) {
                self.expire(id); // sending it now would only make its outcome unknown
                continue;
            }
            let lane = self.lane(group);
            lane.session = lane.session.take().filter(|session| !session.borrow().is_stale(now));
            let session = match &lane.session {
                Some(session) => Rc::clone(session),
                None => return self.open_session(group),
            };
            let number = match session.borrow_mut().take_number() {
                Some(number) => number,
                None => return,
            };
            lane.queued.remove(&id);
            self.call(id).numbered = Some(Numbered { session, number });
            self.dispatch(id);
        }
    }

    /// Takes a call out of its lane and its session. Another write may get its room.
    pub(super) fn withdraw(&mut self, id: u64) {
        let now = self.now;
        let call = self.call(id);
        let was_slow = call.may_be_applied() || call.first_sent_at.map_or(false, |at| now - at > ATTEMPT_TIMEOUT / 2);
        let (group, numbered) = (call.group, call.numbered.take());
        if let Some(lane) = self.lanes.get_mut(&group) {
            lane.queued.remove(&id);
            lane.opening = lane.opening.filter(|&opening| opening != id);
        }
        if let Some(numbered) = numbered {
            numbered.session.borrow_mut().settle(numbered.number, was_slow);
            self.pump(group);
            if numbered.session.borrow().pins_results() {
                self.timers.set(Timer::Pinning(group), now + PINNING_TIME);
            }
        }
    }

    pub(super) fn close_if_pinning(&mut self, group: u64) {
        if let Some(session) = self.lane(group).session.take_if(|session| session.borrow().pins_results()) {
            let payload = Payload::default().u64(group).u64(session.borrow().id);
            let closing = Request::new(Command::CloseSession, Target::Group(group), payload);
            let closing = Request { era: Some(self.eras.present()), ..closing };
            self.submit(closing, Box::new(()), self.now + CLOSING_TIMEOUT);
        }
    }

    fn open_session(&mut self, group: u64) {
        if self.lane(group).opening.is_none() {
            let payload = Payload::default().u64(group).u32(WINDOW).u32(0);
            let id = self.add(Request::new(Command::OpenSession, Target::Group(group), payload), Owner::OpenSession);
            self.call(id).group = group;
            self.lane(group).opening = Some(id);
            self.dispatch(id);
        }
    }

    /// Takes the answer to OPEN_SESSION, and returns the session's group.
    pub(super) fn opened(&mut self, id: u64, answer: &Answer) -> Option<u64> {
        let (group, used_at) = (self.call(id).group, self.call(id).first_sent_at?);
        let session = answer.decode(wire::SESSION, |fields| {
            let (id, window, _zero, millis) = (fields.u64()?, fields.u32()?, fields.u32()?, fields.u64()?);
            (id > 0 && window > 0 && millis > 0).then(|| Session {
                id,
                window: window.min(WINDOW).into(),
                limit: window.min(WINDOW).into(),
                time_to_live: Duration::from_millis(millis),
                used_at,
                unanswered: BTreeSet::new(),
                next: 1,
                cached_bytes: 0,
            })
        })?;
        self.lane(group).session = Some(Rc::new(RefCell::new(session)));
        Some(group)
    }

    /// Ends an OPEN_SESSION that was refused. Returns the writes that waited for it; none of them was applied.
    pub(super) fn abandon_opening(&mut self, id: u64) -> BTreeSet<u64> {
        let group = self.remove(id).group;
        std::mem::take(&mut self.lane(group).queued)
    }

    /// The group did not apply this sending. The write goes under a new session, unless an earlier sending may have
    /// been applied. Other writes of the old session will hear the same.
    pub(super) fn session_expired(&mut self, id: u64, message: &str) {
        let call = &self.calls[&id];
        if let (Some(lane), Some(expired)) = (self.lanes.get_mut(&call.group), &call.numbered) {
            lane.session = lane.session.take().filter(|session| !Rc::ptr_eq(session, &expired.session));
        }
        if call.may_be_applied() {
            self.give_up(id, message);
        } else {
            self.withdraw(id);
            self.enqueue(id);
        }
    }

    /// Closes the sessions whose leaders are connected. The others expire.
    pub(super) fn close_sessions(&mut self) {
        for (&group, lane) in &self.lanes {
            if let (Some(session), Some(leader)) = (&lane.session, self.topology.leader(group)) {
                let payload = Payload::default().u64(group).u64(session.borrow().id);
                self.topology.links[leader].tell(Command::CloseSession, &payload);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_writes_are_not_replaced_and_fast_ones_widen_the_window_again() {
        let (time_to_live, used_at, unanswered) = (Duration::MAX, Instant::now(), BTreeSet::new());
        let mut session =
            Session { id: 1, window: 1024, limit: 1024, time_to_live, used_at, unanswered, next: 1, cached_bytes: 0 };
        for number in 1..=1025 {
            while session.take_number().is_some() {}
            assert!(number <= 1024 || session.unanswered.len() == 64);
            session.settle(number, number <= 1024);
        }
        while session.take_number().is_some() {}
        assert_eq!(session.unanswered.len(), 65);
    }
}
