//! How a client proves its user.

use crate::wire::{self, Command, Payload};
use crate::Tls;
use std::fmt;

/// A secret of a user. Nodes take it only with TLS, or on loopback.
#[derive(Clone, Default)]
pub struct Login(Vec<u8>);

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
        Login(wire::frame(Command::Auth, wire::FLAG_DIRECT, 0, &[&payload.0])) // with sequence 0, a success gets no answer
    }

    /// What each connection begins with; empty without a secret.
    pub(crate) fn frame(&self) -> &[u8] {
        &self.0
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
