//! Cancels the request or leaves it open when a signal interrupts the wait.

use super::interrupts::{ReceivedSignal, WaitResult};
use super::{OnInterrupt, RunContext};
use crate::client::Retrier;
use crate::exit;
use crate::output::is_yes;
use governance::StateName;
use governance::wire::requests::{CommentBody, RequestView, RequestWithContext};
use signal_hook::consts::{SIGHUP, SIGINT};
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::time::{Duration, Instant};

/// The time limit for cancelling the request. It's short, because CI systems kill a job soon after they signal it.
const CANCEL_RETRY_TIMEOUT: Duration = Duration::from_secs(8);

/// A repeated signal within this time is ignored, because the `timeout` command signals both the process and its group.
const DUPLICATE_SIGNAL_WINDOW: Duration = Duration::from_millis(500);

impl RunContext<'_> {
    /// Cancels the request or leaves it open. Returns `Ok` if the user chooses to keep waiting.
    pub(super) fn handle_interrupt(&mut self, signal: ReceivedSignal) -> Result<(), u8> {
        let choice = match self.args.on_interrupt {
            Some(choice) => choice,
            None if self.progress.is_live() && signal.number == SIGINT => match self.prompt_to_cancel() {
                Some(true) => OnInterrupt::Cancel,
                Some(false) => return Ok(()),
                None => OnInterrupt::Leave,
            },
            // A person has closed the terminal, and can come back after the approval.
            None if signal.number == SIGHUP && self.args.request.is_role() => OnInterrupt::Leave,
            None => OnInterrupt::Cancel,
        };
        match choice {
            OnInterrupt::Cancel => Err(self.cancel_request(signal)),
            OnInterrupt::Leave => Err(self.leave_request_open(signal)),
        }
    }

    /// Asks the user whether to cancel. Returns `None` after another signal, or if the terminal can't be read.
    fn prompt_to_cancel(&mut self) -> Option<bool> {
        self.progress.prompt(t!(run.cancel_prompt));
        let task = self.interrupts.spawn(read_terminal_line);
        let answer = match self.interrupts.wait(&task, None, || {}) {
            WaitResult::Done(Ok(answer)) => Some(is_yes(&answer)),
            _ => None,
        };
        if answer.is_none() {
            self.progress.end_line();
        }
        answer
    }

    fn cancel_request(&mut self, signal: ReceivedSignal) -> u8 {
        let Some(id) = self.request.as_ref().map(|request| request.id) else { return exit::from_signal(signal.number) };
        let client = self.client.with_retrier(&Retrier::new(CANCEL_RETRY_TIMEOUT));
        let body = CommentBody { comment: t!(run.cancel_comment).to_owned() };
        let path = format!("/requests/{id}/cancellation");
        let task =
            self.interrupts.spawn(move || client.post_retrying_conflicts::<RequestWithContext>(&path, None, &body));
        let started_at = Instant::now();
        let response = loop {
            match self.interrupts.wait(&task, None, || {}) {
                WaitResult::Done(response) => break response,
                WaitResult::Signal(repeated)
                    if repeated.number == signal.number && started_at.elapsed() < DUPLICATE_SIGNAL_WINDOW => {}
                WaitResult::Signal(_) | WaitResult::TimedOut => return self.leave_request_open(signal),
            }
        };
        match response {
            Ok(latest) => self.update_request(latest),
            // The cancellation also fails if the request has ended meanwhile, or if an earlier attempt's response was
            // lost.
            Err(failure) => {
                self.refresh_request();
                if self.request.as_ref().is_none_or(|request| !request.state.is_final()) {
                    self.print_failure(&failure);
                    return self.leave_request_open(signal);
                }
            }
        }
        match self.wait() {
            Err(status) => status,
            Ok(()) => self.leave_request_open(signal),
        }
    }

    fn leave_request_open(&mut self, signal: ReceivedSignal) -> u8 {
        // The server leaves a cancelled job alone.
        self.job = Default::default();
        if let Some(RequestView { number, url, state, .. }) = self.request.as_deref() {
            let state_label = if *state == StateName::Pending { t!(run.still_waiting) } else { state.into_str() };
            let message = t!(run.interrupted, number, state = state_label, url);
            self.progress.log(&message);
            self.say_how_to_resume();
        }
        exit::from_signal(signal.number)
    }
}

/// Reads a line from the terminal, even if stdin is redirected.
fn read_terminal_line() -> io::Result<String> {
    let mut line = String::new();
    BufReader::new(File::open("/dev/tty")?).read_line(&mut line)?;
    Ok(line)
}
