//! The changes of one group for one watch. They come from one node at a time. After any trouble they come from the
//! next node, exactly from where they ended.

use crate::watch::{Inbox, Place};
use crate::wire::{Fields, Payload, MAX_KEY_BYTES, MAX_VALUE_BYTES};
use crate::WatchEvent;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// A node that is behind the leader for longer is left.
const LONGEST_LAG: Duration = Duration::from_millis(500);
/// A key, two values, and the numbers around them.
const LONGEST_CHANGE_BYTES: usize = MAX_KEY_BYTES + 2 * MAX_VALUE_BYTES + 29;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StreamId {
    pub watch: u64,
    pub group: u64,
}

pub struct Stream {
    pub inbox: Arc<Inbox>,
    group: u64,
    /// Behind the last change that came.
    pub place: Place,
    /// Whether some node has taken it.
    has_begun: bool,
    /// Its version when the lag check that is under way began. The leader's index cannot be lower.
    pub checked_version: Option<u64>,
    pub round: Round,
    /// None between two nodes.
    pub visit: Option<Visit>,
}

/// A round asks each node once, until one proves to be of use. To take the watch is not enough: it may be cut off.
#[derive(Default)]
pub struct Round {
    pub tried: Vec<usize>,
    /// The lowest floor of the nodes that lack the history.
    pub floor: Option<u64>,
    /// How many rounds before this one were in vain.
    pub failures: u32,
}

/// What a stream has on one connection.
#[derive(Default)]
pub struct Visit {
    pub link: usize,
    /// The sequence of the WATCH, once the node has taken it.
    pub sequence: Option<u32>,
    /// The one call that has no answer yet.
    pub asked: Option<u64>,
    credit_bytes: usize,
    /// The beginning of a change whose end has not come.
    unfinished: Vec<u8>,
    /// How many changes of the first version came from an earlier node.
    repeats: u32,
    /// How far the node has applied the log.
    applied: u64,
    /// How far it must have soon, and since when.
    owed: Option<(u64, Instant)>,
}

impl Stream {
    pub fn new(inbox: Arc<Inbox>, group: u64, place: Place) -> Stream {
        Stream { inbox, group, place, has_begun: false, checked_version: None, round: Round::default(), visit: None }
    }

    /// Begins a visit, and returns the payload of its WATCH.
    pub fn visit(&mut self, link: usize) -> Payload {
        let credit_bytes = self.inbox.room_bytes(self.group);
        self.round.tried.push(link);
        self.visit = Some(Visit { link, credit_bytes, repeats: self.place.seen, ..Visit::default() });
        self.inbox.request.payload(self.group, self.place.version, !self.has_begun, credit_bytes)
    }

    /// The node has answered WATCH.
    pub fn taken_as(&mut self, sequence: u32) {
        if let Some(visit) = &mut self.visit {
            visit.sequence = Some(sequence);
        }
        if !std::mem::replace(&mut self.has_begun, true) {
            self.inbox.stream_began();
        }
    }

    /// The payload of a WATCH_MORE, if the node can be asked now and would get at least so much credit.
    pub fn more_credit(&mut self, least_bytes: usize) -> Option<Payload> {
        let visit = self.visit.as_mut().filter(|visit| visit.asked.is_none())?;
        let more_bytes = self.inbox.room_bytes(self.group).saturating_sub(visit.credit_bytes);
        let sequence = visit.sequence.filter(|_| more_bytes >= least_bytes)?;
        visit.credit_bytes += more_bytes;
        Some(Payload::default().u32(sequence).u32(more_bytes as u32))
    }

    /// Takes the payload of CHANGES. None if it breaks the protocol.
    pub fn receive(&mut self, payload: &mut Fields) -> Option<()> {
        let visit = self.visit.as_mut()?;
        payload.u64().filter(|&group| group == self.group)?;
        let complete = payload.u64()?;
        visit.applied = payload.u64()?;
        visit.credit_bytes = visit.credit_bytes.checked_sub(payload.0.len())?;
        visit.unfinished.extend_from_slice(payload.rest());

        let before = self.place;
        let mut rest = &visit.unfinished[..];
        while let Some((event, bytes)) = WatchEvent::first_in(rest, self.group, self.inbox.request.wants_previous) {
            let event = event.filter(|event| event.version > self.place.version && visit.sequence.is_some())?;
            rest = &rest[bytes..];
            if visit.repeats > 0 && event.version == self.place.version + 1 {
                visit.repeats -= 1;
            } else {
                visit.repeats = 0;
                self.place = self.place.behind(event.version);
                self.inbox.add(event, self.place, bytes);
            }
        }
        let taken_bytes = visit.unfinished.len() - rest.len();
        visit.unfinished.drain(..taken_bytes);

        if complete > self.place.version {
            visit.repeats = 0;
            self.place = Place { version: complete, seen: 0 };
            self.inbox.reach(self.group, self.place);
        }
        if self.place != before {
            self.round = Round::default();
        }
        (visit.unfinished.len() < LONGEST_CHANGE_BYTES).then_some(())
    }

    /// Takes what the leader said of its index. Returns whether the node has to be asked for its progress.
    pub fn is_behind(&mut self, index: Option<u64>, now: Instant) -> bool {
        let version = self.place.version;
        match &mut self.visit {
            Some(visit) if index.map_or(true, |index| version < index) => {
                if visit.owed.map_or(true, |(owed, _)| owed <= visit.applied.max(version)) {
                    visit.owed = index.map(|index| (index, now));
                }
                return true;
            }
            Some(Visit { sequence: Some(_), .. }) => self.round = Round::default(),
            _ => {}
        }
        false
    }

    /// Whether the node has stayed behind the leader for too long.
    pub fn lags(&self, now: Instant) -> bool {
        matches!(&self.visit, Some(Visit { owed: Some((owed, since)), applied, .. })
            if self.place.version.max(*applied) < *owed && now - *since > LONGEST_LAG)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::WatchRequest;

    fn watching(window_bytes: usize) -> Stream {
        let start = Place { version: 4, seen: 0 };
        let request = WatchRequest::prefix("").with_window(window_bytes);
        let inbox = Inbox::new(request, (0, 0), std::time::Duration::from_secs(5), [(1, start)].into());
        let mut stream = Stream::new(Arc::new(inbox), 1, start);
        move_on(&mut stream);
        stream
    }

    fn move_on(stream: &mut Stream) {
        stream.visit(0);
        stream.taken_as(7);
    }

    /// Each takes 18 bytes.
    fn puts(changes: &[(u64, &str)]) -> Vec<u8> {
        let put = |all: Payload, (version, key): &(u64, &str)| all.u64(*version).u8(1).string(key.as_bytes()).u32(0);
        changes.iter().fold(Payload::default(), put).0
    }

    fn receive(stream: &mut Stream, complete: u64, changes: &[u8]) -> Option<()> {
        stream.receive(&mut Fields(&Payload::default().u64(1).u64(complete).u64(complete).bytes(changes).0))
    }

    fn read(stream: &Stream) -> String {
        let next = || stream.inbox.take(Instant::now()).unwrap();
        std::iter::from_fn(next).map(|(event, _)| event.key_text().into_owned()).collect()
    }

    #[test]
    fn the_next_node_goes_on_in_the_middle_of_a_version_and_of_a_change() {
        let changes = puts(&[(5, "a"), (5, "b"), (5, "c"), (6, "d")]);
        let mut stream = watching(1024);
        receive(&mut stream, 4, &changes[..2 * 18 + 5]).unwrap();
        assert_eq!(stream.place, Place { version: 4, seen: 2 });
        move_on(&mut stream);
        changes.chunks(7).for_each(|piece| receive(&mut stream, 4, piece).unwrap());
        assert_eq!(read(&stream), "abcd");
    }

    #[test]
    fn the_position_stays_behind_the_last_event_that_was_read() {
        let mut stream = watching(1024);
        receive(&mut stream, 9, &puts(&[(5, "a"), (5, "b")])).unwrap();
        let place = |stream: &Stream| stream.inbox.position().places[&1];
        assert_eq!(place(&stream), Place { version: 4, seen: 0 });
        stream.inbox.take(Instant::now()).unwrap();
        assert_eq!(place(&stream), Place { version: 4, seen: 1 });
        stream.inbox.take(Instant::now()).unwrap();
        assert_eq!(place(&stream), Place { version: 9, seen: 0 });
    }

    #[test]
    fn a_node_gets_credit_only_for_what_was_read() {
        let mut stream = watching(64);
        receive(&mut stream, 7, &puts(&[(5, "a"), (6, "b"), (7, "c")])).unwrap();
        assert!(stream.more_credit(1).is_none());
        read(&stream);
        assert_eq!(stream.more_credit(1).unwrap().0, Payload::default().u32(7).u32(3 * 18).0);
    }

    #[test]
    fn an_old_change_or_one_without_credit_breaks_the_protocol() {
        assert!(receive(&mut watching(64), 4, &puts(&[(4, "a")])).is_none());
        assert!(receive(&mut watching(64), 4, &puts(&[(5, "a"), (6, "b"), (7, "c"), (8, "d")])).is_none());
    }

    #[test]
    fn a_node_lags_if_it_does_not_reach_the_index_of_the_leader_in_time() {
        let (mut stream, now) = (watching(64), Instant::now());
        assert!(stream.is_behind(Some(9), now) && stream.is_behind(Some(12), now + LONGEST_LAG));
        assert!(!stream.lags(now + LONGEST_LAG) && stream.lags(now + 2 * LONGEST_LAG));
        receive(&mut stream, 9, &[]).unwrap();
        assert!(!stream.lags(now + 2 * LONGEST_LAG));
    }
}
