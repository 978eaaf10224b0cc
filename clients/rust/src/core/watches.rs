//! Finds a node for each stream of a watch, and leaves one that fails or lags.

use super::calls::Owner;
use super::stream::{Round, Stream, StreamId};
use super::timers::{backoff, Timer};
use super::Core;
use crate::request::{Request, Target};
use crate::watch::Inbox;
use crate::wire::{self, Answer, Command, Payload};
use crate::Error;
use std::sync::Arc;
use std::time::Duration;

/// How often the leader of a watched group is asked for its index. A node that is cut off does not know what it
/// misses, so only this tells silence from a quiet key.
const CHECK_TIME: Duration = Duration::from_millis(250);
/// The same while nothing happens in the group.
const IDLE_CHECK_TIME: Duration = Duration::from_secs(1);
/// How long the leader may take to tell its index, unless a client's timeout is shorter.
const CHECK_TIMEOUT: Duration = Duration::from_secs(5);

impl Core {
    fn stream(&mut self, id: StreamId) -> &mut Stream {
        self.streams.get_mut(&id).expect("a stream that has not ended")
    }

    fn streams_of(&self, watch: u64) -> Vec<StreamId> {
        let all = StreamId { watch, group: 0 }..=StreamId { watch, group: u64::MAX };
        self.streams.range(all).map(|(&id, _)| id).collect()
    }

    // Watches begin and end.

    pub(super) fn open_watch(&mut self, inbox: &Arc<Inbox>) {
        for (group, place) in inbox.position().places {
            let id = StreamId { watch: inbox.id, group };
            self.streams.insert(id, Stream::new(Arc::clone(inbox), group, place));
            if self.topology.cluster != Some(inbox.cluster) {
                return self.end_for_new_cluster(id);
            }
            self.timers.set(Timer::Stream(id), self.now);
            self.lag_checks.entry(group).or_insert_with(|| {
                self.timers.set(Timer::LagCheck(group), self.now + CHECK_TIME);
                None
            });
        }
    }

    pub(super) fn forget_watch(&mut self, watch: u64) {
        for id in self.streams_of(watch) {
            self.leave(id, "the watch has ended");
            self.timers.cancel(Timer::Stream(id));
            self.streams.remove(&id);
        }
    }

    /// Ends the whole watch of a stream.
    fn history_gone(&mut self, id: StreamId, why: &str, floor: u64) {
        self.stream(id).inbox.end(Error::history_gone(why, id.group, floor));
        self.forget_watch(id.watch);
    }

    fn end_for_new_cluster(&mut self, id: StreamId) {
        self.history_gone(id, "the cluster was created anew", 0);
    }

    pub(super) fn end_all_watches(&mut self) {
        while let Some(&id) = self.streams.keys().next() {
            self.end_for_new_cluster(id);
        }
    }

    // Streams move from node to node.

    pub(super) fn visit_next_node(&mut self, id: StreamId) {
        let round = &self.streams[&id].round;
        match (self.topology.choose_replica(id.group, &round.tried, self.now), round.floor) {
            (Some(link), _) if self.topology.links[link].is_usable(self.now) => {
                let payload = self.stream(id).visit(link);
                self.ask_node(id, Command::Watch, payload);
            }
            (Some(link), _) => self.timers.set(Timer::Stream(id), self.topology.links[link].ready_at(self.now)),
            (None, Some(floor)) => {
                let why = "nodes keep only recent changes, while a group is watched";
                self.history_gone(
                    id,
                    &format!("{why}; those of group {} begin after version {floor}", id.group),
                    floor,
                );
            }
            (None, None) => {
                if let Some(message) = self.lockout() {
                    self.stream(id).inbox.end(Error::Failed(message));
                    return self.forget_watch(id.watch);
                }
                let failures = round.failures + 1;
                self.stream(id).round = Round { failures, ..Round::default() };
                self.timers.set(Timer::Stream(id), self.now + backoff(failures));
                self.describe();
                self.look_elsewhere();
            }
        }
    }

    /// Sends a request to the node that a stream visits.
    fn ask_node(&mut self, id: StreamId, command: Command, payload: Payload) {
        let call = self.add(Request::new(command, Target::AnyNode, payload), Owner::Stream(id));
        let visit = self.stream(id).visit.as_mut().expect("a stream that visits a node");
        visit.asked = Some(call);
        let link = visit.link;
        self.send(link, call);
    }

    /// Forgets the stream's node, and a change that it has sent in part. If the node took the watch, it may again.
    pub(super) fn leave(&mut self, id: StreamId, why: &str) {
        let stream = self.stream(id);
        stream.inbox.note_trouble(why);
        if let Some((link, sequence)) = stream.visit.take().and_then(|visit| Some((visit.link, visit.sequence?))) {
            stream.round.tried.retain(|&tried| tried != link);
            self.unwatch(link, sequence);
        }
        self.timers.set(Timer::Stream(id), self.now);
    }

    /// Leaves a node that is of no use in this round.
    fn pass_over(&mut self, id: StreamId, link: usize, problem: &str) {
        self.leave(id, &format!("{}: {problem}", self.topology.links[link].address));
        self.stream(id).round.tried.push(link);
    }

    fn unwatch(&mut self, link: usize, sequence: u32) {
        self.topology.links[link].streams.remove(&sequence);
        self.topology.links[link].tell(Command::Unwatch, &Payload::default().u32(sequence));
    }

    // What nodes answer. Methods return None for an answer that breaks the protocol.

    /// Whether a stream still waits for a call. It then does not any more.
    fn settle(&mut self, id: StreamId, call: u64) -> bool {
        let visit = self.streams.get_mut(&id).and_then(|stream| stream.visit.as_mut());
        visit.filter(|visit| visit.asked == Some(call)).and_then(|visit| visit.asked.take()).is_some()
    }

    pub(super) fn stream_refused(&mut self, id: StreamId, call: u64, why: &str) {
        if self.settle(id, call) {
            self.leave(id, why);
        }
    }

    /// Takes the answer to a WATCH or WATCH_MORE.
    pub(super) fn stream_answered(&mut self, id: StreamId, call: u64, link: usize, answer: &Answer) -> Option<()> {
        if !self.settle(id, call) {
            self.unwatch(link, answer.sequence); // the node may have taken a watch that has ended meanwhile
            return Some(());
        }
        let fits = self.take_changes(id, link, answer);
        let now = self.now;
        let Some(stream) = self.streams.get_mut(&id) else { return fits };
        match &stream.visit {
            None => {}
            Some(_) if fits.is_none() => self.leave(id, "a node gave an answer that does not fit"),
            Some(visit) if visit.sequence.is_none() => {
                stream.taken_as(answer.sequence);
                self.topology.links[link].streams.insert(answer.sequence, id);
            }
            Some(_) if stream.lags(now) => self.pass_over(id, link, "it lags behind the leader"),
            Some(_) => {}
        }
        self.renew_credit(id);
        fits
    }

    pub(super) fn further_answer(&mut self, link: usize, answer: &Answer) -> Option<()> {
        if let Some(&id) = self.topology.links[link].streams.get(&answer.sequence) {
            self.take_changes(id, link, answer)?;
            if self.streams.contains_key(&id) {
                self.renew_credit(id);
            }
        }
        Some(())
    }

    fn take_changes(&mut self, id: StreamId, link: usize, answer: &Answer) -> Option<()> {
        match answer.code {
            wire::ERROR => {
                let message = answer.text(wire::ERROR)?;
                self.leave(id, &format!("{}: {message}", self.topology.links[link].address));
                if message.starts_with("REFUSED: not allowed") {
                    self.stream(id).inbox.end(Error::Failed(message));
                    self.forget_watch(id.watch);
                }
            }
            wire::HISTORY_GONE => {
                let floor = answer.decode(wire::HISTORY_GONE, |fields| {
                    let (group, _complete, floor) = (fields.u64()?, fields.u64()?, fields.u64()?);
                    (group == id.group).then_some(floor)
                })?;
                let round = &mut self.stream(id).round;
                round.floor = Some(round.floor.map_or(floor, |lowest| lowest.min(floor)));
                self.pass_over(id, link, "it lacks the history");
            }
            _ => answer.decode(wire::CHANGES, |fields| self.stream(id).receive(fields))?,
        }
        Some(())
    }

    // Credit, and the check for lag.

    pub(super) fn taken(&mut self, watch: u64) {
        self.streams_of(watch).into_iter().for_each(|id| self.renew_credit(id));
    }

    /// Gives the node more credit, if half of the window is free.
    fn renew_credit(&mut self, id: StreamId) {
        let half = self.stream(id).inbox.request.window_bytes / 2;
        self.ask_for_more(id, half);
    }

    fn ask_for_more(&mut self, id: StreamId, least_bytes: usize) {
        if let Some(payload) = self.stream(id).more_credit(least_bytes) {
            self.ask_node(id, Command::WatchMore, payload);
        }
    }

    pub(super) fn check_lag(&mut self, group: u64) {
        let (mut is_watched, mut timeout) = (false, CHECK_TIMEOUT);
        for (_, stream) in self.streams.iter_mut().filter(|(id, _)| id.group == group) {
            stream.checked_version = Some(stream.place.version);
            is_watched = true;
            timeout = timeout.min(stream.inbox.timeout);
        }
        if is_watched {
            let call = self.add(Request::read_index(group), Owner::LagCheck(group));
            self.timers.set(Timer::Deadline(call), self.now + timeout);
            self.route(call);
        } else {
            self.lag_checks.remove(&group);
        }
    }

    /// The leader has told its index, or has not. A stream that is behind asks its node. So its place also moves while
    /// its keys are quiet, and stays within the history.
    pub(super) fn lag_checked(&mut self, group: u64, index: Option<u64>) {
        let mut is_idle = self.lag_checks.insert(group, index) == Some(index);
        let now = self.now;
        for id in Vec::from_iter(self.streams.keys().copied().filter(|id| id.group == group)) {
            match (self.stream(id).checked_version.take(), index) {
                (None, _) => {} // it began after the check
                (Some(version), Some(index)) if index < version => {
                    let why = format!("version {version} is not of this cluster: group {group} is only at {index}");
                    self.history_gone(id, &why, index);
                }
                (Some(_), _) => {
                    self.stream(id).inbox.checked(group, index.is_some());
                    if self.stream(id).is_behind(index, now) {
                        self.ask_for_more(id, 0);
                        is_idle = false;
                    }
                }
            }
        }
        self.timers.set(Timer::LagCheck(group), now + if is_idle { IDLE_CHECK_TIME } else { CHECK_TIME });
    }
}
