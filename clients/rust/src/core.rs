//! Sends each request to the leader of its group, and tries again until the request's time is over.
//!
//! The core runs on one thread. What happens reaches it as an [`Event`]. A *call* is a request without a result. It is
//! always in exactly one place: it waits for a description, for its session or for a connection; or it is in flight;
//! or it pauses before the next try.
//!
//! | module     | what it decides                                         |
//! |------------|---------------------------------------------------------|
//! | `calls`    | where a call goes, when it is tried again, how it ends  |
//! | `answers`  | what follows from an answer, a redirect or an error     |
//! | `writes`   | sessions, which make it safe to send a write again      |
//! | `links`    | connections, and what their silence or end means        |
//! | `cluster`  | finding the cluster; `roll_call` tells it from others   |
//! | `topology` | which node to ask                                       |
//! | `watches`  | which node serves a watch; `stream` takes its changes   |

mod answers;
mod calls;
mod cluster;
mod links;
mod roll_call;
mod stream;
mod timers;
mod topology;
mod watches;
mod writes;

use crate::connection::Outlet;
use crate::era::Eras;
use crate::error::CLOSED;
use crate::monitor::until;
use crate::pending::Reply;
use crate::request::Request;
use crate::watch::Inbox;
use crate::wire::Answer;
use crate::login::Access;
use crate::Error;
use calls::Call;
use roll_call::RollCall;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::mpsc::{Receiver, Sender};
use std::sync::Arc;
use std::time::{Duration, Instant};
use stream::{Stream, StreamId};
use timers::{Timer, Timers};
use topology::Topology;
use writes::Lane;

/// A connection that leaves a request unanswered for so long is closed.
pub const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(1500);
/// How often the client asks which servers the cluster has. All that it knows may leave while it is idle.
const REFRESH_TIME: Duration = Duration::from_secs(5);

pub enum Event {
    /// A request, and when its time is over.
    Submit(Request, Box<dyn Reply>, Instant),
    Watch(Arc<Inbox>),
    /// The reader of this watch has taken events, so nodes may send more.
    Taken(u64),
    Unwatch(u64),
    Connected(u64, Outlet),
    Received(u64, Answer),
    /// A frame is on its way, in either direction.
    Progressed(u64),
    Disconnected(u64, String),
    Close,
}

pub struct Core {
    events: Sender<Event>,
    access: Access,
    topology: Topology,
    roll_call: RollCall,
    eras: Arc<Eras>,
    timers: Timers,
    /// By id. Later calls have higher ids.
    calls: BTreeMap<u64, Call>,
    /// Of the payloads of all calls.
    pending_bytes: usize,
    /// Calls that wait for a description.
    unrouted: BTreeSet<u64>,
    /// The call that asks for one.
    describing: Option<u64>,
    /// By group.
    lanes: HashMap<u64, Lane>,
    streams: BTreeMap<StreamId, Stream>,
    /// Of each watched group: the index that its leader told last.
    lag_checks: HashMap<u64, Option<u64>>,
    /// Of calls and connections.
    last_id: u64,
    /// What went wrong last.
    trouble: String,
    now: Instant,
}

impl Core {
    /// Serves events until the client is closed. Connections report to `events`, which leads to `inbox`.
    pub fn run(seeds: &[String], access: Access, eras: Arc<Eras>, events: Sender<Event>, inbox: &Receiver<Event>) {
        let mut core = Core {
            events,
            access,
            topology: Topology::new(seeds),
            roll_call: RollCall::default(),
            eras,
            timers: Timers::default(),
            calls: BTreeMap::new(),
            pending_bytes: 0,
            unrouted: BTreeSet::new(),
            describing: None,
            lanes: HashMap::new(),
            streams: BTreeMap::new(),
            lag_checks: HashMap::new(),
            last_id: 0,
            trouble: "no node has answered".into(),
            now: Instant::now(),
        };
        core.refresh();
        loop {
            let event = inbox.recv_timeout(core.timers.next().map_or(REFRESH_TIME, until));
            core.now = Instant::now();
            match event {
                Ok(Event::Submit(request, reply, deadline)) => core.submit(request, reply, deadline),
                Ok(Event::Watch(inbox)) => core.open_watch(&inbox),
                Ok(Event::Taken(watch)) => core.taken(watch),
                Ok(Event::Unwatch(watch)) => core.forget_watch(watch),
                Ok(Event::Connected(connection, outlet)) => core.connected(connection, outlet),
                Ok(Event::Received(connection, answer)) => core.received(connection, &answer),
                Ok(Event::Progressed(connection)) => core.progressed(connection),
                Ok(Event::Disconnected(connection, why)) => core.disconnected(connection, &why),
                Ok(Event::Close) => return core.say_farewell(),
                Err(_) => {} // a timer is due
            }
            core.fire_timers();
        }
    }

    fn fire_timers(&mut self) {
        while let Some(timer) = self.timers.pop_due(self.now) {
            match timer {
                Timer::Deadline(call) => self.expire(call),
                Timer::Pause(call) => self.resume(call),
                Timer::Silence(link) => self.check_silence(link),
                Timer::Stream(stream) => self.visit_next_node(stream),
                Timer::LagCheck(group) => self.check_lag(group),
                Timer::Pinning(group) => self.close_if_pinning(group),
                Timer::Grace => self.wait_no_longer(),
                Timer::Refresh => self.refresh(),
            }
        }
    }

    fn refresh(&mut self) {
        self.timers.set(Timer::Refresh, self.now + REFRESH_TIME);
        if self.topology.cluster.is_some() {
            self.describe();
        }
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn say_farewell(&mut self) {
        self.close_sessions();
        self.topology.links.iter_mut().filter_map(|link| link.outlet.take()).for_each(Outlet::finish);
    }
}

/// However the core ends, nobody is left waiting, and a write in flight is not reported as failed.
impl Drop for Core {
    fn drop(&mut self) {
        for call in self.calls.values_mut() {
            let error = call.error(CLOSED);
            if let calls::Owner::User(reply) = &mut call.owner {
                reply.fail(error);
            }
        }
        for stream in self.streams.values() {
            stream.inbox.end(Error::Failed(CLOSED.into()));
        }
    }
}
