//! Watches as their reader sees them: docs/guides/watches.md tells what they promise. The core fills the [`Inbox`].

mod event;
mod inbox;
mod position;
mod request;

pub use event::{EventKind, WatchEvent};
pub use inbox::Inbox;
pub(crate) use position::digest;
pub use position::{Place, WatchPosition};
pub use request::WatchRequest;

use crate::core::Event;
use crate::description::NOT_KNOWN_YET;
use crate::error::CLOSED;
use crate::monitor::{after, until};
use crate::request::{index_in, Request};
use crate::{ApexClient, Error, Result, FOREVER};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

const IDENTITY_PAUSE: Duration = Duration::from_millis(50);

const CUT_OFF: &str =
    "NO_LEADER: the leader of a watched group does not answer, so changes may be missing; the watch goes on";

/// Watches.
impl ApexClient {
    /// Begins a watch, and returns when all its groups have taken it. A `&str` converts into the watch of that key.
    ///
    /// A watch from now sees every write that begins after this returns, and none that was acknowledged before this
    /// call. So to follow keys, watch first and then read them.
    pub fn watch(&self, request: impl Into<WatchRequest>) -> Result<Watch> {
        let request = request.into();
        request.check()?;
        let deadline = after(self.timeout);
        let (description, cluster) = loop {
            let description = self.describe()?;
            let is_known = description.incarnation != NOT_KNOWN_YET; // a node that starts does not know it
            let cluster = (description.cluster, if is_known { description.incarnation } else { 0 });
            if is_known || request.fits(cluster) {
                break (description, cluster);
            }
            if until(deadline).is_zero() {
                return Err(Error::Failed("TIMEOUT: no node knows yet which cluster it belongs to".into()));
            }
            std::thread::sleep(IDENTITY_PAUSE);
        };
        let groups = request.groups(&description.placement);
        let places = match request.places(&groups, cluster)? {
            Some(places) => places,
            None => self.with_timeout(until(deadline)).present_places(&groups)?,
        };
        let inbox = Arc::new(Inbox::new(request, cluster, self.timeout, places));
        let watch = Watch { client: self.clone(), inbox };
        if !self.core.send(Event::Watch(Arc::clone(&watch.inbox))) {
            return Err(Error::Failed(CLOSED.into()));
        }
        watch.inbox.await_beginning(deadline)?;
        Ok(watch)
    }

    /// Asks the leaders how far their groups are.
    fn present_places(&self, groups: &[u64]) -> Result<BTreeMap<u64, Place>> {
        let ask = |&group| (group, self.ask(Request::read_index(group), |answer| index_in(answer).map(Ok)));
        let asked: Vec<_> = groups.iter().map(ask).collect();
        asked.into_iter().map(|(group, index)| Ok((group, Place { version: index.wait()?, seen: 0 }))).collect()
    }
}

/// The changes of a key or prefix. Each comes once, and those of one group come in the order of their versions.
///
/// After a lost connection the watch goes on at another node. While no node can serve it, no events come. Dropping the
/// watch ends it. `for event in &watch` reads until the watch or its client is closed.
pub struct Watch {
    client: ApexClient,
    inbox: Arc<Inbox>,
}

impl Watch {
    /// Waits for the next event; None if none came in time.
    ///
    /// After all events before a gap, the error is [`Error::HistoryGone`]. If the watch or its client is closed, it is
    /// [`Error::Failed`]. It is also that, with `NO_LEADER`, if it has waited for twice the client's timeout and
    /// [`Watch::is_cut_off`]. Then the watch goes on.
    pub fn next(&self, timeout: Duration) -> Result<Option<WatchEvent>> {
        let taken = self.inbox.take(after(timeout))?;
        if taken.is_none() && timeout / 2 >= self.inbox.timeout && self.is_cut_off() {
            return Err(Error::Failed(CUT_OFF.into()));
        }
        Ok(taken.map(|(event, is_time_for_credit)| {
            if is_time_for_credit {
                self.client.core.send(Event::Taken(self.inbox.id));
            }
            event
        }))
    }

    /// Whether the leader of a watched group has not answered within the client's timeout, or within 5 s. Then no
    /// events come, although keys may change. It is false again when the leader answers.
    pub fn is_cut_off(&self) -> bool {
        self.inbox.is_cut_off()
    }

    /// The events, until the watch or its client is closed. [`Error::HistoryGone`] can be the last item.
    pub fn iter(&self) -> Events<'_> {
        Events(Some(self))
    }

    /// Where this watch is: behind the last event that was taken from it. A new watch with
    /// [`WatchRequest::after_position`] begins with the next one.
    pub fn position(&self) -> WatchPosition {
        self.inbox.position()
    }

    /// Ends the watch without waiting. Another thread can call this to stop the reader.
    pub fn close(&self) {
        self.inbox.close();
        self.client.core.send(Event::Unwatch(self.inbox.id));
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.close();
    }
}

impl fmt::Debug for Watch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Watch").field("request", &self.inbox.request).field("position", &self.position()).finish()
    }
}

impl<'a> IntoIterator for &'a Watch {
    type Item = Result<WatchEvent>;
    type IntoIter = Events<'a>;

    fn into_iter(self) -> Events<'a> {
        self.iter()
    }
}

/// The iterator of a [`Watch`]. It waits for each event.
#[derive(Debug)]
pub struct Events<'a>(Option<&'a Watch>);

impl Iterator for Events<'_> {
    type Item = Result<WatchEvent>;

    fn next(&mut self) -> Option<Result<WatchEvent>> {
        match self.0?.next(FOREVER).transpose()? {
            Ok(event) => Some(Ok(event)),
            Err(error) => {
                self.0 = None;
                (error.word() != "CLOSED").then_some(Err(error))
            }
        }
    }
}
