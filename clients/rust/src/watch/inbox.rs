use super::position::{digest, Place};
use crate::monitor::Monitor;
use crate::{Error, Result, WatchEvent, WatchPosition, WatchRequest};
use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// The events of one watch between the core and their reader. It holds at most a window and one event for each group.
pub struct Inbox {
    pub id: u64,
    pub request: WatchRequest,
    /// The cluster whose versions its places have.
    pub cluster: u128,
    incarnation: u64,
    /// Of the client that began it.
    pub timeout: Duration,
    state: Monitor<State>,
}

struct State {
    /// Each event with the place behind it, and its bytes on the wire.
    waiting: VecDeque<(WatchEvent, Place, usize)>,
    /// By group.
    progress: BTreeMap<u64, Progress>,
    /// Taken by the reader since the core last heard of it.
    freed_bytes: usize,
    /// Streams that no node has taken yet.
    unbegun: usize,
    /// What went wrong last, for the message if the watch does not begin in time.
    trouble: String,
    /// Why no more events come.
    end: Option<Error>,
    is_closed: bool,
}

struct Progress {
    received: Place,
    /// Where the reader is, while events wait.
    taken: Place,
    waiting_bytes: usize,
    /// Whether the leader has left the last check unanswered.
    is_cut_off: bool,
}

impl Progress {
    fn of_reader(&self) -> Place {
        if self.waiting_bytes == 0 {
            self.received
        } else {
            self.taken
        }
    }
}

impl State {
    fn progress(&mut self, group: u64) -> &mut Progress {
        self.progress.get_mut(&group).expect("a group of this watch")
    }
}

impl Inbox {
    pub fn new(
        request: WatchRequest,
        (cluster, incarnation): (u128, u64),
        timeout: Duration,
        places: BTreeMap<u64, Place>,
    ) -> Inbox {
        static NEXT_ID: AtomicU64 = AtomicU64::new(0);
        let start =
            |(&group, &place)| (group, Progress { received: place, taken: place, waiting_bytes: 0, is_cut_off: false });
        let state = State {
            waiting: VecDeque::new(),
            progress: places.iter().map(start).collect(),
            freed_bytes: 0,
            unbegun: places.len(),
            trouble: "no node has answered".into(),
            end: None,
            is_closed: false,
        };
        Inbox {
            id: NEXT_ID.fetch_add(1, Ordering::Relaxed),
            request,
            cluster,
            incarnation,
            timeout,
            state: Monitor::new(state),
        }
    }

    // For the reader.

    pub fn await_beginning(&self, deadline: Instant) -> Result<()> {
        let state = self.state.wait(deadline, |state| state.unbegun == 0 || state.end.is_some());
        if state.unbegun == 0 {
            return Ok(());
        }
        let timeout = || Error::Failed(format!("TIMEOUT: the watch could not begin in time ({})", state.trouble));
        Err(state.end.clone().unwrap_or_else(timeout))
    }

    /// The next event, and whether it is time for more credit. That is so once for each quarter of a window.
    pub fn take(&self, deadline: Instant) -> Result<Option<(WatchEvent, bool)>> {
        let mut state =
            self.state.wait(deadline, |state| !state.waiting.is_empty() || state.end.is_some() || state.is_closed);
        if state.is_closed {
            return Err(Error::Failed("CLOSED: this watch was closed".into()));
        }
        let (event, behind, bytes) = match state.waiting.pop_front() {
            Some(first) => first,
            None => return state.end.clone().map_or(Ok(None), Err),
        };
        let progress = state.progress(event.group);
        progress.taken = behind;
        progress.waiting_bytes -= bytes;
        state.freed_bytes += bytes;
        let is_time_for_credit = state.freed_bytes >= self.request.window_bytes / 4;
        if is_time_for_credit {
            state.freed_bytes = 0;
        }
        Ok(Some((event, is_time_for_credit)))
    }

    pub fn is_cut_off(&self) -> bool {
        self.state.lock().progress.values().any(|each| each.is_cut_off)
    }

    pub fn position(&self) -> WatchPosition {
        let places = self.state.lock().progress.iter().map(|(&group, each)| (group, each.of_reader())).collect();
        WatchPosition { places, digest: digest(self.cluster, self.incarnation) }
    }

    pub fn close(&self) {
        self.state.change(|state| state.is_closed = true);
    }

    // For the core.

    pub fn stream_began(&self) {
        self.state.change(|state| state.unbegun -= 1);
    }

    pub fn add(&self, event: WatchEvent, behind: Place, bytes: usize) {
        self.state.change(|state| {
            let progress = state.progress(event.group);
            progress.taken = progress.of_reader();
            progress.received = behind;
            progress.waiting_bytes += bytes;
            state.waiting.push_back((event, behind, bytes));
        });
    }

    /// A group has no further changes up to a place.
    pub fn reach(&self, group: u64, place: Place) {
        self.state.lock().progress(group).received = place;
    }

    /// How much of a group's window is free.
    pub fn room_bytes(&self, group: u64) -> usize {
        self.request.window_bytes.saturating_sub(self.state.lock().progress(group).waiting_bytes)
    }

    pub fn checked(&self, group: u64, is_answered: bool) {
        self.state.lock().progress(group).is_cut_off = !is_answered;
    }

    pub fn note_trouble(&self, trouble: &str) {
        self.state.lock().trouble = trouble.into();
    }

    pub fn end(&self, why: Error) {
        self.state.change(|state| state.end = Some(why));
    }
}
