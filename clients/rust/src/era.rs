//! An *era* is the time that a client spends with one cluster. Another cluster may give out the same tokens and lease
//! ids, so a request that carries one is sent only within its era.

use crate::monitor::Monitor;
use std::fmt;
use std::sync::Weak;

/// The error of a request whose era is over.
pub const OVER: &str = "FENCED: the lock or lease is of a cluster that has been replaced";

/// What ends with its era.
pub trait Mortal: Send + Sync {
    fn lose(&self);
}

/// Counts the eras of one client.
pub struct Eras(Monitor<(u64, Vec<Weak<dyn Mortal>>)>);

impl Eras {
    pub fn new() -> Eras {
        Eras(Monitor::new((0, Vec::new())))
    }

    pub fn present(&self) -> u64 {
        self.0.lock().0
    }

    /// Tells a thing when an era ends, or now if it has ended.
    pub fn enrol(&self, era: u64, thing: Weak<dyn Mortal>) {
        let (present, things) = &mut *self.0.lock();
        if *present == era {
            things.retain(|each| each.strong_count() > 0);
            things.push(thing);
        } else if let Some(thing) = thing.upgrade() {
            thing.lose();
        }
    }

    pub fn begin_next(&self) {
        let (present, things) = &mut *self.0.lock();
        *present += 1;
        things.drain(..).filter_map(|thing| thing.upgrade()).for_each(|thing| thing.lose());
    }
}

impl fmt::Debug for Eras {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Eras").field(&self.present()).finish()
    }
}
