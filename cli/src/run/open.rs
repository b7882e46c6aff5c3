//! Step 1 of `run`: opens the request.

use super::Run;
use super::interrupts::Came;
use crate::client::Failure;
use crate::exit;
use crate::output::{BOLD, YELLOW, harmless};
use crate::progress::{not_covered, superseded};
use governance::StateName;
use governance::wire::requests::RequestView;

impl Run<'_> {
    /// Opens the request, or finds the one with the same idempotency key, and prints its URL.
    ///
    /// A lost connection is safe: a retry with the same key returns the request that was already opened.
    pub(super) fn open(&mut self) -> Result<(), u8> {
        let (client, watch) = self.insistent();
        let (body, key) = (self.args.request.body(&self.inputs, &client), self.args.request.key());
        let job = self.interrupts.start({
            let key = key.clone();
            move || client.post_once::<RequestView>("/requests", &key, &body)
        });
        let progress = &mut self.progress;
        let came = self.interrupts.wait(&job, None, || {
            progress.draw(&watch.trouble().unwrap_or_else(|| t!(run.opening).to_owned()));
        });
        match came {
            Came::Done(Ok(request)) => {
                self.opened(request);
                Ok(())
            }
            Came::Done(Err(failure)) => {
                let status = self.failed(&failure);
                if matches!(&failure, Failure::Refused(problem) if problem.detail.contains("Idempotency-Key")) {
                    self.progress.say(t!(run.differs_from_first_run));
                }
                Err(status)
            }
            Came::Signal(signal) => {
                self.progress.say(&t!(run.interrupted_opening, key));
                Err(exit::of_signal(signal.number))
            }
            Came::Late => Err(exit::UNREACHABLE),
        }
    }

    fn opened(&mut self, request: RequestView) {
        let RequestView { number, url, action, target, finish, state, .. } = &request;
        self.progress.say(&t!(run.opened, number, action, target = harmless(&target.name), BOLD, url));
        let finish = finish.as_ref().filter(|finish| !finish.members.is_empty());
        if let (StateName::Pending, Some(finish)) = (state, finish) {
            self.progress.say(&t!(requests.can_be_approved_by, approvers = harmless(&finish.says)));
        }
        if let Some(says) = not_covered(&request) {
            self.progress.say(&format!("{YELLOW}{says}{YELLOW:#}"));
        }
        superseded(&request).iter().for_each(|says| self.progress.say(says));
        self.request = Some(request);
    }
}
