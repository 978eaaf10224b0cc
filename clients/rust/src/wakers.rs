//! Wakes async tasks on a thread of their own.
//!
//! A waker is the user's code. It may poll its task at once, or drop it with a lock inside, and so wait for a request.
//! On the core's thread, that request and its timeout would never run.

use std::panic::{catch_unwind, AssertUnwindSafe};
use std::sync::mpsc::{channel, Sender};
use std::sync::{Mutex, PoisonError};
use std::task::Waker;
use std::thread;

/// The thread begins with the first waker. It ends when this is dropped, after it has called all wakers.
#[derive(Debug, Default)]
pub struct Wakers(Mutex<Option<Sender<Waker>>>);

impl Wakers {
    pub fn wake(&self, waker: Waker) {
        let mut queue = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = queue.get_or_insert_with(start).send(waker);
    }
}

fn start() -> Sender<Waker> {
    let (queue, wakers) = channel::<Waker>();
    thread::spawn(move || {
        for waker in wakers {
            // The panic of one task must not leave the others asleep.
            let _ = catch_unwind(AssertUnwindSafe(|| waker.wake()));
        }
    });
    queue
}
