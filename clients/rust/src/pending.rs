//! How the result of a request gets from the core to its caller.

use crate::error::CLOSED;
use crate::monitor::{after, Monitor, HUNDRED_YEARS};
use crate::wakers::Wakers;
use crate::wire::Answer;
use crate::{Error, Result};
use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

/// A request that is under way. Get its result with [`wait`](Pending::wait), or with `.await` in any async runtime.
///
/// Requests that are pending together may be applied in any order. Dropping this does not take the request back.
#[must_use = "only the result tells whether the request was applied"]
pub struct Pending<T>(Arc<Monitor<Slot<T>>>);

struct Slot<T> {
    result: Option<Result<T>>,
    waker: Option<Waker>,
}

impl<T> Pending<T> {
    /// Blocks until the request has ended. That takes at most the client's timeout.
    pub fn wait(self) -> Result<T> {
        loop {
            if let Some(result) = self.wait_for(HUNDRED_YEARS) {
                return result;
            }
        }
    }

    /// Takes the result, if it comes within a time.
    pub(crate) fn wait_for(&self, time: Duration) -> Option<Result<T>> {
        self.0.wait(after(time), |slot| slot.result.is_some()).result.take()
    }
}

impl<T> Future for Pending<T> {
    type Output = Result<T>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Result<T>> {
        let mut slot = self.0.lock();
        if let Some(result) = slot.result.take() {
            return Poll::Ready(result);
        }
        let _earlier = slot.waker.replace(context.waker().clone());
        drop(slot); // dropping the earlier waker may block, and the core must not wait for that
        Poll::Pending
    }
}

impl<T> fmt::Debug for Pending<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Pending").finish_non_exhaustive()
    }
}

/// The core's end of a [`Pending`]. Only the first result counts.
pub trait Reply: Send {
    /// Gives the caller what an answer means. None if the answer does not fit the request.
    fn answer(&mut self, answer: &Answer) -> Option<()>;

    fn fail(&mut self, error: Error);
}

/// For a request whose result nobody needs.
impl Reply for () {
    fn answer(&mut self, _: &Answer) -> Option<()> {
        Some(())
    }

    fn fail(&mut self, _: Error) {}
}

/// Both ends for one request. `decode` returns None for an answer that does not fit.
pub fn pending<T: Send + 'static>(
    wakers: Arc<Wakers>,
    decode: impl Fn(&Answer) -> Option<Result<T>> + Send + 'static,
) -> (Box<dyn Reply>, Pending<T>) {
    let slot = Arc::new(Monitor::new(Slot { result: None, waker: None }));
    (Box::new(Promise { slot: Some(Arc::clone(&slot)), wakers, decode }), Pending(slot))
}

struct Promise<T, D> {
    slot: Option<Arc<Monitor<Slot<T>>>>,
    wakers: Arc<Wakers>,
    decode: D,
}

impl<T, D> Promise<T, D> {
    fn keep(&mut self, result: impl FnOnce() -> Result<T>) {
        let fill = |slot: &mut Slot<T>| {
            slot.result = Some(result());
            slot.waker.take()
        };
        if let Some(waker) = self.slot.take().and_then(|slot| slot.change(fill)) {
            self.wakers.wake(waker);
        }
    }
}

impl<T: Send, D: Fn(&Answer) -> Option<Result<T>> + Send> Reply for Promise<T, D> {
    fn answer(&mut self, answer: &Answer) -> Option<()> {
        (self.decode)(answer).map(|result| self.keep(|| result))
    }

    fn fail(&mut self, error: Error) {
        self.keep(|| Err(error));
    }
}

/// The core ends each request that it has taken. So one that is dropped without a result was never sent.
impl<T, D> Drop for Promise<T, D> {
    fn drop(&mut self) {
        self.keep(|| Err(Error::Failed(CLOSED.into())));
    }
}
