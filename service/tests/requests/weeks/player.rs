//! Plays a story: the people's steps, and between them the workers, the pipelines and the executor.

use super::jobs;
use super::promises::{BrokenPromise, Kept, Model, OWNER, StagingRun, Tracked, promise, time};
use super::story::{Access, Job, Kind, Rules, Start, Step, Story, Weekend};
use crate::support::changes::over_rest;
use crate::support::{SampleOrganization, World, link_secret, world_with_cast};
use chrono::TimeDelta;
use governance::delivery::execution::Report;
use governance::ids::{ClaimId, RequestId};
use governance::reporting::report::Selection;
use governance::request::Verdict;
use governance::timing::options::OptionsBody;
use governance::wire::break_glass::LetThroughBody;
use governance::wire::directory::MemberBody;
use governance::wire::executors::CallbackBody;
use governance::wire::requests::OpenBody;
use governance::wire::requests::{ClaimBody, RequestView, ResultBody, ResultStatus, ReviewBody};
use governance::wire::simulations::SimulationBody;
use governance::{Refusal, StateName, Timestamp, Violation};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service::directory::environments;
use service::outbox::{Executions, Outbox};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::policies::files::{self, ApplyOptions};
use service::requests::{self, RequestQuery, Submission, gated};
use service::store::Store;
use service::{
    Caller, Error, System, audit, break_glass, delegations, directory, executors, notifications, resource_access,
    simulations,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Shorter than the time for which an executor can stay silent.
const RUN_DURATION: TimeDelta = TimeDelta::minutes(3);

pub struct Tally {
    pub runs: u64,
    pub runs_after_wait: u64,
}

/// The means to report a run's result.
enum Run {
    Pipeline(ClaimId),
    Executor(String),
}

struct Player {
    world: World,
    cast: SampleOrganization,
    /// The owner's API token, which can claim every request.
    pipeline: Caller,
    /// A member without a team, whom no policy names.
    outsider: Caller,
    model: Model,
    /// The kinds that the executor runs.
    executor: Vec<Kind>,
    has_tags: bool,
    running: BTreeMap<usize, Run>,
}

fn body<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

/// Returns `None` if the operation was refused. Panics on any other error.
fn attempt<T>(result: Result<T, Error>) -> Option<T> {
    match result {
        Ok(value) => Some(value),
        Err(Error::Refused(_) | Error::Conflict(_) | Error::Invalid(_) | Error::Unauthenticated) => None,
        Err(error) => panic!("{error:?}"),
    }
}

/// The policies and the schedule reach production only through the name that it counts as.
const COUNTS_AS: &str = "live";

fn policy_file(rules: Rules) -> Value {
    let releases = [Kind::Release, Kind::Promotion, Kind::Rollback].map(Kind::action);
    let all = [&releases[..], &[Kind::Migration.action(), Kind::Plan.action()]].concat();
    let (nothing, owner) = (json!({ "minApprovals": 0 }), json!({ "teams": ["security"] }));
    let staging = json!({ "environments": ["staging"], "soakMinutes": rules.soak_minutes });
    let policies = [
        (
            rules.approvals > 0,
            json!({ "name": "Peers", "stage": 1, "allowDelegates": true, "approvers": { "teams": ["SRE", "platform"] }, "quorum": { "minApprovals": rules.approvals.max(1) } }),
        ),
        (rules.has_second_stage, json!({ "name": "Owner", "stage": 2, "approvers": owner })),
        (
            rules.weekend == Weekend::NeedsOwner,
            json!({ "name": "Weekends", "approvers": owner, "conditions": { "during": "Weekend" } }),
        ),
        (
            rules.cool_off_minutes > 0,
            json!({ "name": "Cool-off", "quorum": nothing, "waitMinutes": rules.cool_off_minutes.max(1) }),
        ),
        (
            rules.soak_minutes.is_some(),
            json!({ "name": "Staging first", "quorum": nothing, "actions": releases, "requireSuccessIn": staging }),
        ),
    ];
    let bind = |key: &str, name: &Value, is_enforced: bool| json!({ key: name, "organization": true, "mode": if is_enforced { "enforce" } else { "observe" } });
    let bindings = policies.iter().map(|(is_enforced, policy)| bind("policy", &policy["name"], *is_enforced));
    let bindings: Vec<Value> =
        bindings.chain([bind("schedule", &"Weekend".into(), rules.weekend == Weekend::Frozen)]).collect();
    let policies = policies.map(|(_, mut policy)| {
        policy["scope"] = "organization".into();
        policy["conditions"]["environments"] = json!([COUNTS_AS]);
        policy.as_object_mut().unwrap().entry("actions").or_insert(json!(all));
        policy
    });
    let window = json!({ "kind": "deny", "start": "2026-01-02T16:00", "end": "2026-01-05T08:00", "repeat": "FREQ=WEEKLY;BYDAY=FR" });
    json!({
        "actions": [
            { "key": Kind::Migration.action(), "name": "Migrate" },
            { "key": Kind::Plan.action(), "name": "Apply", "replacesOlder": true },
        ],
        "schedules": [{ "name": "Weekend", "timezone": "UTC", "windows": [window] }],
        "policies": policies,
        "bindings": bindings,
    })
}

pub async fn play(story: &Story) -> Result<Tally, BrokenPromise> {
    let mut player = Box::pin(Player::new(story)).await;
    for (position, step) in story.steps.iter().enumerate() {
        let kept = async {
            Box::pin(player.take(*step)).await?;
            Box::pin(player.work()).await?;
            Box::pin(player.check_asked()).await?;
            Box::pin(player.check_readers()).await
        };
        kept.await.map_err(|broken| BrokenPromise { step: position, ..broken })?;
    }
    let report = audit::report(&player.world.system, &player.cast.di, Selection::default()).await.unwrap().report;
    let problems = || format!("{:?}", report.rows().flat_map(|row| row.problems).collect::<Vec<_>>());
    promise("the audit report passes", report.is_ok(), problems)
        .map_err(|broken| BrokenPromise { step: story.steps.len(), ..broken })?;
    let ran = player.model.runs.iter().map(|position| &player.model.requests[*position]);
    Ok(Tally { runs: ran.len() as u64, runs_after_wait: ran.filter(|request| request.has_waited).count() as u64 })
}

impl Player {
    async fn new(story: &Story) -> Self {
        let (world, cast) = world_with_cast().await;
        let pipeline = world.token(&cast.di, &["requests.open", "requests.read", "requests.claim"]).await;
        let model = Model {
            rules: story.rules,
            access: Access { mode: "open", can_request: true, has_sre: true },
            is_frozen: false,
            session_ends_at: None,
            absent: BTreeSet::new(),
            requests: Vec::new(),
            runs: Vec::new(),
            staging: Vec::new(),
            plans: Vec::new(),
        };
        world.create_team(&cast.di, "developers", &[&cast.el]).await;
        jobs::trust_pipeline(&world.system, &cast).await;
        let outsider = world.join(&cast.di, "flo@example.com", &["member"]).await;
        let production = body(json!({ "name": "production", "cluster": "eu-1", "countsAs": COUNTS_AS }));
        environments::update(&world.system, &cast.di, cast.production, production, &ChangeReason::default())
            .await
            .unwrap();
        // The policy file keeps this limit.
        let schedule = &policy_file(story.rules)["schedules"][0];
        let limited =
            json!({ "schedule": schedule, "bindings": [{ "organization": true }], "environments": [COUNTS_AS] });
        service::schedules::save(&world.system, &cast.di, None, &body(limited)).await.unwrap();
        let player = Self {
            world,
            cast,
            pipeline,
            outsider,
            model,
            executor: story.executor.clone(),
            has_tags: story.has_tags,
            running: BTreeMap::new(),
        };
        player.apply(story.rules).await;
        if !story.executor.is_empty() {
            let actions: Vec<&str> = story.executor.iter().map(|kind| kind.action()).collect();
            let executor = json!({ "cluster": "eu-1", "url": "https://deploy.example.com/", "actions": actions });
            executors::create(player.system(), &player.cast.di, body(executor), None).await.unwrap();
        }
        player
    }

    const fn system(&self) -> &System {
        &self.world.system
    }

    fn now(&self) -> Timestamp {
        self.system().now()
    }

    fn approver(&self, position: usize) -> Caller {
        [&self.cast.ana, &self.cast.bo, &self.cast.cy, &self.cast.di][position].clone()
    }

    async fn apply(&self, rules: Rules) {
        // The story's approvers can't always approve a change of their policies, so the administrator lifts them first.
        for policy in files::export(self.system(), &self.cast.di).await.unwrap().policies {
            service::policies::force_unbind(self.system(), None, &policy.name).await.unwrap();
        }
        files::apply(
            self.system(),
            &over_rest(&self.cast.di),
            &body(policy_file(rules)),
            &ApplyOptions::default(),
            None,
        )
        .await
        .unwrap();
    }

    async fn change_access(&mut self, access: Access) {
        let environments = (!access.can_request).then_some(["staging"]);
        let mut grants = vec![
            json!({ "team": "security", "level": "request" }),
            json!({ "team": "developers", "level": "request", "environments": environments }),
            json!({ "serviceAccount": jobs::ACCOUNT, "level": "request", "environments": environments }),
        ];
        grants.extend(access.has_sre.then(|| json!({ "team": "SRE", "level": "request" })));
        let changed = &body(json!({ "mode": access.mode, "grants": grants }));
        let set = async |confirmed| {
            let reason = ChangeReason::new("", confirmed);
            resource_access::set(self.system(), &self.cast.di, self.cast.api.into(), changed, &reason).await
        };
        match set(None).await {
            Err(Error::Unconfirmed(impact)) => set(Some(impact.digest())).await.unwrap(),
            result => result.unwrap(),
        };
        self.model.access = access;
    }

    /// Checks the newest request: an outsider sees it unless the project is private, and those who approved it always do.
    async fn check_readers(&self) -> Kept {
        let Some(request) = self.model.requests.last() else { return Ok(()) };
        let (system, is_private) = (self.system(), self.model.access.mode == "private");
        let filter = RequestQuery { number: Some(request.view.number), ..RequestQuery::default() };
        let approvers = request.approvals.iter().map(|(_, by)| *by).filter(|by| !self.model.absent.contains(by));
        for (reader, can_read) in
            approvers.take(1).map(|by| (self.approver(by), true)).chain([(self.outsider.clone(), !is_private)])
        {
            let is_listed =
                !requests::list(system, &reader, &filter, &PageRequest::first()).await.unwrap().items.is_empty();
            promise("exactly its readers see a request", is_listed == can_read, || {
                format!("{}: {is_listed}", reader.name)
            })?;
        }
        Ok(())
    }

    /// Checks the notifications and the inbox of the owner, and of the first other approver who is present.
    async fn check_asked(&self) -> Kept {
        let dead = self.model.dead_requests();
        if dead.is_empty() {
            return Ok(());
        }
        let needs_me = RequestQuery { needs_me: Some(true), ..RequestQuery::default() };
        for position in (0..OWNER).filter(|position| !self.model.absent.contains(position)).take(1).chain([OWNER]) {
            let approver = self.approver(position);
            let unread =
                notifications::list(self.system(), &approver, true, &PageRequest::first()).await.unwrap().items;
            let inbox = requests::list(self.system(), &approver, &needs_me, &PageRequest::first()).await.unwrap().items;
            let notified = unread.iter().filter(|one| one.kind.asks_for_approval()).map(|one| one.request.number);
            let asked = notified.chain(inbox.iter().map(|request| request.number)).find(|number| dead.contains(number));
            promise("no approver is asked about a dead request", asked.is_none(), || {
                format!("{}: {asked:?}", approver.name)
            })?;
        }
        Ok(())
    }

    fn open_requests(&self) -> Vec<usize> {
        (0..self.model.requests.len()).rev().filter(|position| self.model.requests[*position].is_open()).collect()
    }

    fn pick(&self, pick: usize) -> Option<(usize, RequestId)> {
        let open = self.open_requests();
        open.get(pick.checked_rem(open.len())?).map(|position| (*position, self.model.requests[*position].view.id))
    }

    async fn take(&mut self, step: Step) -> Kept {
        let (system, owner) = (&self.system().clone(), &self.cast.di.clone());
        match step {
            Step::Until(hour, minute) => return self.wait_until(time(hour, minute)).await,
            Step::Open { kind, artifact, start, fails } => return self.open(kind, artifact, start, fails).await,
            Step::Push { job, plan, start, fails } => self.push(job, plan, start, fails).await,
            Step::RollBack(pick) => self.roll_back(pick).await,
            Step::RunInStaging { kind, artifact, fails } => self.run_in_staging(kind, artifact, fails).await,
            Step::Approve { request, approver } => {
                if let Some((position, _)) = self.pick(request) {
                    self.approve(position, approver, true).await;
                }
            }
            Step::ApproveAll(confirms) => {
                for position in self.open_requests() {
                    for approver in 0..=OWNER {
                        self.approve(position, approver, confirms).await;
                    }
                }
            }
            Step::Cancel(pick) => {
                if let Some((_, id)) = self.pick(pick) {
                    attempt(requests::cancel(system, &self.cast.bo, id, "").await);
                }
            }
            Step::AllowOlder(pick) => {
                if let Some((position, id)) = self.pick(pick)
                    && attempt(requests::allow_older(system, owner, id).await).is_some()
                {
                    let request = &mut self.model.requests[position];
                    (request.newer_changes, request.is_allowed_older) = (BTreeSet::new(), true);
                    request.is_confirmed = true;
                }
            }
            Step::Resume(pick) => {
                if let Some((position, id)) = self.pick(pick) {
                    self.model.requests[position].can_skip_turn |=
                        attempt(requests::resume(system, owner, id).await).is_some();
                }
            }
            Step::Hotfix { kind, artifact } => {
                self.start_session().await;
                if let Some(view) = attempt(self.request(owner, "production", kind, artifact, Start::NextWindow).await)
                {
                    promise("break-glass runs at once", view.start.is_none(), || format!("{:?}", view.start))?;
                    self.track(view, kind, artifact, Start::Now, false);
                }
            }
            Step::UseBreakGlass(pick) => {
                let Some((position, id)) = self.pick(pick) else { return Ok(()) };
                self.start_session().await;
                let allows_older = pick % 2 == 1;
                if attempt(
                    break_glass::let_through(system, owner, id, LetThroughBody { allow_older: allows_older }, None)
                        .await,
                )
                .is_some()
                {
                    let request = &mut self.model.requests[position];
                    (request.is_bypassed, request.has_waited) = (true, true);
                    request.newer_changes.retain(|_| !allows_older);
                    request.is_confirmed |= allows_older;
                }
            }
            Step::Incident { kind, artifact } => {
                if !std::mem::replace(&mut self.model.is_frozen, true) {
                    gated::freeze(system, owner, self.cast.production, "Incident").await.unwrap();
                }
                self.start_session().await;
                return self.open(kind, artifact, Start::NextWindow, false).await;
            }
            Step::ToggleFreeze => {
                match self.model.is_frozen {
                    true => gated::unfreeze(system, owner, self.cast.production, "").await.unwrap(),
                    false => gated::freeze(system, owner, self.cast.production, "Incident").await.unwrap(),
                };
                self.model.is_frozen ^= true;
            }
            Step::ChangeRules(rules) => {
                self.apply(rules).await;
                self.model.rules = rules;
                self.model.requests.iter_mut().for_each(|request| request.saw_other_rules = true);
            }
            Step::ChangeAccess(access) => self.change_access(access).await,
            Step::LeaveOrReturn(person) => {
                let member = self.approver(person).member;
                if self.model.absent.remove(&person) {
                    let active = MemberBody { active: Some(true), ..MemberBody::default() };
                    directory::members::update(system, owner, member, active, None).await.unwrap();
                } else {
                    self.world.deactivate(owner, member).await;
                    self.model.absent.insert(person);
                }
            }
            Step::Delegate { from, to } => {
                let (today, delegate) = (self.now().date_naive(), self.approver(to).member);
                let absence = json!({ "delegate": delegate, "firstDay": today, "lastDay": today + TimeDelta::days(4) });
                attempt(delegations::create(system, &self.approver(from), body(absence), None).await);
            }
            Step::Restart => {
                let store = Store::connect(&self.world.database.url).await.unwrap();
                self.world.system = System::new(store, Arc::new(self.world.clock.clone()), system.base_url());
            }
        }
        Ok(())
    }

    /// Stops at each time at which a run ends, a start is announced, a request expires or the weekend begins.
    async fn wait_until(&mut self, end: Timestamp) -> Kept {
        while self.now() < end {
            let (now, requests) = (self.now(), &self.model.requests);
            let approved = requests.iter().filter(|request| request.view.state == StateName::Approved);
            let own = approved
                .flat_map(|request| [request.view.start.as_ref().and_then(|start| start.at), request.view.expires_at]);
            let ends = self.running.keys().map(|position| requests[*position].started_at.map(|at| at + RUN_DURATION));
            let fridays =
                (0..=super::story::WEEKS_PER_STORY).map(|week| time((week.cast_signed() * 7 + 4) * 24 + 16, 0));
            let next = own.chain(ends).flatten().chain(fridays).filter(|at| *at > now).fold(end, Timestamp::min);
            self.world.clock.set(next);
            if next < end {
                self.work().await?;
            }
        }
        Ok(())
    }

    fn options(&self, artifact: u8, start: Start) -> OptionsBody {
        let after = |hours| Some((self.now() + TimeDelta::hours(hours)).to_rfc3339());
        let options = OptionsBody { artifact: Some(format!("v{artifact}")), ..OptionsBody::default() };
        match start {
            Start::Now => options,
            Start::NextWindow => OptionsBody { not_before: Some("next-window".into()), ..options },
            Start::InHours(hours) => OptionsBody { not_before: after(hours), ..options },
            Start::WithinHours(hours) => OptionsBody { not_after: after(hours), ..options },
        }
    }

    async fn request(
        &self,
        by: &Caller,
        environment: &str,
        kind: Kind,
        artifact: u8,
        start: Start,
    ) -> Result<RequestView, Error> {
        let request = json!({ "action": kind.action(), "target": { "project": "api", "environment": environment } });
        let (bound, options) = (Default::default(), self.options(artifact, start));
        Ok(requests::open(
            self.system(),
            by,
            requests::Submission::new(OpenBody { bound, ..body(request) }.with_options(options)),
            None,
        )
        .await?
        .request
        .view)
    }

    async fn open(&mut self, kind: Kind, artifact: u8, start: Start, fails: bool) -> Kept {
        let target = json!({ "project": "api", "environment": "production" });
        let scenario = body(json!({ "action": kind.action(), "target": target }));
        let scenario = SimulationBody::with_options(scenario, self.options(artifact, start));
        let simulated = simulations::simulate(self.system(), &self.cast.el, scenario, None).await.unwrap();
        let opened = attempt(self.request(&self.cast.el, "production", kind, artifact, start).await);
        let is_for_session = self.model.is_frozen && start == Start::NextWindow && self.model.has_session(self.now());
        if is_for_session {
            let has_access = self.model.has_access();
            promise("a freeze refuses no request that a session covers", opened.is_some() || !has_access, String::new)?;
            opened.into_iter().for_each(|view| self.track(view, kind, artifact, start, fails));
            return Ok(());
        }
        // The simulator looks at one request, without the others for its target.
        let start_of = |view: &RequestView| view.start.clone().filter(|start| !start.reasons[0].is_queued());
        let (real, simulated) = (
            opened.as_ref().map(|view| (view.state, start_of(view))),
            simulated.state.map(|state| (state, simulated.start)),
        );
        promise("the simulator and the request agree", real == simulated, || format!("{simulated:?}, but {real:?}"))?;
        if let Some(view) = opened {
            self.track(view, kind, artifact, start, fails);
        }
        Ok(())
    }

    /// As `countersign run --ci` does, a re-run asks again only if its last request has ended and no one stopped it.
    async fn push(&mut self, job: Job, plan: u8, start: Start, fails: bool) {
        let attempts =
            Vec::from_iter(self.model.requests.iter().filter(|one| one.job == Some(job)).map(|one| &one.view));
        if attempts.last().is_some_and(|last| !last.state.is_final() || last.state == StateName::Cancelled) {
            return;
        }
        let goes_back = self.model.is_rerun_a_rollback(job);
        let artifact = u8::try_from(job.run % 4 + 1).unwrap();
        let plan = (job.kind == Kind::Plan).then_some(plan);
        let payload = plan.map(|plan| json!({ "mediaType": "text/plain", "text": format!("Plan {plan}") }));
        let target = json!({ "environment": "api/production" });
        let mut submission =
            Submission::new(body(json!({ "action": job.kind.action(), "target": target, "payload": payload })));
        submission.body.resubmission_of = attempts.first().map(|first| first.id);
        submission.body = submission.body.with_options(self.options(artifact, start));

        if let Some(plan) = plan
            && self.model.has_access()
            && !goes_back
        {
            self.model.plans.push((job, plan));
        }
        let Some(view) = attempt(jobs::submit(self.system(), job, self.has_tags, submission).await) else { return };
        self.track(view, job.kind, artifact, start, fails);
        let tracked = self.model.requests.last_mut().unwrap();
        tracked.job = Some(job);
        tracked.plan = plan;
        tracked.goes_back = goes_back;
    }

    async fn roll_back(&mut self, pick: usize) {
        let succeeded = self.model.requests.iter().rev().filter(|one| one.view.state == StateName::Succeeded);
        let jobs = Vec::from_iter(succeeded.filter_map(|one| Some((one.job?, one.plan.unwrap_or_default()))));
        if let Some(position) = pick.checked_rem(jobs.len()) {
            let (job, plan) = jobs[position];
            self.push(job, plan, Start::NextWindow, false).await;
        }
    }

    fn track(&mut self, view: RequestView, kind: Kind, artifact: u8, start: Start, fails: bool) {
        self.model.requests.push(Tracked {
            approved_at: (view.state == StateName::Approved).then(|| self.now()),
            is_bypassed: view.bypass.is_some(),
            is_for_executor: self.executor.contains(&kind),
            opened_in_freeze: self.model.is_frozen && view.bypass.is_none(),
            is_by_owner: view.requester.id == self.cast.di.member.0,
            view,
            kind,
            artifact,
            start,
            fails,
            rules: self.model.rules,
            saw_other_rules: false,
            approvals: Vec::new(),
            has_waited: false,
            waited_with: BTreeSet::new(),
            newer_changes: BTreeSet::new(),
            can_skip_turn: false,
            is_allowed_older: false,
            job: None,
            plan: None,
            goes_back: false,
            is_confirmed: false,
            started_at: None,
        });
    }

    async fn run_in_staging(&mut self, kind: Kind, artifact: u8, fails: bool) {
        let view = self.request(&self.cast.el, "staging", kind, artifact, Start::Now).await.unwrap();
        let claim = requests::claim(
            self.system(),
            &self.cast.el,
            view.id,
            requests::ClaimCall::new(ClaimBody::new(view.payload.digest), None),
            None,
        )
        .await
        .unwrap();
        self.report(view.id, Run::Pipeline(claim.claim_id), fails).await;
        self.model.staging.push(StagingRun { kind, artifact, succeeded: !fails, at: self.now() });
    }

    async fn approve(&mut self, position: usize, approver: usize, confirms: bool) {
        let (by, now, view) = (self.approver(approver), self.now(), &self.model.requests[position].view);
        if view.state != StateName::Pending {
            return;
        }
        let superseded_by = view.superseded_by.as_ref().filter(|_| confirms).map(|newer| newer.number);
        let review = ReviewBody { superseded_by, ..ReviewBody::new(Verdict::Approve, "") };
        let Some(view) = attempt(requests::review(self.system(), &by, view.id, review).await) else { return };
        let own = view.reviews.iter().find(|review| review.by.id == by.member.0).unwrap();
        let is_named =
            |other: &usize| own.on_behalf_of.as_ref().is_some_and(|of| of.id == self.approver(*other).member.0);
        let of = (0..OWNER).find(is_named).unwrap_or(approver);
        let earlier_fixes = BTreeSet::from_iter((0..position).filter(|other| self.model.requests[*other].is_bypassed));
        let request = &mut self.model.requests[position];
        request.approvals.push((of, approver));
        if view.state == StateName::Approved {
            request.approved_at = Some(now);
            // The approver has confirmed that they want the older request.
            request.newer_changes.retain(|other| superseded_by.is_none() || earlier_fixes.contains(other));
            request.is_confirmed |= superseded_by.is_some();
        }
        request.view = view;
    }

    /// Starts the owner's session, unless one is active.
    async fn start_session(&mut self) {
        let actions = [Kind::Release, Kind::Promotion, Kind::Rollback, Kind::Migration, Kind::Plan].map(Kind::action);
        let session = json!({ "reason": "Outage", "actions": actions, "scope": { "organization": true }, "minutes": 30, "understood": true });
        if attempt(break_glass::start(self.system(), &self.cast.di, &body(session), None).await).is_some() {
            self.model.session_ends_at = Some(self.now() + TimeDelta::minutes(30));
        }
    }

    async fn report(&self, id: RequestId, run: Run, fails: bool) -> RequestView {
        match run {
            Run::Pipeline(claim_id) => {
                let status = if fails { ResultStatus::Failed } else { ResultStatus::Succeeded };
                let result = ResultBody { claim_id, status, detail: String::new() };
                requests::report(self.system(), &self.pipeline, id, result).await.unwrap()
            }
            Run::Executor(secret) => {
                let status = if fails { Report::Failed } else { Report::Succeeded };
                executors::callback::report(self.system(), &secret, &CallbackBody { status, detail: String::new() })
                    .await
                    .unwrap();
                requests::show(self.system(), &self.pipeline, id).await.unwrap()
            }
        }
    }

    /// Ends the runs that are due, and lets the workers, the executor and the pipelines act until nothing starts.
    async fn work(&mut self) -> Kept {
        let now = self.now();
        let is_due = |position: &usize, _: &mut Run| {
            self.model.requests[*position].started_at.is_some_and(|at| at + RUN_DURATION <= now)
        };
        for (position, run) in self.running.extract_if(.., is_due).collect::<Vec<_>>() {
            let request = &self.model.requests[position];
            self.model.requests[position].view = self.report(request.view.id, run, request.fails).await;
        }
        while !self.open_requests().is_empty() {
            requests::upkeep::run(self.system()).await.unwrap();
            let started = self.running.len();
            self.run_executor().await?;
            let views = self.run_pipelines().await?;
            if self.running.len() == started {
                views.into_iter().try_for_each(|(position, view)| self.model.settle(position, view, now))?;
                self.model.note_waits();
                break;
            }
        }
        Ok(())
    }

    fn start(&mut self, position: usize, run: Run) -> Kept {
        self.model.start(position, self.now())?;
        self.model.requests[position].view.state = StateName::Executing;
        self.running.insert(position, run);
        Ok(())
    }

    async fn run_executor(&mut self) -> Kept {
        for sent in Executions.lease_due(self.system(), &[]).await.unwrap() {
            let message: Value = serde_json::from_str(&sent.body).unwrap();
            let secret = link_secret(message["data"]["callback"]["url"].as_str().unwrap()).to_owned();
            let running = CallbackBody { status: Report::Running, detail: String::new() };
            executors::callback::report(self.system(), &secret, &running).await.unwrap();
            let position =
                self.model.requests.iter().rposition(|request| sent.body.contains(&request.view.id.to_string()));
            self.start(position.unwrap(), Run::Executor(secret))?;
        }
        Ok(())
    }

    /// Each pipeline looks at its request and claims it. They take turns in asking first, because any order can happen.
    async fn run_pipelines(&mut self) -> Result<Vec<(usize, RequestView)>, BrokenPromise> {
        let (mut open, mut views) = (self.open_requests(), Vec::new());
        if self.model.requests.len().is_multiple_of(2) {
            open.reverse();
        }
        for position in open {
            let id = self.model.requests[position].view.id;
            let view = requests::show(self.system(), &self.pipeline, id).await.unwrap();
            let is_news =
                view.blocked_by.is_empty() || view.blocked_by != self.model.requests[position].view.blocked_by;
            if view.state == StateName::Approved && view.execution.is_none() && is_news {
                let claim = requests::claim(
                    self.system(),
                    &self.pipeline,
                    id,
                    requests::ClaimCall::new(ClaimBody::new(view.payload.digest), None),
                    None,
                )
                .await;
                let refusals: &[Violation] = match &claim {
                    Err(Error::Refused(Refusal::Violations(found))) => found,
                    Err(error) => panic!("{error:?}"),
                    Ok(_) => &[],
                };
                promise("the page and the claim agree", refusals == view.blocked_by, || {
                    format!("{refusals:?}, but {:?}", view.blocked_by)
                })?;
                if let Ok(claim) = claim {
                    self.start(position, Run::Pipeline(claim.claim_id))?;
                }
            }
            views.push((position, view));
        }
        Ok(views)
    }
}
