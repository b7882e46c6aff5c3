//! Step 1 of `run`: opens the request.

use super::RunContext;
use super::interrupts::WaitResult;
use crate::ci::CommitObjects;
use crate::client::CliFailure;
use crate::exit;
use crate::output::{BOLD, RED, YELLOW, sanitize};
use crate::progress::{
    ProgressChange, change_lines, changes_between, start_notice, superseded_notice, token_not_covered_notice,
    whole_payload_note,
};
use crate::request::list_without_approvers;
use governance::StateName;
use governance::ids::RequestId;
use governance::request::ACCESS_MEDIA_TYPE;
use governance::wire::break_glass::SessionView;
use governance::wire::requests::{OpenBody, RequestView, RequestWithContext};

impl RunContext<'_> {
    /// Opens the request, or finds the one with the same idempotency key, and prints its URL.
    ///
    /// A lost connection is safe: a retry with the same key returns the request that was already opened.
    pub(super) fn open(&mut self) -> Result<(), u8> {
        if let Some(earlier) = self.find_open_role() {
            self.progress.log(&t!(run.continuing, number = earlier.number));
            self.handle_opened(earlier);
            return Ok(());
        }
        // Only an ID token proves the job's commit.
        let head = self.args.request.deployed_commit.as_deref().filter(|_| self.client.has_id_token());
        let commits = head.and_then(CommitObjects::read);
        let mut request = self.find_or_open(self.key.clone(), None, commits.as_ref())?;
        // Naming the first request keeps its starter from approving a colleague's re-run.
        let first = self.args.ci.is_some().then_some(request.id);
        // Each key follows from the request before, so a later run comes to the same one.
        let mut previous = None;
        while self.args.ask_again && can_ask_again(&request) && previous.replace(request.number) < Some(request.number)
        {
            request = self.find_or_open(format!("{}#{}", self.key, request.number), first, commits.as_ref())?;
        }
        let hint = self.find_break_glass_gap(&request).or_else(|| shallow_clone_hint(&request, commits.as_ref()));
        self.handle_opened(request);
        hint.iter().for_each(|hint| self.progress.log(hint));
        Ok(())
    }

    /// A person who has started break-glass for the role alone would otherwise wait without knowing why.
    fn find_break_glass_gap(&self, request: &RequestView) -> Option<String> {
        if !self.args.request.is_role() || request.state != StateName::Pending {
            return None;
        }
        self.has_break_glass(request).then(|| t!(run.break_glass_lacks_access, YELLOW, action = request.action))
    }

    /// Whether the requester holds a break-glass session.
    fn has_break_glass(&self, request: &RequestView) -> bool {
        let sessions: Vec<SessionView> =
            self.client.list("/break-glass-sessions", &[("status", "active")]).unwrap_or_default();
        sessions.iter().any(|session| session.holder.id == request.requester.id)
    }

    /// A person can close the terminal while they wait. Running the command again then continues that request.
    fn find_open_role(&self) -> Option<RequestWithContext> {
        if !self.args.request.is_role() || self.args.request.has_idempotency_key() {
            return None;
        }
        // Pending ones are read first, so that an approval between the two calls can't hide a request.
        let pending = self.find_own(StateName::Pending);
        if let Some(approved) = self.find_own(StateName::Approved) {
            return Some(approved);
        }
        // Someone who gave up waiting and started break-glass needs a new request, which that session covers.
        pending.filter(|request| !self.has_break_glass(request))
    }

    /// Finds the caller's request in this state that asks for the same as this run.
    fn find_own(&self, state: StateName) -> Option<RequestWithContext> {
        let wanted = &self.args.request;
        let mut query = vec![("status", state.into_str()), ("requester", "me")];
        query.extend(wanted.target_filters());
        // Opening reports any failure.
        let found = list_without_approvers(&self.client, &query).ok()?.items;
        let is_same = |request: &RequestWithContext| {
            let digest = request.payload.digest;
            wanted.is_same_kind(request)
                && wanted.adds_nothing_to(request)
                && self.inputs.recheck(digest).is_ok_and(|own| own.digest == digest)
        };
        found.into_iter().find(|request| request.blocked_by.is_empty() && is_same(request))
    }

    fn find_or_open(
        &mut self,
        key: String,
        resubmission_of: Option<RequestId>,
        commits: Option<&CommitObjects>,
    ) -> Result<RequestWithContext, u8> {
        let (client, retrier) = self.retrying_client();
        let other_commit = (self.args.request.has_other_commit && client.has_id_token()).then(String::new);
        let commits = commits.map(|commits| commits.encoded.clone()).or(other_commit);
        let body = OpenBody { resubmission_of, commits, ..self.args.request.body(&self.inputs, &client) };
        let leg = self.args.request.leg(&self.inputs);
        let author = self.args.request.commit_author.clone();
        let task = self
            .interrupts
            .spawn(move || client.open_request::<RequestWithContext>(&key, leg.as_deref(), author.as_deref(), body));
        let progress = &mut self.progress;
        let event = self.interrupts.wait(&task, None, || {
            progress.draw_status(&retrier.status_message().unwrap_or_else(|| t!(run.opening).to_owned()));
        });
        match event {
            WaitResult::Done(Ok(request)) => Ok(request),
            WaitResult::Done(Err(failure)) => {
                if let CliFailure::Refused(problem) = &failure
                    && let (Some(id), Some(_)) = (problem.key_used_for, &self.args.ci)
                {
                    return self.load_earlier_attempt(id);
                }
                let status = self.print_failure(&failure);
                if matches!(&failure, CliFailure::Refused(problem) if problem.detail.contains("Idempotency-Key")) {
                    self.progress.log(t!(run.differs_from_first_run));
                }
                if matches!(&failure, CliFailure::Refused(problem) if problem.violations.iter().any(|one| one.schedule.is_some()))
                {
                    self.progress.log(t!(run.next_window_hint));
                }
                Err(status)
            }
            WaitResult::Signal(signal) => {
                self.progress.log(&t!(run.interrupted_opening, key = self.key));
                Err(exit::from_signal(signal.number))
            }
            WaitResult::TimedOut => Err(exit::UNREACHABLE),
        }
    }

    /// Loads the request of an attempt with other inputs, such as a payload that was built again. It can't be continued,
    /// so only one that has ended is returned.
    fn load_earlier_attempt(&mut self, id: RequestId) -> Result<RequestWithContext, u8> {
        let found = self.retrying_client().0.get::<RequestWithContext>(&format!("/requests/{id}"), &[]);
        let earlier = found.map_err(|failure| self.print_failure(&failure))?;
        if earlier.state.is_final() {
            return Ok(earlier);
        }
        self.progress.log(&match self.release {
            Some(_) => t!(argocd.inputs_differ, RED, number = earlier.number, url = earlier.url),
            None => t!(run.ci_inputs_differ, RED, number = earlier.number, url = earlier.url),
        });
        Err(exit::REFUSED)
    }

    fn handle_opened(&mut self, request: RequestWithContext) {
        let RequestView { number, url, action, target, finish, state, .. } = &request.view;
        let is_access = request.payload.media_type.as_deref() == Some(ACCESS_MEDIA_TYPE);
        let action = if is_access { t!(run.access) } else { action.key() };
        self.progress.log(&t!(run.opened, number, action, target = sanitize(&target.name), BOLD, url));
        change_lines(&request).iter().for_each(|line| self.progress.log(line));
        for policy in &request.policies {
            if let Some(text) = whole_payload_note(&request, policy) {
                self.progress.log(&text);
            } else if let Some(reason) = &policy.applies_because {
                self.progress.log(&t!(run.policy_applies, policy = sanitize(&policy.name), reason = sanitize(reason)));
            }
        }
        if request.state == StateName::Pending {
            start_notice(&request).iter().for_each(|notice| self.progress.log(notice));
        }
        let finish = finish.as_ref().filter(|finish| !finish.members.is_empty());
        if let (StateName::Pending, Some(finish)) = (state, finish) {
            self.progress.log(&t!(requests.can_be_approved_by, approvers = sanitize(&finish.description)));
        }
        if let Some(notice) = token_not_covered_notice(&request) {
            self.progress.log(&format!("{YELLOW}{notice}{YELLOW:#}"));
        }
        superseded_notice(&request).iter().for_each(|notice| self.progress.log(notice));
        // A re-run names the reviews that came while no job was waiting.
        let unreviewed = RequestView { reviews: Vec::new(), ..request.view.clone() };
        for change in changes_between(&unreviewed, &request) {
            if let ProgressChange::Message(message) = change {
                self.progress.log(&message);
            }
        }
        self.job = request.context.job.clone().unwrap_or_default();
        self.request = Some(request);
    }
}

fn shallow_clone_hint(request: &RequestWithContext, commits: Option<&CommitObjects>) -> Option<String> {
    let is_unlisted = request.context.commits.as_ref()?.items.is_empty();
    (is_unlisted && commits?.is_too_shallow).then(|| t!(run.shallow_clone).to_owned())
}

/// A retry doesn't overrule a person who stopped the request. An executor can finish a request while a lost response to
/// its opening is retried, so asking again would run it twice.
fn can_ask_again(request: &RequestWithContext) -> bool {
    if request.context.resubmit_to_roll_back {
        return true;
    }
    request.state.is_final() && !is_stopped(request) && (request.executor.is_none() || request.claim.is_none())
}

pub(super) const fn is_stopped(request: &RequestView) -> bool {
    matches!(request.state, StateName::Rejected | StateName::Cancelled)
}
