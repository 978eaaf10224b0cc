//! How a client proves its user.

use crate::wire::{self, Command, Payload};
use crate::Tls;
use std::fmt;
use std::net::{SocketAddr, ToSocketAddrs};

pub const BEYOND_LOOPBACK: &str =
    "a token or password is not sent without TLS beyond loopback; give a Tls, or accept the risk with allow_plain_text";

/// A secret of a user. Without TLS, a client that has one connects only to loopback addresses.
#[derive(Clone, Default)]
pub struct Login {
    frame: Vec<u8>,
    allows_plain_text: bool,
}

impl Login {
    /// Spaces around the token are ignored.
    #[must_use]
    pub fn token(token: &str) -> Login {
        Login::password("", token.trim())
    }

    /// A node needs about a second to check a password for the first time.
    #[must_use]
    pub fn password(user: &str, password: &str) -> Login {
        let payload = Payload::default().string(user.as_bytes()).string(password.as_bytes());
        // With sequence 0, a success gets no answer.
        Login { frame: wire::frame(Command::Auth, wire::FLAG_DIRECT, 0, &[&payload.0]), allows_plain_text: false }
    }

    /// Sends the secret without TLS also beyond loopback, as to a proxy that adds TLS.
    #[must_use]
    pub fn allow_plain_text(self) -> Login {
        Login { allows_plain_text: true, ..self }
    }

    /// What each connection begins with; empty without a secret.
    pub(crate) fn frame(&self) -> &[u8] {
        &self.frame
    }
}

impl fmt::Debug for Login {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Login")
    }
}

/// How each connection of a client begins.
#[derive(Clone, Default)]
pub struct Access {
    pub tls: Option<Tls>,
    pub login: Login,
}

impl Access {
    fn is_loopback_only(&self) -> bool {
        self.tls.is_none() && !self.login.frame.is_empty() && !self.login.allows_plain_text
    }

    /// Whether a connection to this address keeps the secret private, or need not.
    pub fn allows(&self, address: &SocketAddr) -> bool {
        !self.is_loopback_only() || address.ip().to_canonical().is_loopback()
    }

    /// Whether it allows no address of a seed. False for a name that has no address yet.
    pub fn excludes(&self, seed: &str) -> bool {
        self.is_loopback_only() && seed.to_socket_addrs().is_ok_and(|mut found| !found.any(|each| self.allows(&each)))
    }
}
