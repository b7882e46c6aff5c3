//! A relay that delays each trip to PostgreSQL, as a network between two machines would.

use anyhow::{Context, Result};
use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

pub const DELAY: Duration = Duration::from_millis(1);

/// Returns a URL that leads to the same server through the relay, which runs until the program ends. It uses threads,
/// because Tokio's timers round up to a whole millisecond.
pub fn start(postgres: &str) -> Result<String> {
    let (user, address) = postgres.split_once('@').context("the URL of PostgreSQL names no user")?;
    let (listener, address) = (TcpListener::bind("127.0.0.1:0")?, address.to_owned());
    let url = format!("{user}@{}", listener.local_addr()?);
    thread::spawn(move || -> io::Result<()> {
        loop {
            let (client, server) = (listener.accept()?.0, TcpStream::connect(&address)?);
            let (to_client, to_server) = (client.try_clone()?, server.try_clone()?);
            thread::spawn(move || forward(client, to_server, DELAY));
            thread::spawn(move || forward(server, to_client, Duration::ZERO));
        }
    });
    Ok(url)
}

fn forward(mut from: TcpStream, mut to: TcpStream, delay: Duration) -> io::Result<()> {
    to.set_nodelay(true)?;
    let mut buffer = vec![0; 1 << 16];
    while let Ok(count @ 1..) = from.read(&mut buffer) {
        thread::sleep(delay);
        to.write_all(&buffer[..count])?;
    }
    to.shutdown(Shutdown::Both)
}
