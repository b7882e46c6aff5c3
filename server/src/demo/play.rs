//! Defines demo scenarios, and runs their steps in chronological order.

use std::collections::BTreeMap;

use chrono::{Days, TimeDelta};
use governance::Timestamp;
use governance::ids::{BreakGlassSessionId, ClaimId, EnvironmentId, RequestId};
use governance::payload::Digest;
use governance::request::Verdict;
use governance::wire::break_glass::{
    FollowUpBody, ReviewBody as SessionReview, RevokeBody, ScopeBody, StartBody, Started,
};
use governance::wire::policies::Gated;
use governance::wire::requests::{ClaimBody, OpenBody, PayloadBody, ResultBody, ResultStatus, ReviewBody, TargetBody};
use service::clock::SetClock;
use service::{Caller, Error, System, break_glass, requests, tokens};

/// The state of the demo organization during seeding.
pub struct World {
    pub system: System,
    pub clock: SetClock,
    pub people: BTreeMap<&'static str, Caller>,
    /// API tokens by actor key, for actors such as the pipeline.
    pub tokens: BTreeMap<&'static str, String>,
    /// Environment ids by `project/name`.
    pub environments: BTreeMap<String, EnvironmentId>,
}

impl World {
    pub fn new(system: System, clock: SetClock) -> Self {
        let (people, tokens) = (BTreeMap::new(), BTreeMap::new());
        Self { system, clock, people, tokens, environments: BTreeMap::new() }
    }

    pub fn person(&self, key: &str) -> Result<&Caller, Error> {
        self.people.get(key).ok_or_else(|| Error::internal(format!("unknown demo person {key}")))
    }

    /// Returns the caller for a person or token. Authenticates a token on every call, which updates its last-used time.
    async fn acting(&self, key: &str) -> Result<Caller, Error> {
        match self.tokens.get(key) {
            Some(token) => tokens::authenticate(&self.system, token).await,
            None => self.person(key).cloned(),
        }
    }
}

/// A demo request, and the steps that follow it.
#[derive(Clone, Debug)]
pub struct Story {
    at: Timestamp,
    by: &'static str,
    asked: Asked,
    /// Each step with its delay since the request was opened.
    then: Vec<(TimeDelta, Act)>,
}

#[derive(Clone, Debug)]
enum Asked {
    For { body: Box<OpenBody>, follows: Option<&'static str>, named: Option<&'static str> },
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

/// A step in a scenario. The first field is the key of the actor.
#[derive(Clone, Debug)]
pub enum Act {
    Review(&'static str, Verdict, &'static str),
    Retract(&'static str),
    Comment(&'static str, &'static str),
    Cancel(&'static str, &'static str),
    /// Claims the request with the approved payload. Policy violations are recorded, and don't fail the scenario.
    Claim(&'static str),
    /// Tries to claim the request with a different payload, which must be refused.
    ClaimAnother(&'static str),
    Report(&'static str, ResultStatus, &'static str),
    /// Runs the upkeep job, which expires overdue requests and sessions.
    Expire,
    /// Ends the break-glass session with a reason.
    EndSession(&'static str, &'static str),
    /// Reviews the break-glass session with a summary, whether it was justified, and follow-ups as (task, owner, days
    /// until due).
    ReviewSession(&'static str, &'static str, bool, &'static [(&'static str, &'static str, u64)]),
}

pub fn approve(who: &'static str, comment: &'static str) -> Act {
    Act::Review(who, Verdict::Approve, comment)
}

pub fn reject(who: &'static str, comment: &'static str) -> Act {
    Act::Review(who, Verdict::Reject, comment)
}

impl Story {
    /// Starts a scenario in which `by` requests an action at the time `at`.
    pub fn ask(
        at: Timestamp,
        by: &'static str,
        action: &'static str,
        target: TargetBody,
        reason: &'static str,
    ) -> Self {
        let body = OpenBody { action: action.to_owned(), target, reason: reason.to_owned(), ..OpenBody::default() };
        Self { at, by, asked: Asked::For { body: body.into(), follows: None, named: None }, then: Vec::new() }
    }

    /// Starts a scenario that freezes an environment, given as `project/name`.
    pub fn freeze(at: Timestamp, by: &'static str, environment: &'static str, reason: &'static str) -> Self {
        Self { at, by, asked: Asked::Freeze { environment, reason }, then: Vec::new() }
    }

    /// Starts a scenario that unfreezes an environment.
    pub fn unfreeze(at: Timestamp, by: &'static str, environment: &'static str, reason: &'static str) -> Self {
        Self { at, by, asked: Asked::Unfreeze { environment, reason }, then: Vec::new() }
    }

    /// Starts a scenario with a break-glass session.
    pub fn break_glass(at: Timestamp, by: &'static str, emergency: Emergency) -> Self {
        Self { at, by, asked: Asked::BreakGlass(emergency), then: Vec::new() }
    }

    pub fn with(mut self, payload: PayloadBody) -> Self {
        if let Asked::For { body, .. } = &mut self.asked {
            body.payload = Some(payload);
        }
        self
    }

    /// Names the scenario, so that a later scenario can resubmit its request.
    pub fn named(mut self, name: &'static str) -> Self {
        if let Asked::For { named, .. } = &mut self.asked {
            *named = Some(name);
        }
        self
    }

    /// Makes the request a resubmission of the request in the named scenario.
    pub fn following(mut self, name: &'static str) -> Self {
        if let Asked::For { follows, .. } = &mut self.asked {
            *follows = Some(name);
        }
        self
    }

    /// Adds a step that happens `minutes` after the request was opened.
    pub fn then(mut self, minutes: i64, act: Act) -> Self {
        self.then.push((TimeDelta::minutes(minutes), act));
        self
    }
}

/// The request of a scenario that has started.
struct Begun {
    id: RequestId,
    digest: Digest,
    claim: Option<ClaimId>,
    session: Option<BreakGlassSessionId>,
}

/// Runs the steps of all scenarios in chronological order. Fails if the service refuses a step unexpectedly.
pub async fn play(world: &mut World, stories: Vec<Story>) -> Result<(), Error> {
    let mut steps: Vec<(Timestamp, usize, Option<&Act>)> = Vec::new();
    for (number, story) in stories.iter().enumerate() {
        steps.push((story.at, number, None));
        steps.extend(story.then.iter().map(|(after, act)| (story.at + *after, number, Some(act))));
    }
    steps.sort_by_key(|(at, number, _)| (*at, *number));

    let mut begun: BTreeMap<usize, Begun> = BTreeMap::new();
    let mut named: BTreeMap<&str, RequestId> = BTreeMap::new();
    for (at, number, act) in steps {
        world.clock.set(at);
        let story = &stories[number];
        let result = match (act, begun.get_mut(&number)) {
            (Some(act), Some(request)) => go_on(world, request, act).await,
            _ => begin(world, story, &named).await.map(|(request, name)| {
                named.extend(name.map(|name| (name, request.id)));
                begun.insert(number, request);
            }),
        };
        result.map_err(|error| Error::internal(format!("{story:?} at {at}, {act:?}: {error:?}")))?;
    }
    Ok(())
}

async fn begin(
    world: &World,
    story: &Story,
    named: &BTreeMap<&str, RequestId>,
) -> Result<(Begun, Option<&'static str>), Error> {
    let system = &world.system;
    let caller = &world.acting(story.by).await?;
    let environment = |name: &str| {
        world.environments.get(name).copied().ok_or_else(|| Error::internal(format!("unknown demo environment {name}")))
    };
    let gated = match &story.asked {
        Asked::For { body, follows, named: name } => {
            let earlier = follows.map(|name| named.get(name).copied().ok_or(Error::NotFound("story"))).transpose()?;
            let body = OpenBody { resubmission_of: earlier, ..(**body).clone() };
            let view = requests::open(system, caller, body, None).await?.request;
            return Ok((Begun { id: view.id, digest: view.payload.digest, claim: None, session: None }, *name));
        }
        Asked::BreakGlass(emergency) => return Ok((begin_session(world, caller, emergency).await?, None)),
        Asked::Freeze { environment: name, reason } => {
            requests::gated::freeze(system, caller, environment(name)?, reason).await?
        }
        Asked::Unfreeze { environment: name, reason } => {
            requests::gated::unfreeze(system, caller, environment(name)?, reason).await?
        }
    };
    let id = match gated {
        Gated::Pending { request, .. } | Gated::Done { request: Some(request) } => request,
        Gated::Done { request: None } => return Err(Error::NotFound("request")),
    };
    let view = requests::show(system, caller, id).await?;
    Ok((Begun { id, digest: view.payload.digest, claim: None, session: None }, None))
}

async fn begin_session(world: &World, caller: &Caller, emergency: &Emergency) -> Result<Begun, Error> {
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
    Ok(Begun { id: session.request, digest, claim: None, session: Some(session.id) })
}

async fn go_on(world: &World, request: &mut Begun, act: &Act) -> Result<(), Error> {
    let (system, id) = (&world.system, request.id);
    match act {
        Act::Review(who, verdict, comment) => {
            let who = &world.acting(who).await?;
            // Acknowledge any newer request, because scenarios review superseded requests on purpose.
            let superseded_by = requests::show(system, who, id).await?.superseded_by.map(|newer| newer.number);
            let body = ReviewBody { superseded_by, ..ReviewBody::new(*verdict, *comment) };
            requests::review(system, who, id, body).await.map(drop)
        }
        Act::Retract(who) => requests::retract(system, &world.acting(who).await?, id).await.map(drop),
        Act::Comment(who, text) => requests::comment(system, &world.acting(who).await?, id, text, None).await.map(drop),
        Act::Cancel(who, comment) => requests::cancel(system, &world.acting(who).await?, id, comment).await.map(drop),
        Act::Claim(who) => {
            // Scenarios also claim superseded requests on purpose.
            let body = ClaimBody { allow_older: true, ..ClaimBody::of(request.digest) };
            match requests::claim(system, &world.acting(who).await?, id, body, None).await {
                Ok(claim) => request.claim = Some(claim.claim_id),
                Err(Error::Refused(governance::Refusal::Violations(_))) => {}
                Err(error) => return Err(error),
            }
            Ok(())
        }
        Act::ClaimAnother(who) => {
            let body = ClaimBody::of(Digest::of(b"image: api:latest"));
            match requests::claim(system, &world.acting(who).await?, id, body, None).await {
                Err(Error::Refused(governance::Refusal::Violations(_))) => Ok(()),
                Err(error) => Err(error),
                Ok(_) => Err(Error::internal("a changed payload was accepted")),
            }
        }
        Act::Report(who, status, detail) => {
            let claim_id = request.claim.ok_or(Error::NotFound("claim"))?;
            let body = ResultBody { claim_id, status: *status, detail: (*detail).to_owned() };
            requests::report(system, &world.acting(who).await?, id, body).await.map(drop)
        }
        Act::EndSession(who, reason) => {
            let session = request.session.ok_or(Error::NotFound("session"))?;
            let body = RevokeBody { reason: (*reason).to_owned() };
            break_glass::revoke(system, &world.acting(who).await?, session, &body).await.map(drop)
        }
        Act::ReviewSession(who, account, justified, follow_ups) => {
            let session = request.session.ok_or(Error::NotFound("session"))?;
            let mut asked = Vec::new();
            for (what, owner, days) in *follow_ups {
                let due = system.now().date_naive() + Days::new(*days);
                asked.push(FollowUpBody {
                    what: (*what).to_owned(),
                    owner: world.person(owner)?.member.to_string(),
                    due,
                });
            }
            let body = SessionReview { account: (*account).to_owned(), justified: *justified, follow_ups: asked };
            break_glass::review(system, &world.acting(who).await?, session, &body).await.map(drop)
        }
        Act::Expire => requests::upkeep::run(system).await.map(drop),
    }
}
