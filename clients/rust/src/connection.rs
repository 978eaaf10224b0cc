//! Connections: one thread reads answers, another writes frames, so the core never waits for a socket.

use crate::core::{Event, ATTEMPT_TIMEOUT};
use crate::wire::Answer;
use std::io::{self, BufReader, Write};
use std::net::{Shutdown, TcpStream, ToSocketAddrs};
use std::sync::mpsc::{channel, Receiver, Sender};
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

/// Begins to connect; what becomes of it is sent as events.
pub fn open(connection: u64, address: &str, events: &Sender<Event>) {
    let (address, events) = (address.to_owned(), events.clone());
    thread::spawn(move || {
        let why = match serve(connection, &address, &events) {
            Err(e) if e.kind() == io::ErrorKind::UnexpectedEof => "it closed the connection".into(),
            Err(e) => e.to_string(),
            Ok(()) => return,
        };
        let _ = events.send(Event::Disconnected(connection, why));
    });
}

fn serve(connection: u64, address: &str, events: &Sender<Event>) -> io::Result<()> {
    let socket = connect(address)?;
    socket.set_nodelay(true)?;
    let (frames, unsent) = channel();
    let output = socket.try_clone()?;
    let writer = thread::spawn(move || write(&output, &unsent));
    let mut input = BufReader::with_capacity(1 << 16, socket);
    let mut event = Event::Connected(connection, Outlet { frames, writer });
    while events.send(event).is_ok() {
        event = Event::Received(connection, Answer::read(&mut input)?);
    }
    Ok(())
}

/// A name may have several addresses: the first that answers counts.
fn connect(address: &str) -> io::Result<TcpStream> {
    let mut last = io::Error::new(io::ErrorKind::NotFound, "the name has no address");
    for each in address.to_socket_addrs()? {
        match TcpStream::connect_timeout(&each, CONNECT_TIMEOUT) {
            Ok(socket) => return Ok(socket),
            Err(e) => last = e,
        }
    }
    Err(last)
}

/// Writes frames until the core drops the connection, then closes the socket.
fn write(mut socket: &TcpStream, frames: &Receiver<Vec<u8>>) {
    let _ = socket.set_write_timeout(Some(ATTEMPT_TIMEOUT));
    while let Ok(mut frame) = frames.recv() {
        while let Ok(next) = frames.try_recv() {
            frame.extend_from_slice(&next);
        }
        if socket.write_all(&frame).is_err() {
            break;
        }
    }
    let _ = socket.shutdown(Shutdown::Both);
}
