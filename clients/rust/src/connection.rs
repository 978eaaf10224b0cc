//! Connections: one thread reads answers, another writes frames, so the core never waits for a socket.

use crate::core::{Event, ATTEMPT_TIMEOUT};
use crate::login::{Access, BEYOND_LOOPBACK};
use crate::wire::{self, Answer};
use crate::Tls;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream, ToSocketAddrs};
use std::sync::mpsc::{channel, Receiver, Sender};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

/// For each address of a name.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// The sending side of a connection. Dropping it closes the connection.
pub struct Outlet {
    frames: Sender<Vec<u8>>,
    writer: JoinHandle<()>,
}

impl Outlet {
    pub fn send(&self, frame: Vec<u8>) {
        let _ = self.frames.send(frame); // if the connection is lost, its reader says so
    }

    /// Closes the connection, and waits until its last frames are written.
    pub fn finish(self) {
        drop(self.frames);
        let _ = self.writer.join();
    }
}

/// Remembers where a name led. A name server that is down must not make a running node unreachable.
#[derive(Clone, Default)]
pub struct HostName(Arc<Mutex<Found>>);

#[derive(Default)]
struct Found {
    last: Vec<SocketAddr>,
    /// The last look-up has failed, or still hangs.
    is_unanswered: bool,
}

impl HostName {
    /// What a look-up finds, or else the last addresses. After one that had no answer, the next one is left out.
    fn find(&self, look_up: impl FnOnce() -> io::Result<Vec<SocketAddr>>) -> io::Result<Vec<SocketAddr>> {
        let lock = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut found = lock();
        found.is_unanswered = !found.is_unanswered || found.last.is_empty();
        if found.is_unanswered {
            drop(found);
            let result = look_up();
            found = lock();
            match result {
                Ok(last) => *found = Found { last, is_unanswered: false },
                Err(e) if found.last.is_empty() => return Err(e),
                Err(_) => {}
            }
        }
        Ok(found.last.clone())
    }
}

/// Begins to connect; what becomes of it is sent as events.
pub fn open(connection: u64, address: &str, name: &HostName, access: Access, events: &Sender<Event>) {
    let (address, name, events) = (address.to_owned(), name.clone(), events.clone());
    thread::spawn(move || {
        let why = match serve(connection, &address, &name, access, &events) {
            Err(e) if e.kind() == io::ErrorKind::UnexpectedEof => "it closed the connection".into(),
            Err(e) => e.to_string(),
            Ok(()) => return,
        };
        let _ = events.send(Event::Disconnected(connection, why));
    });
}

fn serve(connection: u64, address: &str, name: &HostName, access: Access, events: &Sender<Event>) -> io::Result<()> {
    let socket = connect(&name.find(|| Ok(address.to_socket_addrs()?.collect()))?, &access)?;
    socket.set_nodelay(true)?;
    socket.set_write_timeout(Some(ATTEMPT_TIMEOUT))?;
    let (input, mut output) = halves(&socket, address, access.tls)?;
    output.write_all(access.login.frame())?;
    let (frames, unsent) = channel();
    let writer = thread::spawn(move || {
        write(output, &unsent);
        let _ = socket.shutdown(Shutdown::Both);
    });
    let mut input = BufReader::with_capacity(1 << 16, ProgressReader { input, connection, events, is_in_frame: false });
    let mut event = Event::Connected(connection, Outlet { frames, writer });
    while events.send(event).is_ok() {
        input.get_mut().is_in_frame = false;
        input.fill_buf()?;
        input.get_mut().is_in_frame = true;
        let answer = Answer::read(&mut input)?;
        event = match (answer.sequence == 0).then(|| answer.text(wire::ERROR)).flatten() {
            Some(why_it_closes) => return Err(io::Error::new(io::ErrorKind::ConnectionRefused, why_it_closes)),
            None if answer.code == wire::PROGRESS => Event::Progressed(connection),
            None => Event::Received(connection, answer),
        };
    }
    Ok(())
}

/// Tells the core when a read has ended inside a frame.
struct ProgressReader<'a> {
    input: Box<dyn Read>,
    connection: u64,
    events: &'a Sender<Event>,
    is_in_frame: bool,
}

impl Read for ProgressReader<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.is_in_frame {
            let _ = self.events.send(Event::Progressed(self.connection));
        }
        loop {
            match self.input.read(into) {
                Err(e) if e.kind() == io::ErrorKind::Interrupted => {} // `fill_buf` would not try again
                result => return result,
            }
        }
    }
}

/// What the reader and the writer use.
fn halves(socket: &TcpStream, address: &str, tls: Option<Tls>) -> io::Result<(Box<dyn Read>, Box<dyn Write + Send>)> {
    match tls {
        None => Ok((Box::new(socket.try_clone()?), Box::new(socket.try_clone()?))),
        Some(tls) => {
            socket.set_read_timeout(Some(ATTEMPT_TIMEOUT))?;
            let (input, output) = tls.secure(address, socket)?;
            socket.set_read_timeout(None)?;
            Ok((Box::new(input), Box::new(output)))
        }
    }
}

/// A name may have several addresses: the first that answers counts.
fn connect(addresses: &[SocketAddr], access: &Access) -> io::Result<TcpStream> {
    let mut last = io::Error::new(io::ErrorKind::NotFound, "the name has no address");
    for each in addresses {
        if !access.allows(each) {
            last = io::Error::new(io::ErrorKind::PermissionDenied, BEYOND_LOOPBACK);
            continue;
        }
        match TcpStream::connect_timeout(each, CONNECT_TIMEOUT) {
            Ok(socket) => return Ok(socket),
            Err(e) => last = e,
        }
    }
    Err(last)
}

/// Writes frames until the core drops the connection.
fn write(mut output: impl Write, frames: &Receiver<Vec<u8>>) {
    while let Ok(mut frame) = frames.recv() {
        while let Ok(next) = frames.try_recv() {
            frame.extend_from_slice(&next);
        }
        if output.write_all(&frame).is_err() {
            break;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Login;

    #[test]
    fn a_secret_goes_to_no_learned_address_beyond_loopback() {
        let access = Access { tls: None, login: Login::token("t") };
        let error = connect(&[SocketAddr::from(([192, 0, 2, 1], 7001))], &access).unwrap_err();
        assert_eq!(error.to_string(), BEYOND_LOOPBACK);
    }

    #[test]
    fn a_look_up_that_fails_keeps_the_last_address() {
        let name = HostName::default();
        let [old, new] = [1, 2].map(|port| vec![SocketAddr::from(([127, 0, 0, 1], port))]);
        let fails = || Err(io::ErrorKind::NotFound.into());
        assert!(name.find(fails).is_err());
        assert_eq!(name.find(|| Ok(old.clone())).unwrap(), old);
        assert_eq!(name.find(fails).unwrap(), old);
        assert_eq!(name.find(|| panic!("it would wait for the name server again")).unwrap(), old);
        assert_eq!(name.find(|| Ok(new.clone())).unwrap(), new);
    }
}
