use std::fmt;

/// Why a request has no result. Except in `Invalid`, the message begins with a word such as `TIMEOUT`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// The request was not applied, and never will be. It is safe to send it again.
    Failed(String),
    /// The write may have been applied, or may still be. Send it again only if applying it twice does no harm.
    Unknown(String),
    /// The write was not applied, because its token does not hold the lock, or its lease has ended. Do not send it
    /// again: somebody else may have taken over.
    Fenced(String),
    /// A watch cannot go on, because no node that answers has the changes that it needs. Begin a new watch from now,
    /// and then read the keys again.
    HistoryGone {
        /// What happened, and what to do.
        message: String,
        /// The group whose changes are missing.
        group: u64,
        /// The version after which that group still had a history.
        floor: u64,
    },
    /// An argument is wrong. Nothing was sent.
    Invalid(String),
}

impl Error {
    /// The word that the message begins with, such as `TIMEOUT`, `BUSY` or `CLOSED`. For a wrong argument it is
    /// `INVALID`.
    pub fn word(&self) -> &str {
        match self {
            Error::Failed(message) | Error::Unknown(message) | Error::Fenced(message) => word_of(message),
            Error::HistoryGone { .. } => "HISTORY_GONE",
            Error::Invalid(_) => "INVALID",
        }
    }

    pub(crate) fn history_gone(why: &str, group: u64, floor: u64) -> Error {
        let message = format!("HISTORY_GONE: {why}; begin a new watch, and then read the keys again");
        Error::HistoryGone { message, group, floor }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Failed(message) => write!(f, "failed: {message}"),
            Error::Unknown(message) => write!(f, "outcome unknown: {message}"),
            Error::Fenced(message) | Error::HistoryGone { message, .. } | Error::Invalid(message) => {
                f.write_str(message)
            }
        }
    }
}

impl std::error::Error for Error {}

/// What the methods of this crate return.
pub type Result<T> = std::result::Result<T, Error>;

pub(crate) const CLOSED: &str = "CLOSED: this client was closed";
pub(crate) const UNANSWERED: &str = "TIMEOUT: no answer came in time";

pub(crate) fn word_of(message: &str) -> &str {
    message.split(':').next().unwrap_or_default()
}

/// Refuses an argument unless a condition holds.
pub(crate) fn require(holds: bool, problem: impl FnOnce() -> String) -> Result<()> {
    if holds {
        Ok(())
    } else {
        Err(Error::Invalid(problem()))
    }
}
