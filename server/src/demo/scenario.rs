//! Defines demo scenarios, and runs their steps in chronological order.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use std::collections::BTreeMap;

use chrono::{Days, TimeDelta};
use governance::Timestamp;
use governance::ids::{BreakGlassSessionId, ClaimId, EnvironmentId, RequestId};
use governance::payloads::payload::Digest;
use governance::request::{StateName, Verdict};
use governance::timing::options::OptionsBody;
use governance::wire::break_glass::{
    FollowUpBody, ReviewBody as SessionReview, RevokeBody, ScopeBody, StartBody, Started,
};
use governance::wire::policies::ChangeOutcome;
use governance::wire::requests::{ClaimBody, OpenBody, PayloadBody, ResultBody, ResultStatus, ReviewBody, TargetBody};
use service::clock::ManualClock;
use service::requests::Submission;
use service::{Caller, Error, System, break_glass, requests, tokens};

use super::pipeline::{self, JOB, PipelineRun};

/// The state of the demo organization during seeding.
pub struct SeedContext {
    pub system: System,
    pub clock: ManualClock,
    pub people: BTreeMap<&'static str, Caller>,
    /// API tokens by actor key, for actors such as the pipeline.
    pub tokens: BTreeMap<&'static str, String>,
    /// Environment ids by `project/name`.
    pub environments: BTreeMap<String, EnvironmentId>,
}

impl SeedContext {
    pub fn new(system: System, clock: ManualClock) -> Self {
        let (people, tokens) = (BTreeMap::new(), BTreeMap::new());
        Self { system, clock, people, tokens, environments: BTreeMap::new() }
    }

    pub fn person(&self, key: &str) -> Result<&Caller, Error> {
        self.people.get(key).ok_or_else(|| Error::internal(format!("unknown demo person {key}")))
    }

    /// Returns the caller for a person or token. Authenticates a token on every call, which updates its last-used time.
    pub async fn caller_for(&self, key: &str) -> Result<Caller, Error> {
        Ok(self.sign_in(key, None).await?.0)
    }

    /// Like [`Self::caller_for`]. Also returns the token, if the actor has one.
    async fn sign_in(&self, key: &str, run: Option<PipelineRun>) -> Result<(Caller, Option<String>), Error> {
        let token = if key == JOB { Some(pipeline::sign_in(self, run).await?) } else { self.tokens.get(key).cloned() };
        match &token {
            Some(secret) => Ok((tokens::authenticate(&self.system, secret).await?, token)),
            None => Ok((self.person(key)?.clone(), None)),
        }
    }
}

/// A demo request, and the steps that follow it.
#[derive(Clone, Debug)]
pub struct DemoScenario {
    opened_at: Timestamp,
    requester: &'static str,
    kind: ScenarioKind,
    options: OptionsBody,
    run: Option<PipelineRun>,
    /// Each step with its delay since the request was opened.
    steps: Vec<(TimeDelta, ScenarioStep)>,
}

#[derive(Clone, Debug)]
enum ScenarioKind {
    Request { body: Box<OpenBody>, resubmits: Option<&'static str>, label: Option<&'static str> },
    Freeze { environment: &'static str, reason: &'static str },
    Unfreeze { environment: &'static str, reason: &'static str },
    BreakGlass(Emergency),
}

/// The parameters of a break-glass session in a scenario.
#[derive(Clone, Copy, Debug)]
pub struct Emergency {
    pub reason: &'static str,
    pub actions: &'static [&'static str],
    /// Environments as `project/name`.
    pub environments: &'static [&'static str],
    /// Cluster slugs.
    pub clusters: &'static [&'static str],
    pub minutes: i64,
}

/// A step in a scenario. The first field is the key of the actor, and a later string is their comment or explanation.
#[derive(Clone, Debug)]
pub enum ScenarioStep {
    Review(&'static str, Verdict, &'static str),
    /// Approves if the request is pending, which can depend on the time of day.
    ApproveIfPending(&'static str),
    Retract(&'static str),
    Comment(&'static str, &'static str),
    Cancel(&'static str, &'static str),
    /// Claims the request with the approved payload. Policy violations are recorded, and don't fail the scenario.
    Claim(&'static str),
    /// Tries to claim the request with a different payload, which must be refused.
    ClaimWithWrongPayload(&'static str),
    Report(&'static str, ResultStatus, &'static str),
    /// Runs the upkeep job, which expires overdue requests and sessions.
    Expire,
    /// Ends the break-glass session with a reason.
    EndSession(&'static str, &'static str),
    /// Reviews the break-glass session with a summary, whether it was justified, and follow-ups as (task, owner, days
    /// until due).
    ReviewSession(&'static str, &'static str, bool, &'static [(&'static str, &'static str, u64)]),
}

pub fn approve(reviewer: &'static str, comment: &'static str) -> ScenarioStep {
    ScenarioStep::Review(reviewer, Verdict::Approve, comment)
}

pub fn reject(reviewer: &'static str, comment: &'static str) -> ScenarioStep {
    ScenarioStep::Review(reviewer, Verdict::Reject, comment)
}

impl DemoScenario {
    /// Starts a scenario in which `by` requests an action at the time `at`.
    pub fn request(
        at: Timestamp,
        by: &'static str,
        action: &'static str,
        target: TargetBody,
        reason: &'static str,
    ) -> Self {
        let body = OpenBody { action: action.to_owned(), target, reason: reason.to_owned(), ..OpenBody::default() };
        Self {
            opened_at: at,
            requester: by,
            kind: ScenarioKind::Request { body: body.into(), resubmits: None, label: None },
            options: OptionsBody::default(),
            run: None,
            steps: Vec::new(),
        }
    }

    /// Starts a scenario that freezes an environment, given as `project/name`.
    pub fn freeze(at: Timestamp, by: &'static str, environment: &'static str, reason: &'static str) -> Self {
        Self {
            opened_at: at,
            requester: by,
            kind: ScenarioKind::Freeze { environment, reason },
            options: OptionsBody::default(),
            run: None,
            steps: Vec::new(),
        }
    }

    pub fn unfreeze(at: Timestamp, by: &'static str, environment: &'static str, reason: &'static str) -> Self {
        Self {
            opened_at: at,
            requester: by,
            kind: ScenarioKind::Unfreeze { environment, reason },
            options: OptionsBody::default(),
            run: None,
            steps: Vec::new(),
        }
    }

    pub fn break_glass(at: Timestamp, by: &'static str, emergency: Emergency) -> Self {
        Self {
            opened_at: at,
            requester: by,
            kind: ScenarioKind::BreakGlass(emergency),
            options: OptionsBody::default(),
            run: None,
            steps: Vec::new(),
        }
    }

    pub fn with_payload(mut self, payload: PayloadBody) -> Self {
        if let ScenarioKind::Request { body, .. } = &mut self.kind {
            body.payload = Some(payload);
        }
        self
    }

    pub fn with_artifact(mut self, artifact: &str) -> Self {
        self.options.artifact = Some(artifact.to_owned());
        self
    }

    /// Names the run whose job opens the request.
    pub fn in_run(self, run: PipelineRun) -> Self {
        Self { run: Some(run), ..self }
    }

    /// Names the scenario, so that a later scenario can resubmit its request.
    pub fn named(mut self, name: &'static str) -> Self {
        if let ScenarioKind::Request { label: named, .. } = &mut self.kind {
            *named = Some(name);
        }
        self
    }

    /// Makes the request a resubmission of the request in the named scenario.
    pub fn resubmitting(mut self, name: &'static str) -> Self {
        if let ScenarioKind::Request { resubmits: follows, .. } = &mut self.kind {
            *follows = Some(name);
        }
        self
    }

    /// Adds a step that happens `minutes` after the request was opened.
    pub fn then(mut self, minutes: i64, step: ScenarioStep) -> Self {
        self.steps.push((TimeDelta::minutes(minutes), step));
        self
    }
}

/// The request of a scenario that has started.
struct ScenarioRequest {
    id: RequestId,
    digest: Digest,
    claim: Option<ClaimId>,
    session: Option<BreakGlassSessionId>,
}

/// Runs the steps of all scenarios in chronological order. Fails if the service refuses a step unexpectedly.
pub async fn run_scenarios(world: &mut SeedContext, scenarios: Vec<DemoScenario>) -> Result<(), Error> {
    let mut steps: Vec<(Timestamp, usize, Option<&ScenarioStep>)> = Vec::new();
    for (index, scenario) in scenarios.iter().enumerate() {
        steps.push((scenario.opened_at, index, None));
        steps.extend(scenario.steps.iter().map(|(after, step)| (scenario.opened_at + *after, index, Some(step))));
    }
    steps.sort_by_key(|(at, index, _)| (*at, *index));

    let mut opened: BTreeMap<usize, ScenarioRequest> = BTreeMap::new();
    let mut ids_by_name: BTreeMap<&str, RequestId> = BTreeMap::new();
    for (at, index, step) in steps {
        world.clock.set(at);
        let scenario = &scenarios[index];
        let result = match (step, opened.get_mut(&index)) {
            (Some(step), Some(request)) => run_step(world, request, step).await,
            _ => start_scenario(world, scenario, &ids_by_name).await.map(|(request, name)| {
                ids_by_name.extend(name.map(|name| (name, request.id)));
                opened.insert(index, request);
            }),
        };
        result.map_err(|error| Error::internal(format!("{scenario:?} at {at}, {step:?}: {error:?}")))?;
    }
    Ok(())
}

/// Opens the scenario's request. Returns it with the scenario's name, if it has one.
async fn start_scenario(
    world: &SeedContext,
    scenario: &DemoScenario,
    named: &BTreeMap<&str, RequestId>,
) -> Result<(ScenarioRequest, Option<&'static str>), Error> {
    let system = &world.system;
    let (caller, token) = &world.sign_in(scenario.requester, scenario.run).await?;
    let environment = |name: &str| {
        world.environments.get(name).copied().ok_or_else(|| Error::internal(format!("unknown demo environment {name}")))
    };
    let outcome = match &scenario.kind {
        ScenarioKind::Request { body, resubmits: follows, label: name } => {
            let earlier = follows.map(|name| named.get(name).copied().ok_or(Error::NotFound("story"))).transpose()?;
            let commits = scenario.run.filter(|run| !run.history.is_empty()).map(|run| STANDARD.encode(run.history));
            let body = OpenBody { resubmission_of: earlier, commits, ..(**body).clone() };
            let submission =
                Submission::new(body.with_options(scenario.options.clone())).with_token_secret(token.as_deref());
            let view = requests::open(system, caller, submission, None).await?.request;
            return Ok((
                ScenarioRequest { id: view.id, digest: view.payload.digest, claim: None, session: None },
                *name,
            ));
        }
        ScenarioKind::BreakGlass(emergency) => return Ok((start_session(world, caller, emergency).await?, None)),
        ScenarioKind::Freeze { environment: name, reason } => {
            requests::gated::freeze(system, caller, environment(name)?, reason).await?
        }
        ScenarioKind::Unfreeze { environment: name, reason } => {
            requests::gated::unfreeze(system, caller, environment(name)?, reason).await?
        }
    };
    let id = match outcome {
        ChangeOutcome::Pending { request, .. } | ChangeOutcome::Done { request: Some(request) } => request,
        ChangeOutcome::Done { request: None } => return Err(Error::NotFound("request")),
    };
    let view = requests::show(system, caller, id).await?;
    Ok((ScenarioRequest { id, digest: view.payload.digest, claim: None, session: None }, None))
}

async fn start_session(world: &SeedContext, caller: &Caller, emergency: &Emergency) -> Result<ScenarioRequest, Error> {
    let texts = |texts: &[&str]| texts.iter().map(ToString::to_string).collect();
    let body = StartBody {
        reason: emergency.reason.to_owned(),
        actions: texts(emergency.actions),
        scope: ScopeBody {
            environments: texts(emergency.environments),
            clusters: texts(emergency.clusters),
            ..ScopeBody::default()
        },
        minutes: emergency.minutes,
        tokens: Vec::new(),
        understood: true,
    };
    let Started::Active { session } = break_glass::start(&world.system, caller, &body, None).await? else {
        return Err(Error::internal("a demo break-glass session unexpectedly requires approval"));
    };
    let digest = requests::show(&world.system, caller, session.request).await?.payload.digest;
    Ok(ScenarioRequest { id: session.request, digest, claim: None, session: Some(session.id) })
}

async fn run_step(world: &SeedContext, request: &mut ScenarioRequest, step: &ScenarioStep) -> Result<(), Error> {
    let (system, id) = (&world.system, request.id);
    match step {
        ScenarioStep::Review(actor, verdict, comment) => {
            let actor = &world.caller_for(actor).await?;
            // Acknowledge any newer request, because scenarios review superseded requests on purpose.
            let superseded_by = requests::show(system, actor, id).await?.superseded_by.map(|newer| newer.number);
            let body = ReviewBody { superseded_by, ..ReviewBody::new(*verdict, *comment) };
            requests::review(system, actor, id, body).await.map(drop)
        }
        ScenarioStep::ApproveIfPending(actor) => {
            let actor = &world.caller_for(actor).await?;
            if requests::show(system, actor, id).await?.state == StateName::Pending {
                requests::review(system, actor, id, ReviewBody::new(Verdict::Approve, "")).await?;
            }
            Ok(())
        }
        ScenarioStep::Retract(actor) => requests::retract(system, &world.caller_for(actor).await?, id).await.map(drop),
        ScenarioStep::Comment(actor, text) => {
            requests::comment(system, &world.caller_for(actor).await?, id, text, None).await.map(drop)
        }
        ScenarioStep::Cancel(actor, comment) => {
            requests::cancel(system, &world.caller_for(actor).await?, id, comment).await.map(drop)
        }
        ScenarioStep::Claim(actor) => {
            // Scenarios also claim superseded requests on purpose.
            let body = ClaimBody { allow_older: true, ..ClaimBody::new(request.digest) };
            match requests::claim(
                system,
                &world.caller_for(actor).await?,
                id,
                requests::ClaimCall::new(body, None),
                None,
            )
            .await
            {
                Ok(claim) => request.claim = Some(claim.claim_id),
                Err(Error::Refused(governance::Refusal::Violations(_))) => {}
                Err(error) => return Err(error),
            }
            Ok(())
        }
        ScenarioStep::ClaimWithWrongPayload(actor) => {
            let body = ClaimBody::new(Digest::compute(b"image: api:latest"));
            match requests::claim(
                system,
                &world.caller_for(actor).await?,
                id,
                requests::ClaimCall::new(body, None),
                None,
            )
            .await
            {
                Err(Error::Refused(governance::Refusal::Violations(_))) => Ok(()),
                Err(error) => Err(error),
                Ok(_) => Err(Error::internal("a changed payload was accepted")),
            }
        }
        ScenarioStep::Report(actor, status, detail) => {
            let claim_id = request.claim.ok_or(Error::NotFound("claim"))?;
            let body = ResultBody { claim_id, status: *status, detail: (*detail).to_owned() };
            requests::report(system, &world.caller_for(actor).await?, id, body).await.map(drop)
        }
        ScenarioStep::EndSession(actor, reason) => {
            let session = request.session.ok_or(Error::NotFound("session"))?;
            let body = RevokeBody { reason: (*reason).to_owned() };
            break_glass::revoke(system, &world.caller_for(actor).await?, session, &body).await.map(drop)
        }
        ScenarioStep::ReviewSession(actor, account, justified, follow_ups) => {
            let session = request.session.ok_or(Error::NotFound("session"))?;
            let mut follow_up_bodies = Vec::new();
            for (what, owner, days) in *follow_ups {
                let due = system.now().date_naive() + Days::new(*days);
                follow_up_bodies.push(FollowUpBody {
                    what: (*what).to_owned(),
                    owner: world.person(owner)?.member.to_string(),
                    due,
                });
            }
            let body =
                SessionReview { account: (*account).to_owned(), justified: *justified, follow_ups: follow_up_bodies };
            break_glass::review(system, &world.caller_for(actor).await?, session, &body).await.map(drop)
        }
        ScenarioStep::Expire => requests::upkeep::run(system).await.map(drop),
    }
}
