//! Renews the tokens of a person's access while COMMAND runs.

use super::credentials::TokenFolder;
use crate::client::{CliFailure, Client};
use crate::output::{YELLOW, sanitize};
use governance::ids::RequestId;
use governance::wire::credentials::RenewedTokens;
use serde_json::json;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

/// A token lasts 5 minutes, so it outlives a restart of the server.
const INTERVAL: Duration = Duration::from_secs(120);
const RETRY_INTERVAL: Duration = Duration::from_secs(15);
const TICK: Duration = Duration::from_secs(1);

/// Dropping this stops the renewals.
pub(super) struct Renewal {
    _stop: Sender<()>,
    messages: Receiver<String>,
}

enum Attempt {
    Renewed,
    /// The reason can pass, as a freeze or an outage does.
    Failed(String),
    Ended(String),
}

impl Renewal {
    pub fn start(client: Client, id: RequestId, folder: TokenFolder, length: Duration) -> Self {
        let (stop, stopped) = channel();
        let (sender, messages) = channel();
        let attempt = move || renew(&client, id, &folder);
        let end = Instant::now() + length;
        // An attempt at the end tells the person on time.
        let until_end =
            move |time: Duration| end.checked_duration_since(Instant::now()).map_or(time, |left| left.min(time));
        thread::spawn(move || {
            repeat(attempt, |time| wait(&stopped, until_end(time)), |message| drop(sender.send(message)))
        });
        Self { _stop: stop, messages }
    }

    /// Returns what the person should hear.
    pub fn messages(&self) -> impl Iterator<Item = String> {
        self.messages.try_iter()
    }
}

/// Says each trouble once, and its end.
fn repeat(mut attempt: impl FnMut() -> Attempt, mut wait: impl FnMut(Duration) -> bool, mut say: impl FnMut(String)) {
    let mut trouble = None;
    while wait(if trouble.is_some() { RETRY_INTERVAL } else { INTERVAL }) {
        match attempt() {
            Attempt::Renewed => trouble.take().into_iter().for_each(|_| say(t!(run.renewed_again).to_owned())),
            Attempt::Failed(reason) if trouble.as_ref() == Some(&reason) => {}
            Attempt::Failed(reason) => say(t!(run.not_renewed, YELLOW, reason = trouble.insert(reason))),
            Attempt::Ended(reason) => return say(t!(run.no_more_tokens, YELLOW, reason)),
        }
    }
}

/// Returns `false` once COMMAND has ended. It follows the wall clock, which goes on while a laptop sleeps.
#[expect(clippy::disallowed_methods, reason = "no rule depends on this time")]
fn wait(stopped: &Receiver<()>, time: Duration) -> bool {
    let start = SystemTime::now();
    while stopped.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
        if !start.elapsed().is_ok_and(|elapsed| elapsed < time) {
            return true;
        }
    }
    false
}

fn renew(client: &Client, id: RequestId, folder: &TokenFolder) -> Attempt {
    match client.post::<RenewedTokens>(&format!("/requests/{id}/tokens"), &json!({})) {
        Ok(renewed) => folder.write(&renewed.credentials).map_or_else(Attempt::Failed, |_| Attempt::Renewed),
        Err(CliFailure::Refused(problem)) if problem.code() == "unauthenticated" => {
            Attempt::Ended(t!(run.login_ended).to_owned())
        }
        Err(CliFailure::Refused(problem)) => match problem.violations.first() {
            Some(violation) if violation.code == "access-ended" => Attempt::Ended(sanitize(&violation.message)),
            Some(violation) => Attempt::Failed(sanitize(&violation.message)),
            None => Attempt::Failed(sanitize(&problem.detail)),
        },
        Err(_) => Attempt::Failed(t!(connection.server_away).to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trouble_is_retried_sooner_and_said_once() {
        let failed = || Attempt::Failed("frozen".to_owned());
        let mut attempts =
            [Attempt::Renewed, failed(), failed(), Attempt::Renewed, Attempt::Ended("over".to_owned())].into_iter();
        let mut waits = Vec::new();
        let mut said = Vec::new();
        let wait = |time: Duration| {
            waits.push(time.as_secs());
            true
        };
        repeat(|| attempts.next().unwrap(), wait, |message| said.push(message));
        assert_eq!(waits, [120, 120, 15, 15, 120]);
        let [first, second, third] = &said[..] else { panic!("{said:?}") };
        assert!(first.contains("frozen") && second.contains("again") && third.contains("over"), "{said:?}");
    }
}
