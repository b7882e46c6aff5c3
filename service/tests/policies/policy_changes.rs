//! Changes to the policies that apply to an environment can themselves require approval, at every scope.

use crate::support::changes::assert_cancelled;
use crate::support::changes::over_rest;
use crate::support::{SampleOrganization, World, error_text, world_with_cast};
use governance::authoring::policy_file::PolicyFile;
use governance::event::EventKind;
use governance::ids::{RequestId, TemplateId};
use governance::policy::PolicyBody;
use governance::request::{StateName, Verdict};
use governance::samples::production_gate_body;
use governance::wire::directory::{ClusterBody, EnvironmentBody, OrganizationBody};
use governance::wire::policies::{BindBody, ChangeOutcome, VersionBody};
use governance::wire::requests::{OpenBody, ReviewBody, TargetBody};
use governance::{Mode, Refusal};
use service::directory::{clusters, environments, organization};
use service::policies::ChangeReason;
use service::policies::files;
use service::requests;
use service::{Caller, Error, Idempotency, audit, bindings, page::PageRequest, policies};

fn approval_body() -> ReviewBody {
    ReviewBody::new(Verdict::Approve, "")
}

/// Builds a policy that requires one approval by anyone for these actions.
fn one_approval_policy(name: &str, scope: &str, actions: &[&str]) -> PolicyBody {
    PolicyBody {
        name: name.into(),
        scope: scope.into(),
        actions: actions.iter().map(|action| (*action).to_owned()).collect(),
        quorum: Default::default(),
        ..production_gate_body()
    }
}

async fn create_and_bind(world: &World, caller: &Caller, body: PolicyBody, binding: BindBody) -> TemplateId {
    let policy = policies::create(&world.system, caller, &body, None).await.unwrap().id;
    let binding = BindBody { policy: policy.to_string(), ..binding };
    let (_, gated) = bindings::bind(&world.system, caller, &binding, "", None).await.unwrap();
    assert!(matches!(gated, ChangeOutcome::Done { .. }), "{gated:?}");
    policy
}

fn environment_binding(name: &str) -> BindBody {
    BindBody { environment: Some(name.into()), ..BindBody::default() }
}

/// Creates a world in which policy changes on production require approval. Also returns a deployment policy that is
/// bound to the project.
async fn world_with_protected_policies() -> (World, SampleOrganization, TemplateId) {
    let (world, cast) = world_with_cast().await;
    let at_project = BindBody { project: Some("api".into()), ..BindBody::default() };
    let gate =
        create_and_bind(&world, &cast.di, one_approval_policy("Gate", "project", &["release.deploy"]), at_project)
            .await;
    let guard = one_approval_policy("Guard", "environment", &["environment.policy_update"]);
    create_and_bind(&world, &cast.di, guard, environment_binding("api/production")).await;
    (world, cast, gate)
}

fn version_body(base: u32, policy: PolicyBody) -> VersionBody {
    VersionBody { base_version: Some(base), policy, reason: "stricter".into(), confirm: None }
}

fn expect_pending(gated: Option<ChangeOutcome>) -> RequestId {
    match gated {
        Some(ChangeOutcome::Pending { request, .. }) => request,
        other => panic!("expected a pending request: {other:?}"),
    }
}

fn two_approval_policy() -> PolicyBody {
    let mut body = one_approval_policy("Gate", "project", &["release.deploy"]);
    body.quorum.min_approvals = 2;
    body
}

#[tokio::test]
async fn new_version_of_project_policy_needs_approval_from_its_environments() {
    let (world, cast, gate) = world_with_protected_policies().await;
    let system = &world.system;
    let saved = policies::save(system, &cast.di, gate, &version_body(1, two_approval_policy()), None).await.unwrap();
    assert_eq!(saved.policy.version, 1);
    let request = expect_pending(saved.outcome);
    let view = requests::show(system, &cast.ana, request).await.unwrap();
    assert_eq!((view.target.name.as_str(), view.reason.as_str()), ("api", "stricter"));
    assert_eq!(view.policies.iter().map(|policy| policy.name.as_str()).collect::<Vec<_>>(), ["Gate", "Guard"]);

    let done = requests::review(system, &cast.ana, request, approval_body()).await.unwrap();
    assert_eq!(done.state, StateName::Succeeded);
    let policy = policies::show(system, &cast.di, gate).await.unwrap();
    assert_eq!((policy.version, policy.body.quorum.min_approvals, policy.saved_by.name.as_str()), (2, 2, "Di"));
    let filter = audit::AuditFilter { request: Some(request.to_string()), ..audit::AuditFilter::default() };
    let events = audit::list(system, &cast.di, &filter, &PageRequest::default()).await.unwrap().items;
    assert!(events.iter().any(|event| event.kind == Some(EventKind::PolicyChanged)));
}

#[tokio::test]
async fn pending_version_is_cancelled_with_a_reason_if_the_policy_is_archived() {
    let (world, cast, gate) = world_with_protected_policies().await;
    let system = &world.system;
    let first = expect_pending(
        policies::save(system, &cast.di, gate, &version_body(1, two_approval_policy()), None).await.unwrap().outcome,
    );
    let archive = policies::archive(system, &cast.di, gate, "").await.unwrap();
    let ChangeOutcome::Pending { request: second, .. } = archive else { panic!("{archive:?}") };
    requests::review(system, &cast.ana, second, approval_body()).await.unwrap();
    assert!(policies::show(system, &cast.di, gate).await.unwrap().archived);
    assert_cancelled(&world.system, &cast.di, first, "the policy no longer exists").await;
    assert_eq!(error_text(policies::archive(system, &cast.di, gate, "").await), "this policy is already archived");
}

#[tokio::test]
async fn pending_change_is_cancelled_if_it_now_affects_another_protected_environment() {
    let (world, cast, _) = world_with_protected_policies().await;
    let system = &world.system;
    // The policy is bound only to staging, which doesn't protect policy changes yet.
    let body = one_approval_policy("Narrow", "environment", &["release.deploy"]);
    let narrow = create_and_bind(&world, &cast.di, body.clone(), environment_binding("api/staging")).await;
    let guard = one_approval_policy("Staging guard", "environment", &["environment.policy_update"]);
    create_and_bind(&world, &cast.di, guard, environment_binding("api/staging")).await;
    let weaker = PolicyBody { requester_can_approve: true, ..body };
    let request =
        expect_pending(policies::save(system, &cast.di, narrow, &version_body(1, weaker), None).await.unwrap().outcome);
    let also = BindBody { policy: narrow.to_string(), ..environment_binding("api/production") };
    let (_, second) = bindings::bind(system, &cast.di, &also, "", None).await.unwrap();
    requests::review(system, &cast.ana, expect_pending(Some(second)), approval_body()).await.unwrap();

    assert_cancelled(&world.system, &cast.di, request, "it now also needs the approvals of Guard").await;
    assert_eq!(policies::show(system, &cast.di, narrow).await.unwrap().version, 1);
}

#[tokio::test]
async fn weakening_the_protecting_policy_itself_requires_approval() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let everywhere = BindBody { organization: Some(true), ..BindBody::default() };
    let guard = one_approval_policy("Guard", "organization", &["environment.policy_update"]);
    let policy = create_and_bind(&world, &cast.di, guard.clone(), everywhere).await;
    let binding = bindings::list(system, &cast.di, &bindings::BindingFilter::default()).await.unwrap()[0].id;
    expect_pending(Some(bindings::set_mode(system, &cast.di, binding, Mode::Observe, "").await.unwrap()));
    expect_pending(Some(bindings::unbind(system, &cast.di, binding, "").await.unwrap()));
    expect_pending(Some(policies::archive(system, &cast.di, policy, "").await.unwrap()));
    let own = PolicyBody { requester_can_approve: true, ..guard };
    expect_pending(policies::save(system, &cast.di, policy, &version_body(1, own), None).await.unwrap().outcome);
}

#[tokio::test]
async fn unbound_policy_changes_immediately() {
    let (world, cast, _) = world_with_protected_policies().await;
    let system = &world.system;
    let loose = policies::create(system, &cast.di, &one_approval_policy("Loose", "project", &[]), None).await.unwrap();
    let mut body = loose.body.clone();
    body.quorum.min_approvals = 4;
    let saved = policies::save(system, &cast.di, loose.id, &version_body(1, body.clone()), None).await.unwrap();
    assert_eq!((saved.policy.version, saved.outcome), (2, Some(ChangeOutcome::Done { request: None })));
    let same = policies::save(system, &cast.di, loose.id, &version_body(2, body.clone()), None).await.unwrap();
    assert_eq!((same.policy.version, same.outcome), (2, None));
    let stale =
        policies::save(system, &cast.di, loose.id, &version_body(1, PolicyBody { name: "x".into(), ..body }), None)
            .await;
    assert!(matches!(stale, Err(Error::Conflict(_))), "{stale:?}");
    let done = policies::archive(system, &cast.di, loose.id, "").await.unwrap();
    assert_eq!(done, ChangeOutcome::Done { request: None });
}

#[tokio::test]
async fn changing_a_policy_needs_permission_in_its_organization() {
    let (world, cast, gate) = world_with_protected_policies().await;
    let zoe = world.other_owner().await;
    let body = version_body(1, two_approval_policy());
    assert!(matches!(policies::save(&world.system, &zoe, gate, &body, None).await, Err(Error::NotFound(_))));
    assert!(matches!(policies::archive(&world.system, &zoe, gate, "").await, Err(Error::NotFound(_))));
    assert!(matches!(policies::save(&world.system, &cast.el, gate, &body, None).await, Err(Error::Forbidden(_))));
    assert!(matches!(policies::archive(&world.system, &cast.el, gate, "").await, Err(Error::Forbidden(_))));
}

#[tokio::test]
async fn admin_can_reevaluate_a_pending_request_under_a_newer_version() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let gate = create_and_bind(
        &world,
        &cast.di,
        one_approval_policy("Gate", "environment", &[]),
        environment_binding("api/production"),
    )
    .await;
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix".into(),
        ..OpenBody::default()
    };
    let request = requests::open(system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.id;
    let nothing = requests::reevaluate(system, &cast.di, request).await.unwrap_err();
    assert!(matches!(nothing, Error::Refused(Refusal::NothingNewer)), "{nothing:?}");

    let mut body = one_approval_policy("Gate", "environment", &["release.deploy"]);
    body.quorum.min_approvals = 2;
    let request_for_change =
        expect_pending(policies::save(system, &cast.di, gate, &version_body(1, body), None).await.unwrap().outcome);
    requests::review(system, &cast.ana, request_for_change, approval_body()).await.unwrap();
    let seen = requests::show(system, &cast.el, request).await.unwrap();
    assert_eq!((seen.policies[0].version, seen.policies[0].newer_version), (1, Some(2)));

    assert!(matches!(requests::reevaluate(system, &cast.el, request).await, Err(Error::Forbidden(_))));
    let zoe = world.other_owner().await;
    assert!(matches!(requests::reevaluate(system, &zoe, request).await, Err(Error::Refused(_))));
    let seen = requests::reevaluate(system, &cast.di, request).await.unwrap();
    assert_eq!((seen.policies[0].version, seen.policies[0].newer_version), (2, None));
    let seen = requests::review(system, &cast.ana, request, approval_body()).await.unwrap();
    assert_eq!(seen.state, StateName::Pending);
    let seen = requests::review(system, &cast.bo, request, approval_body()).await.unwrap();
    assert_eq!(seen.state, StateName::Approved);
}

#[tokio::test]
async fn pending_binding_is_cancelled_if_the_policy_gets_a_new_version() {
    let (world, cast, _) = world_with_protected_policies().await;
    let system = &world.system;
    let strict = one_approval_policy("New gate", "environment", &["release.deploy"]);
    let policy = policies::create(system, &cast.di, &strict, None).await.unwrap().id;
    let at = BindBody { policy: policy.to_string(), ..environment_binding("api/production") };
    let (_, gated) = bindings::bind(system, &cast.di, &at, "", None).await.unwrap();
    let request = expect_pending(Some(gated));
    // The policy isn't bound yet, so the change applies immediately.
    let weaker = PolicyBody { requester_can_approve: true, ..strict };
    let saved = policies::save(system, &cast.di, policy, &version_body(1, weaker), None).await.unwrap();
    assert_eq!(saved.outcome, Some(ChangeOutcome::Done { request: None }));
    assert_cancelled(&world.system, &cast.di, request, "now has version 2").await;
}

#[tokio::test]
async fn renames_and_time_zone_changes_cannot_escape_a_protected_policy() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let mut named = one_approval_policy("By name", "organization", &["release.deploy"]);
    named.conditions.environments = vec!["production".into()];
    named.conditions.start_hour = Some(18);
    named.conditions.end_hour = Some(9);
    let everywhere = || BindBody { organization: Some(true), ..BindBody::default() };
    create_and_bind(&world, &cast.di, named, everywhere()).await;
    let rename = |name: &str| EnvironmentBody {
        project: String::new(),
        name: name.into(),
        cluster: Some("eu-1".into()),
        aliases: None,
        labels: None,
        counts_as: None,
    };
    let settings = |zone: &str| OrganizationBody {
        name: "Acme".into(),
        timezone: zone.into(),
        request_ttl_hours: 24,
        approval_ttl_hours: 24,
        ..OrganizationBody::default()
    };
    let reason = &ChangeReason::default();
    let label = ClusterBody {
        slug: "eu-2".into(),
        name: "EU".into(),
        environment: Some(String::new()),
        aliases: None,
        labels: None,
    };
    for outcome in [
        environments::update(system, &over_rest(&cast.di), cast.production, rename("prod"), reason)
            .await
            .unwrap()
            .outcome,
        organization::update(system, &cast.di, settings("Pacific/Auckland"), "").await.unwrap().outcome,
        clusters::update(system, &over_rest(&cast.di), cast.eu_1, label, reason).await.unwrap().outcome,
    ] {
        assert!(matches!(outcome, ChangeOutcome::Pending { .. }), "{outcome:?}");
    }
    let longer = OrganizationBody { request_ttl_hours: 48, ..settings("UTC") };
    let saved = organization::update(system, &cast.di, longer, "").await.unwrap();
    assert_eq!(saved.outcome, ChangeOutcome::Done { request: None });
}

#[tokio::test]
async fn policy_file_is_applied_once_per_idempotency_key() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let file = PolicyFile { policies: vec![one_approval_policy("Gate", "environment", &[])], ..PolicyFile::default() };
    let key = Idempotency::new("apply-1", "policy-set", &file).unwrap();
    let how = files::ApplyOptions::default();
    let apply = || files::apply(system, &cast.di, &file, &how, Some(&key));
    assert_eq!(apply().await.unwrap(), ChangeOutcome::Done { request: None });
    assert_eq!(apply().await.unwrap(), ChangeOutcome::Done { request: None });
    assert_eq!(policies::list(system, &cast.di, false, &PageRequest::default()).await.unwrap().items.len(), 1);
}
