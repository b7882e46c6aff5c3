//! Cancels the request or leaves it open when a signal interrupts the wait.

use super::interrupts::{Came, Signal};
use super::{OnInterrupt, Run};
use crate::client::Patience;
use crate::exit;
use governance::StateName;
use governance::wire::requests::{CommentBody, RequestView};
use signal_hook::consts::SIGINT;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::time::{Duration, Instant};

/// Short, because CI systems kill a stopped job soon after they signal it.
const CANCEL_PATIENCE: Duration = Duration::from_secs(8);

/// A repeated signal within this time counts as the same one, because `timeout` signals both the process and its group.
const SAME_SIGNAL: Duration = Duration::from_millis(500);

impl Run<'_> {
    /// Cancels the request or leaves it open. Returns `Ok` if the user chooses to keep waiting.
    pub(super) fn interrupted(&mut self, signal: Signal) -> Result<(), u8> {
        let what = match self.args.on_interrupt {
            Some(what) => what,
            None if self.progress.live() && signal.number == SIGINT => match self.ask() {
                Some(true) => OnInterrupt::Cancel,
                Some(false) => return Ok(()),
                None => OnInterrupt::Leave,
            },
            None => OnInterrupt::Cancel,
        };
        match what {
            OnInterrupt::Cancel => Err(self.cancel(signal)),
            OnInterrupt::Leave => Err(self.left(signal)),
        }
    }

    /// Asks the user whether to cancel. Returns `None` after another signal, or if the terminal can't be read.
    fn ask(&mut self) -> Option<bool> {
        self.progress.ask(t!(run.cancel_prompt));
        let job = self.interrupts.start(typed);
        let answer = match self.interrupts.wait(&job, None, || {}) {
            Came::Done(Ok(answer)) => Some(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes")),
            _ => None,
        };
        if answer.is_none() {
            self.progress.end_line();
        }
        answer
    }

    fn cancel(&mut self, signal: Signal) -> u8 {
        let Some(id) = self.request.as_ref().map(|request| request.id) else { return exit::of_signal(signal.number) };
        let client = self.client.patient(&Patience::new(CANCEL_PATIENCE));
        let body = CommentBody { comment: t!(run.cancel_comment).to_owned() };
        let path = format!("/requests/{id}/cancellation");
        let job = self.interrupts.start(move || client.insist::<RequestView>(&path, None, &body));
        let began = Instant::now();
        let answer = loop {
            match self.interrupts.wait(&job, None, || {}) {
                Came::Done(answer) => break answer,
                Came::Signal(again) if again.number == signal.number && began.elapsed() < SAME_SIGNAL => {}
                Came::Signal(_) | Came::Late => return self.left(signal),
            }
        };
        match answer {
            Ok(seen) => self.see(seen),
            // The cancellation also fails if the request has ended meanwhile, or if an earlier attempt's response was
            // lost.
            Err(failure) => {
                self.look();
                if self.request.as_ref().is_none_or(|request| !request.state.is_final()) {
                    self.failed(&failure);
                    return self.left(signal);
                }
            }
        }
        match self.wait() {
            Err(status) => status,
            Ok(()) => self.left(signal),
        }
    }

    fn left(&mut self, signal: Signal) -> u8 {
        if let Some(RequestView { number, url, state, .. }) = &self.request {
            let stands = if *state == StateName::Pending { t!(run.still_waiting) } else { state.word() };
            let says = t!(run.interrupted, number, state = stands, url);
            self.progress.say(&says);
        }
        exit::of_signal(signal.number)
    }
}

/// Reads a line from the terminal, even if stdin is redirected.
fn typed() -> io::Result<String> {
    let mut line = String::new();
    BufReader::new(File::open("/dev/tty")?).read_line(&mut line)?;
    Ok(line)
}
