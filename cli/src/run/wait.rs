//! Step 2 of `run`: waits until the request is decided.

use super::Run;
use super::interrupts::Came;
use crate::client::Patience;
use crate::exit;
use crate::output::{GREEN, RED, YELLOW, span};
use crate::progress::{Change, blocked, changes, ending, overdue, standing};
use crate::request::{can_pass, poll, status_of};
use governance::StateName;
use governance::wire::requests::RequestView;
use std::time::{Duration, Instant};

/// Short, because a refresh only adds detail and signals aren't handled while it runs.
const GLANCE: Duration = Duration::from_secs(5);

impl Run<'_> {
    /// Waits until the request is approved, and with `--wait-only` until it can run. Any other outcome is printed.
    pub(super) fn wait(&mut self) -> Result<(), u8> {
        let began = Instant::now();
        let until = self.args.timeout.map(|timeout| began + timeout);
        let mut told = None;
        while let Some(request) = self.request.clone() {
            let held_up = self.args.wait_only && can_pass(&request);
            if request.state != StateName::Pending && !held_up {
                return self.decided(&request);
            }
            let over = self.args.timeout.filter(|timeout| began.elapsed() >= *timeout);
            if self.args.no_wait || over.is_some() {
                let says = over.map_or_else(|| ending(&request), |timeout| overdue(&request, timeout));
                self.progress.say(&format!("{YELLOW}{says}{YELLOW:#}"));
                return Err(exit::WAITS);
            }
            let stands = Some(blocked(&request));
            if told != stands && !self.progress.live() {
                self.say_standing(&request);
            }
            told = stands;
            let ((client, watch), known) = (self.insistent(), request.clone());
            let job = self.interrupts.start(move || poll(&client, &known, None));
            let (progress, client) = (&mut self.progress, &self.client);
            let came = self.interrupts.wait(&job, until, || {
                let stands = watch.trouble().unwrap_or_else(|| standing(&request, client.now()));
                progress.draw(&t!(run.waiting_live, duration = span(began.elapsed()), status = stands));
            });
            match came {
                Came::Done(Ok(seen)) => self.see(seen),
                Came::Done(Err(failure)) => return Err(self.failed(&failure)),
                Came::Signal(signal) => self.interrupted(signal)?,
                Came::Late => {}
            }
        }
        Err(exit::UNREACHABLE)
    }

    /// Stores the latest state of the request and prints the changes.
    pub(super) fn see(&mut self, seen: RequestView) {
        let before = self.request.replace(seen.clone());
        for change in before.map(|before| changes(&before, &seen)).unwrap_or_default() {
            match change {
                Change::Said(says) => self.progress.say(&says),
                Change::Standing if self.progress.live() => {}
                Change::Standing => self.say_standing(&seen),
            }
        }
    }

    /// Fetches the request again. Ignores failures.
    pub(super) fn look(&mut self) {
        if let Some(id) = self.request.as_ref().map(|request| request.id)
            && let Ok(seen) = self.client.patient(&Patience::new(GLANCE)).get(&format!("/requests/{id}"), &[])
        {
            self.see(seen);
        }
    }

    fn say_standing(&mut self, request: &RequestView) {
        let stands = standing(request, self.client.now());
        self.progress.say(&t!(run.waiting, status = stands));
    }

    /// Prints the decision. Returns `Ok` if the request is approved, and the exit status otherwise.
    fn decided(&mut self, request: &RequestView) -> Result<(), u8> {
        let says = ending(request);
        if request.state == StateName::Approved {
            let colour = if request.blocked_by.is_empty() { GREEN } else { YELLOW };
            self.progress.say(&format!("{colour}{says}{colour:#}"));
            return Ok(());
        }
        self.progress.say(&format!("{RED}{says}{RED:#}"));
        match status_of(request.state) {
            // Someone else has already claimed the request, so COMMAND must not run again.
            exit::DONE => {
                self.progress.say(t!(run.runs_only_once));
                Err(exit::REFUSED)
            }
            status => Err(status),
        }
    }
}
