//! Break-glass operations (docs/reference/rules.md, section 9), and their shared fixture.

mod alerts;
mod bypass;
mod clock;
mod let_through;
mod limits;
mod lists;
mod on_call;
mod plans;
mod races;
mod review;
mod revoke;
mod start;
mod tenancy;

use crate::support::{SampleOrganization, World, world_with_cast};
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::policy::PolicyBody;
use governance::request::{StateName, Verdict};
use governance::samples::production_gate_body;
use governance::wire::break_glass::{RevokeBody, ScopeBody, SessionView, StartBody, Started};
use governance::wire::directory::{MemberBody, OrgRoleBody};
use governance::wire::policies::BindBody;
use governance::wire::requests::{ClaimBody, ClaimView, OpenBody, RequestView, ReviewBody, TargetBody};
use governance::{Digest, Refusal};
use service::page::PageRequest;
use service::{Caller, Error, bindings, break_glass, directory, policies, requests};

/// An installation in which two policies protect production deployments. Ana and Bo can start sessions and have
/// `security.alerts`, Cy can review sessions, and El can end other members' sessions.
pub struct BreakGlassFixture {
    pub world: World,
    pub cast: SampleOrganization,
}

pub async fn break_glass_fixture() -> BreakGlassFixture {
    let (world, cast) = world_with_cast().await;
    let scene = BreakGlassFixture { world, cast };
    let (system, di) = (&scene.world.system, &scene.cast.di);
    for (name, permissions) in [
        ("breaker", &["break_glass.initiate", "tokens.manage"][..]),
        ("watch", &["security.alerts"]),
        ("ender", &["break_glass.revoke"]),
        ("looker", &["break_glass.review"]),
    ] {
        let permissions = permissions.iter().map(|permission| (*permission).to_owned()).collect();
        let body = OrgRoleBody { name: name.into(), permissions };
        directory::org_roles::create(system, di, body, None).await.unwrap();
    }
    scene.set_roles(&scene.cast.ana, &["member", "tech-lead", "breaker", "watch"]).await;
    scene.set_roles(&scene.cast.bo, &["member", "breaker", "watch"]).await;
    scene.set_roles(&scene.cast.cy, &["member", "looker"]).await;
    scene.set_roles(&scene.cast.el, &["member", "ender"]).await;
    scene
        .bind(&production_gate_body(), BindBody { environment: Some("api/production".into()), ..BindBody::default() })
        .await;
    let mut second = PolicyBody { name: "Second look".into(), scope: "organization".into(), ..production_gate_body() };
    second.quorum = Default::default();
    second.quorum.min_approvals = 1;
    scene.bind(&second, BindBody { organization: Some(true), ..BindBody::default() }).await;
    scene
}

impl BreakGlassFixture {
    pub async fn set_roles(&self, member: &Caller, roles: &[&str]) {
        let roles = roles.iter().map(|role| (*role).to_owned()).collect();
        let body = MemberBody { org_roles: Some(roles), ..MemberBody::default() };
        directory::members::update(&self.world.system, &self.cast.di, member.member, body, None).await.unwrap();
    }

    pub async fn bind(&self, body: &PolicyBody, bind: BindBody) {
        let policy = policies::create(&self.world.system, &self.cast.di, body, None).await.unwrap();
        let bind = BindBody { policy: policy.id.to_string(), ..bind };
        bindings::bind(&self.world.system, &self.cast.di, &bind, "", None).await.unwrap();
    }

    /// Requires one approval to start a session.
    pub async fn require_approval_to_start(&self) {
        let mut body = PolicyBody {
            name: "Start gate".into(),
            scope: "organization".into(),
            actions: vec!["break_glass.initiate".into()],
            ..production_gate_body()
        };
        body.quorum = Default::default();
        body.quorum.min_approvals = 1;
        self.bind(&body, BindBody { organization: Some(true), ..BindBody::default() }).await;
    }

    /// Starts the session that [`one_hour_session`] describes.
    pub async fn start(&self, holder: &Caller) -> SessionView {
        expect_active(break_glass::start(&self.world.system, holder, &one_hour_session(), None).await.unwrap())
    }

    pub async fn revoke(&self, by: &Caller, id: BreakGlassSessionId) -> Result<SessionView, Error> {
        break_glass::revoke(&self.world.system, by, id, &RevokeBody { reason: "Fixed".into() }).await
    }

    pub async fn start_and_end(&self, holder: &Caller) -> SessionView {
        let session = self.start(holder).await;
        self.revoke(holder, session.id).await.unwrap()
    }

    /// Returns the IDs on the first page of matching sessions.
    pub async fn list(&self, filter: break_glass::SessionFilter) -> Vec<BreakGlassSessionId> {
        let page = break_glass::list(
            &self.world.system,
            &self.cast.el,
            &break_glass::BreakGlassFilter { sessions: filter, ..Default::default() },
            &PageRequest::first(),
        )
        .await
        .unwrap();
        page.items.into_iter().map(|session| session.id).collect()
    }

    pub async fn show(&self, id: BreakGlassSessionId) -> SessionView {
        break_glass::show(&self.world.system, &self.cast.di, id).await.unwrap()
    }

    /// Opens a request to deploy to production.
    pub async fn try_to_deploy(&self, by: &Caller) -> Result<RequestView, Error> {
        Ok(requests::open(&self.world.system, by, requests::Submission::new(deployment()), None).await?.request.view)
    }

    pub async fn deploy(&self, by: &Caller) -> RequestView {
        self.try_to_deploy(by).await.unwrap()
    }

    pub async fn claim(&self, by: &Caller, id: RequestId) -> Result<ClaimView, Error> {
        requests::claim(
            &self.world.system,
            by,
            id,
            requests::ClaimCall::new(ClaimBody::new(Digest::compute("")), None),
            None,
        )
        .await
    }

    pub async fn approve(&self, by: &Caller, id: RequestId) -> RequestView {
        let body = ReviewBody::new(Verdict::Approve, "");
        requests::review(&self.world.system, by, id, body).await.unwrap()
    }

    pub async fn request_state(&self, id: RequestId) -> StateName {
        requests::show(&self.world.system, &self.cast.di, id).await.unwrap().state
    }

    /// Returns the kinds of a request's events, oldest first.
    pub async fn request_event_kinds(&self, id: RequestId) -> Vec<EventKind> {
        let detail = requests::detail(&self.world.system, &self.cast.di, id).await.unwrap();
        detail.timeline.iter().filter_map(|event| event.kind).collect()
    }

    /// Returns the kinds of a session's events, oldest first, without the events of its requests.
    pub async fn session_event_kinds(&self, id: BreakGlassSessionId) -> Vec<EventKind> {
        let story = break_glass::details(&self.world.system, &self.cast.di, id).await.unwrap();
        let own = story.timeline.iter().filter(|event| event.request.is_none());
        own.filter_map(|event| event.kind).collect()
    }

    /// Returns the kinds of the session's revocation and expiry events.
    pub async fn end_event_kinds(&self, id: BreakGlassSessionId) -> Vec<EventKind> {
        let all = self.session_event_kinds(id).await.into_iter();
        all.filter(|kind| matches!(kind, EventKind::BreakGlassRevoked | EventKind::BreakGlassExpired)).collect()
    }

    pub fn advance_minutes(&self, minutes: i64) {
        self.world.clock.advance(TimeDelta::minutes(minutes));
    }

    /// Runs the worker's periodic upkeep once.
    pub async fn upkeep(&self) {
        requests::upkeep::run(&self.world.system).await.unwrap();
    }
}

/// Returns the body of a request to deploy to production.
pub fn deployment() -> OpenBody {
    OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        ..OpenBody::default()
    }
}

/// Returns the body of a one-hour session for deployments in the whole organization.
pub fn one_hour_session() -> StartBody {
    StartBody {
        reason: "Checkout is down".into(),
        actions: vec!["release.deploy".into()],
        scope: ScopeBody { organization: true, ..ScopeBody::default() },
        minutes: 60,
        tokens: Vec::new(),
        understood: true,
    }
}

/// Returns the session that started without needing approval. Panics if the start is pending.
pub fn expect_active(started: Started) -> SessionView {
    match started {
        Started::Active { session } => *session,
        Started::Pending { .. } => panic!("expected an active session, but the start is pending"),
    }
}

/// Returns the request that must be approved before the session starts. Panics if the session is already active.
pub fn expect_pending(started: Started) -> RequestId {
    match started {
        Started::Pending { request, .. } => request,
        Started::Active { .. } => panic!("expected a pending start, but the session is active"),
    }
}

/// Returns the violation codes of a refused operation.
pub fn violations<T: std::fmt::Debug>(result: Result<T, Error>) -> Vec<String> {
    match result {
        Err(Error::Refused(Refusal::Violations(found))) => found.into_iter().map(|found| found.code).collect(),
        other => panic!("expected violations, got {other:?}"),
    }
}
