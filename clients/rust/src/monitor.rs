//! State that threads share and wait for.

use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

pub const HUNDRED_YEARS: Duration = Duration::from_secs(36_525 * 86_400);

/// The moment that is so long from now. Unlike an addition, it cannot overflow.
pub fn after(time: Duration) -> Instant {
    Instant::now() + time.min(HUNDRED_YEARS)
}

/// How long it is until a moment; zero if it has passed.
pub fn until(moment: Instant) -> Duration {
    moment.saturating_duration_since(Instant::now())
}

pub struct Monitor<T> {
    state: Mutex<T>,
    changed: Condvar,
}

impl<T> Monitor<T> {
    pub fn new(state: T) -> Monitor<T> {
        Monitor { state: Mutex::new(state), changed: Condvar::new() }
    }

    /// For reading, and for changes that nobody waits for.
    pub fn lock(&self) -> MutexGuard<'_, T> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Changes the state, and wakes all who wait.
    pub fn change<R>(&self, change: impl FnOnce(&mut T) -> R) -> R {
        let result = change(&mut self.lock());
        self.changed.notify_all();
        result
    }

    /// Waits until a condition holds, or until the deadline.
    pub fn wait(&self, deadline: Instant, holds: impl Fn(&T) -> bool) -> MutexGuard<'_, T> {
        let woken = self.changed.wait_timeout_while(self.lock(), until(deadline), |state| !holds(state));
        woken.unwrap_or_else(PoisonError::into_inner).0
    }
}
