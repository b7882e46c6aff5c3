//! What a team expects, judged by what it did and saw. Nothing here calls the product's rules.

use super::story::{Access, Job, Kind, Rules, Start, Weekend};
use chrono::{Datelike, TimeDelta, Timelike, Weekday};
use governance::wire::requests::RequestView;
use governance::{StateName, Timestamp};
use std::collections::BTreeSet;

/// The owner's position among the approvers, after Ana, Bo and Cy.
pub const OWNER: usize = 3;

#[derive(Debug)]
pub struct BrokenPromise {
    pub promise: &'static str,
    pub detail: String,
    /// The position of the step in its story.
    pub step: usize,
}

pub type Kept = Result<(), BrokenPromise>;

pub fn promise(promise: &'static str, holds: bool, detail: impl FnOnce() -> String) -> Kept {
    if holds { Ok(()) } else { Err(BrokenPromise { promise, detail: detail(), step: 0 }) }
}

pub fn time(hour: i64, minute: i64) -> Timestamp {
    "2026-01-05T00:00:00Z".parse::<Timestamp>().unwrap() + TimeDelta::minutes(hour * 60 + minute)
}

pub fn is_weekend(at: Timestamp) -> bool {
    match at.weekday() {
        Weekday::Fri => at.hour() >= 16,
        Weekday::Sat | Weekday::Sun => true,
        Weekday::Mon => at.hour() < 8,
        _ => false,
    }
}

/// A request for production.
pub struct Tracked {
    /// The request as it was last shown.
    pub view: RequestView,
    pub kind: Kind,
    pub artifact: u8,
    pub start: Start,
    pub fails: bool,
    /// The rules at its opening, and whether they have changed since.
    pub rules: Rules,
    pub saw_other_rules: bool,
    /// Each approval: for whom, and by whom.
    pub approvals: Vec<(usize, usize)>,
    pub approved_at: Option<Timestamp>,
    pub is_bypassed: bool,
    pub is_by_owner: bool,
    pub is_for_executor: bool,
    /// Whether it opened although production was frozen by hand.
    pub opened_in_freeze: bool,
    /// Whether it was pending, or approved and held.
    pub has_waited: bool,
    /// The requests that waited at the same time.
    pub waited_with: BTreeSet<usize>,
    /// The newer changes of production since its opening that no one has allowed it to run over.
    pub newer_changes: BTreeSet<usize>,
    /// Whether someone allowed it to run out of turn.
    pub can_skip_turn: bool,
    pub is_allowed_older: bool,
    pub job: Option<Job>,
    /// The number that stands for its plan's text.
    pub plan: Option<u8>,
    /// Whether it's a rollback by a re-run.
    pub goes_back: bool,
    /// Whether a person wanted it although another request superseded it.
    pub is_confirmed: bool,
    pub started_at: Option<Timestamp>,
}

pub struct StagingRun {
    pub kind: Kind,
    pub artifact: u8,
    pub succeeded: bool,
    pub at: Timestamp,
}

pub struct Model {
    pub rules: Rules,
    pub access: Access,
    pub is_frozen: bool,
    /// The end of the owner's last break-glass session.
    pub session_ends_at: Option<Timestamp>,
    pub absent: BTreeSet<usize>,
    /// In the order of their opening.
    pub requests: Vec<Tracked>,
    /// The positions of the requests that ran, in the order of their start.
    pub runs: Vec<usize>,
    pub staging: Vec<StagingRun>,
    /// What the jobs with access have planned, whether it became a request or was refused.
    pub plans: Vec<(Job, u8)>,
}

impl Tracked {
    pub const fn is_open(&self) -> bool {
        self.view.state.is_open() && self.started_at.is_none()
    }

    pub fn is_running(&self) -> bool {
        self.started_at.is_some() && !self.view.state.is_final()
    }

    fn waits_only_for_executor(&self) -> bool {
        matches!(&self.view.blocked_by[..], [only] if only.message.contains("one request at a time"))
    }

    fn is_blocked_by(&self, code: &str) -> bool {
        self.view.blocked_by.iter().any(|violation| violation.code == code)
    }
}

impl Model {
    /// Checks the start of a run, and records it.
    pub fn start(&mut self, position: usize, now: Timestamp) -> Kept {
        let request = &self.requests[position];
        let ran = |how: &str| format!("#{} ran at {now} {how}", request.view.number);
        promise("nothing runs twice", request.started_at.is_none(), || ran("again"))?;
        self.check_start_of_job(request)?;
        self.check_start_of_plan(request)?;
        if !request.is_bypassed {
            let is_frozen = self.is_frozen || (self.rules.weekend == Weekend::Frozen && is_weekend(now));
            promise("nothing runs in a freeze", !is_frozen, || ran("in a freeze"))?;
            promise("only break-glass runs what opened in a freeze", !request.opened_in_freeze, || ran("by itself"))?;
            let has_access = self.has_access() || request.is_by_owner;
            promise("nothing runs without access", has_access, || ran("without access"))?;
            promise("nothing runs short of its quorum", self.has_quorum(request, now), || {
                ran(&format!("with {:?}", request.approvals))
            })?;
            let cooled_at = request.approved_at.unwrap_or(now) + TimeDelta::minutes(request.rules.cool_off_minutes);
            let is_early = now < cooled_at || request.view.not_before.is_some_and(|planned| now < planned);
            promise("nothing runs early", !is_early, || ran("before its time"))?;
            promise("staging comes first", self.is_promoted(request, now), || ran("without staging"))?;
            self.check_turn(position)?;
            self.check_executor_turn(position)?;
        }
        let undone = request
            .newer_changes
            .iter()
            .map(|newer| &self.requests[*newer].view)
            .find(|newer| newer.state != StateName::Failed);
        promise("nothing that waited runs over a newer change", !request.has_waited || undone.is_none(), || {
            ran(&format!("over #{}", undone.unwrap().number))
        })?;
        let is_fix = request.is_bypassed && request.has_waited;
        let is_replaced = |other: &Tracked| {
            let is_same_thing = request.kind.replaces(other.kind) && !request.is_apart_from(other);
            is_same_thing && (request.is_newer_than(other) || is_fix) && !other.is_allowed_older
        };
        let replaced = Vec::from_iter((0..self.requests.len()).filter(|other| is_replaced(&self.requests[*other])));
        for other in replaced {
            self.requests[other].newer_changes.insert(position);
        }
        self.requests[position].started_at = Some(now);
        self.runs.push(position);
        Ok(())
    }

    fn has_quorum(&self, request: &Tracked, now: Timestamp) -> bool {
        let valid = request.approvals.iter().filter(|(of, by)| !self.absent.contains(of) && !self.absent.contains(by));
        let mut people: BTreeSet<usize> = valid.map(|(of, _)| *of).collect();
        let needs_owner =
            request.rules.has_second_stage || (self.rules.weekend == Weekend::NeedsOwner && is_weekend(now));
        (people.remove(&OWNER) || !needs_owner) && people.len() >= request.rules.approvals
    }

    fn is_promoted(&self, request: &Tracked, now: Timestamp) -> bool {
        let Some(soak) = request.rules.soak_minutes.filter(|_| request.kind.is_release()) else { return true };
        let has_run_here = |other: &Tracked| {
            other.kind.is_release() && other.artifact == request.artifact && other.view.state == StateName::Succeeded
        };
        let (mut since, mut has_soaked, mut is_current) = (None, false, false);
        for run in &self.staging {
            has_soaked |= since.is_some_and(|since| run.at - since >= TimeDelta::minutes(soak));
            if run.artifact == request.artifact {
                (since, has_soaked) = (since.or(Some(run.at)).filter(|_| run.succeeded), has_soaked && run.succeeded);
                is_current = run.succeeded;
            } else {
                has_soaked &= !(is_current && run.succeeded && run.kind == Kind::Rollback);
                (since, is_current) = (None, is_current && !run.succeeded && run.kind == Kind::Rollback);
            }
        }
        has_soaked
            || since.is_some_and(|since| now - since >= TimeDelta::minutes(soak))
            || self.requests.iter().any(has_run_here)
    }

    fn check_turn(&self, position: usize) -> Kept {
        let request = &self.requests[position];
        if request.can_skip_turn {
            return Ok(());
        }
        let broken =
            |how: &str, other: &Tracked| format!("#{} started {how} #{}", request.view.number, other.view.number);
        for other in request.waited_with.iter().filter(|other| **other < position).map(|other| &self.requests[*other]) {
            let is_ahead = (other.kind, request.kind) == (Kind::Migration, Kind::Migration)
                && other.is_open()
                && other.view.state == StateName::Approved
                && !matches!(other.start, Start::InHours(_))
                && other.rules == request.rules
                && !other.saw_other_rules
                && other.view.not_before == request.view.not_before
                && !other.is_blocked_by("expires-first")
                && !other.is_blocked_by("access-lost")
                && (request.rules.weekend != Weekend::NeedsOwner
                    || other.view.policies.len() == request.view.policies.len());
            promise("requests start in the order of their opening", !is_ahead, || broken("before", other))?;
        }
        let is_together =
            |other: &usize| request.waited_with.contains(other) && !request.is_apart_from(&self.requests[*other]);
        let latest_first = self.runs.iter().rev().map(|other| (is_together(other), &self.requests[*other]));
        if let Some((_, other)) = latest_first.clone().find(|(together, other)| *together && other.is_running()) {
            promise("requests that waited together run one by one", false, || broken("beside", other))?;
        }
        let mut since_a_person_went_on =
            latest_first.take_while(|(_, other)| !other.can_skip_turn || other.view.state != StateName::Succeeded);
        let failed =
            since_a_person_went_on.find(|(together, other)| *together && other.view.state == StateName::Failed);
        promise("a failure holds the rest", failed.is_none(), || broken("after the failure of", failed.unwrap().1))
    }

    fn check_executor_turn(&self, position: usize) -> Kept {
        let request = &self.requests[position];
        if !request.is_for_executor || request.can_skip_turn || request.is_by_owner {
            return Ok(());
        }
        let rank = |one: &Tracked| (!one.is_rollback(), one.view.number);
        let broken = |other: Option<&Tracked>| format!("#{} and #{}", request.view.number, other.unwrap().view.number);
        let others = self.requests.iter().filter(|other| other.is_for_executor);
        let running = others.clone().find(|other| other.is_running());
        promise("an executor gets one request at a time", running.is_none(), || broken(running))?;
        // Nothing but a change of the rules, or a newer change of production, has held the other since it was last shown.
        let is_ahead = |other: &&Tracked| {
            other.is_open()
                && other.waits_only_for_executor()
                && matches!(other.kind, Kind::Migration | Kind::Rollback)
                && rank(other) < rank(request)
        };
        let is_alike = |other: &&Tracked| {
            !other.saw_other_rules
                && other.waited_with.is_empty()
                && request.kind == Kind::Migration
                && other.rules == request.rules
                && request.waits_only_for_executor()
        };
        let passed = others.filter(is_ahead).find(is_alike);
        promise("an executor gets rollbacks first, and then the lowest number", passed.is_none(), || broken(passed))
    }

    /// Checks what a request shows when nothing more happens at this time.
    pub fn settle(&mut self, position: usize, view: RequestView, now: Timestamp) -> Kept {
        let before = std::mem::replace(&mut self.requests[position].view, view);
        let request = &self.requests[position];
        let RequestView { number, state, blocked_by, start, execution, expires_at, .. } = &request.view;
        let announced = |view: &RequestView| view.start.as_ref().and_then(|start| start.at);
        let shows = || {
            format!("#{number} is {state:?} at {now}, with {blocked_by:?} and {start:?}. Before: {:?}", before.start)
        };
        self.check_latest_run(request)?;
        let warns = |view: &RequestView| view.blocked_by.iter().any(|violation| violation.code == "expires-first");
        if *state == StateName::Expired && before.state == StateName::Approved && !request.is_bypassed {
            let was_promised = announced(&before).is_some_and(|at| at >= now) && !warns(&before);
            promise("an approved request runs when it announced", !was_promised, shows)?;
        }
        let newer = request
            .view
            .superseded_by
            .as_ref()
            .and_then(|newer| self.requests.iter().find(|one| one.view.id == newer.id));
        if let Some(newer) = newer {
            let is_spared = request.is_rollback() && !newer.is_rollback() && newer.started_at.is_none();
            promise("a release that hasn't run replaces no rollback", !is_spared, shows)?;
            promise(
                "what opened in a freeze replaces nothing yet",
                !newer.opened_in_freeze || newer.is_bypassed,
                shows,
            )?;
        }
        let has_outlived = request.opened_in_freeze && state.is_open() && !self.has_session(now);
        promise("what opened in a freeze ends with the session", !has_outlived, shows)?;
        if *state != StateName::Approved {
            return Ok(());
        }
        let says_why =
            !blocked_by.is_empty() || execution.as_ref().is_some_and(|execution| execution.last_error.is_some());
        promise(
            "an approved request runs, or says why not",
            says_why && announced(&request.view).is_none_or(|at| at > now),
            shows,
        )?;
        let is_late = announced(&request.view).is_some_and(|at| Some(at) >= *expires_at);
        promise("no start is announced after the expiry", !is_late || warns(&request.view), shows)?;
        let has_rival =
            self.requests.iter().any(|other| other.view.number != *number && other.kind.replaces(request.kind))
                || request.plan.is_some_and(|own| self.plans.iter().any(|(_, other)| *other != own));
        let has_cause = (request.saw_other_rules || !request.is_blocked_by("policy-added"))
            && (has_rival || !request.is_blocked_by("newer-released"));
        promise("an approved request runs, unless something changed", has_cause, shows)
    }

    /// Returns the numbers of the pending requests that are overtaken, or that only break-glass can run.
    pub fn dead_requests(&self) -> BTreeSet<u64> {
        let is_release = |request: &Tracked| request.kind.is_release() && !request.is_rollback();
        let has_shipped = |request: &Tracked| is_release(request) && request.view.state == StateName::Succeeded;
        let is_dead = |request: &&Tracked| {
            let mut newer =
                self.requests.iter().filter(|other| other.is_newer_than(request) && !other.is_apart_from(request));
            let is_overtaken = is_release(request) && newer.any(has_shipped);
            request.view.state == StateName::Pending && (is_overtaken || request.opened_in_freeze)
        };
        self.requests.iter().filter(is_dead).map(|request| request.view.number).collect()
    }

    /// Whether El and the pipeline can request in production.
    pub fn has_access(&self) -> bool {
        self.access.mode == "open" || self.access.can_request
    }

    pub fn has_session(&self, now: Timestamp) -> bool {
        self.session_ends_at.is_some_and(|end| now < end)
    }

    /// Notes which requests wait now.
    pub fn note_waits(&mut self) {
        let is_waiting = |request: &Tracked| {
            let is_held = request.view.state == StateName::Approved && request.view.start.is_some();
            is_held && !request.waits_only_for_executor() && !request.opened_in_freeze
        };
        let waiting: BTreeSet<usize> = (0..self.requests.len()).filter(|at| is_waiting(&self.requests[*at])).collect();
        for (position, request) in self.requests.iter_mut().enumerate() {
            request.has_waited |= waiting.contains(&position)
                || request.waits_only_for_executor()
                || request.view.state == StateName::Pending;
            if waiting.contains(&position) {
                request.waited_with.extend(waiting.iter().filter(|other| **other != position));
            } else if request.view.state == StateName::Pending {
                request.waited_with.clear();
            }
        }
    }
}
