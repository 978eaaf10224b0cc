//! What the core has to do later.

use super::stream::StreamId;
use std::collections::hash_map::RandomState;
use std::collections::{BTreeSet, HashMap};
use std::hash::{BuildHasher, Hasher};
use std::time::{Duration, Instant};

const SHORTEST_PAUSE: Duration = Duration::from_millis(5);
pub const LONGEST_PAUSE: Duration = Duration::from_millis(320);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The time of this call is over.
    Deadline(u64),
    /// This call is tried again.
    Pause(u64),
    /// This link may have been silent for too long.
    Silence(usize),
    /// This stream asks the next node.
    Stream(StreamId),
    /// The leader of this group is asked how far it is.
    LagCheck(u64),
    /// The session of this group may have pinned results for too long.
    Pinning(u64),
    Refresh,
    /// The roll call waits no longer.
    Grace,
}

/// Each timer has at most one time.
#[derive(Default)]
pub struct Timers {
    times: HashMap<Timer, Instant>,
    in_order: BTreeSet<(Instant, Timer)>,
}

impl Timers {
    pub fn set(&mut self, timer: Timer, due: Instant) {
        self.cancel(timer);
        self.times.insert(timer, due);
        self.in_order.insert((due, timer));
    }

    pub fn cancel(&mut self, timer: Timer) {
        if let Some(due) = self.times.remove(&timer) {
            self.in_order.remove(&(due, timer));
        }
    }

    pub fn is_due(&self, timer: Timer, now: Instant) -> bool {
        self.times.get(&timer).map_or(false, |&due| due <= now)
    }

    pub fn next(&self) -> Option<Instant> {
        self.in_order.iter().next().map(|&(due, _)| due)
    }

    pub fn pop_due(&mut self, now: Instant) -> Option<Timer> {
        let &(_, timer) = self.in_order.iter().next().filter(|&&(due, _)| due <= now)?;
        self.cancel(timer);
        Some(timer)
    }
}

/// How long to rest after so many failures: half to one and a half of a time that doubles up to a bound.
pub fn backoff(failures: u32) -> Duration {
    let mean = (SHORTEST_PAUSE * (1 << failures.saturating_sub(1).min(10))).min(LONGEST_PAUSE);
    mean / 2 + mean * (random() % 1024) as u32 / 1024
}

/// The standard library has no generator of random numbers, but each of its hash maps has a random seed.
pub fn random() -> usize {
    RandomState::new().build_hasher().finish() as usize
}
