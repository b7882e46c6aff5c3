//! Gets a one-time code from the browser's session (RFC 8252). Only this process knows the verifier that the code needs.

use super::secret;
use crate::browser;
use crate::client::{CliFailure, Client};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::mpsc::{Sender, channel};
use std::thread;
use std::time::Duration;

/// The time for logging in at the identity provider.
const LOGIN_TIMEOUT: Duration = Duration::from_secs(600);
const READ_TIMEOUT: Duration = Duration::from_secs(10);
/// Browsers send the cookies of every other program on 127.0.0.1 along.
const MAX_HEAD_BYTES: u64 = 256 * 1024;

/// The browser's call with the code. It waits to hear how the login ended.
pub(super) struct Callback(TcpStream);

impl Callback {
    pub fn answer(self, has_succeeded: bool) {
        respond(self.0, "200 OK", if has_succeeded { t!(login.browser_done) } else { t!(login.browser_failed) });
    }
}

/// Returns the body for `POST /session/command`. With `is_pasted`, the person copies the code from the page.
pub(super) fn get_code(
    client: &Client,
    is_pasted: bool,
    err: &mut dyn Write,
) -> Result<(Value, Option<Callback>), CliFailure> {
    // Fail before the person logs in at a server that this machine can't reach.
    match client.get::<Value>("/session", &[]) {
        Ok(_) | Err(CliFailure::Refused(_)) => {}
        Err(failure) => return Err(failure),
    }
    let verifier = random_text();
    let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(&verifier));
    let page = client.page_url(&format!("/login/command?challenge={challenge}"));
    let (code, callback) = if is_pasted {
        let _ = writeln!(err, "{}", t!(login.open_and_paste, url = page));
        (secret::read(t!(login.pasted_code_prompt))?, None)
    } else {
        let received = receive(&page, err).map_err(|error| CliFailure::InvalidInput(t!(login.no_callback, error)))?;
        (received.0, Some(received.1))
    };
    Ok((json!({ "code": code, "verifier": verifier }), callback))
}

fn random_text() -> String {
    URL_SAFE_NO_PAD.encode(rand::random::<[u8; 32]>())
}

fn receive(page: &str, err: &mut dyn Write) -> io::Result<(String, Callback)> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let state = random_text();
    let url = format!("{page}&port={}&state={state}", listener.local_addr()?.port());
    writeln!(err, "{}", t!(login.continue_in_browser, url))?;
    let (sender, codes) = channel();
    thread::spawn(move || {
        // Browsers open spare connections that send nothing, so each gets a thread.
        for stream in listener.incoming().flatten() {
            let (state, sender) = (state.clone(), sender.clone());
            thread::spawn(move || serve(stream, &state, &sender));
        }
    });
    browser::open(&url);
    codes.recv_timeout(LOGIN_TIMEOUT).map_err(|_| io::ErrorKind::TimedOut.into())
}

fn serve(stream: TcpStream, state: &str, sender: &Sender<(String, Callback)>) {
    let _ = stream.set_read_timeout(Some(READ_TIMEOUT));
    let lines = BufReader::new((&stream).take(MAX_HEAD_BYTES)).lines().map_while(Result::ok);
    // Closing with unread headers would reset the connection.
    let head = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
    match head.first().and_then(|line| find_code(line, state)) {
        Some(code) => drop(sender.send((code.to_owned(), Callback(stream)))),
        None => respond(stream, "404 Not Found", t!(login.browser_other_login)),
    }
}

/// Reads `GET /?code=CODE&state=STATE HTTP/1.1`. Any page can call this port, but only ours knows the state.
fn find_code<'a>(request_line: &'a str, state: &str) -> Option<&'a str> {
    let (query, _) = request_line.strip_prefix("GET /?code=")?.split_once(' ')?;
    let (code, sent) = query.split_once("&state=")?;
    (sent == state).then_some(code)
}

fn respond(mut stream: TcpStream, status: &str, text: &str) {
    let page = format!(
        "<!doctype html><html lang=en><meta name=viewport content='width=device-width'><meta name=color-scheme content='light dark'>\
         <title>Countersign</title><p style='font:1.125rem system-ui;margin:20vh 1rem;text-align:center'>{text}</p></html>"
    );
    let headers = "content-type: text/html; charset=utf-8\r\ncache-control: no-store\r\nconnection: close";
    // The terminal shows the result, too.
    let _ = write!(stream, "HTTP/1.1 {status}\r\n{headers}\r\ncontent-length: {}\r\n\r\n{page}", page.len());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_counts_only_with_the_state() {
        assert_eq!(find_code("GET /?code=abc&state=mine HTTP/1.1", "mine"), Some("abc"));
        for other in ["GET /?code=abc&state=other HTTP/1.1", "GET /?code=abc HTTP/1.1", "GET /favicon.ico HTTP/1.1", ""]
        {
            assert_eq!(find_code(other, "mine"), None, "{other}");
        }
    }
}
