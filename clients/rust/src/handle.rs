//! The thread of the core, as the clones of one client share it.

use crate::core::{Core, Event};
use crate::era::Eras;
use crate::login::Access;
use std::sync::mpsc::{channel, Sender};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};

/// Empty once it is closed.
#[derive(Debug)]
pub struct Handle(Mutex<Option<(Sender<Event>, JoinHandle<()>)>>);

impl Handle {
    pub fn start(seeds: Vec<String>, access: Access, eras: Arc<Eras>) -> Handle {
        let (events, inbox) = channel();
        let own = events.clone();
        Handle(Mutex::new(Some((events, thread::spawn(move || Core::run(&seeds, access, eras, own, &inbox))))))
    }

    /// Returns false, and drops the event, if the core has ended.
    pub fn send(&self, event: Event) -> bool {
        let running = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        running.as_ref().map_or(false, |(events, _)| events.send(event).is_ok())
    }

    pub fn close(&self) {
        let running = self.0.lock().unwrap_or_else(PoisonError::into_inner).take();
        if let Some((events, core)) = running {
            let _ = events.send(Event::Close);
            let _ = core.join();
        }
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.close();
    }
}
