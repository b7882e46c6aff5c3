//! Membership changes need confirmation if they make a policy or a pending request impossible to satisfy.

use crate::support::{SampleOrganization, World, error_text, world_with_cast};
use governance::authoring::impact::Impact;
use governance::policy::PolicyBody;
use governance::request::{StateName, Verdict};
use governance::samples::production_gate_body;
use governance::timing::options::OptionsBody;
use governance::wire::directory::{MemberBody, OrgRoleBody, TeamBody};
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, RequestView, ReviewBody, TargetBody};
use service::directory::{members, org_roles, teams};
use service::{Error, bindings, policies, requests};

/// Creates a world in which production requires approval from two teams, and El has a pending request.
async fn world_with_pending_request() -> (World, SampleOrganization, RequestView) {
    let (world, cast) = world_with_cast().await;
    let policy = policies::create(&world.system, &cast.di, &production_gate_body(), None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        payload: None,
        resubmission_of: None,
        triggered_by: None,
        ..OpenBody::default()
    };
    let request =
        requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.view;
    (world, cast, request)
}

fn expect_unconfirmed<T: std::fmt::Debug>(result: Result<T, Error>) -> Impact {
    match result {
        Err(Error::Unconfirmed(impact)) => impact,
        other => panic!("expected a confirmation prompt, got {other:?}"),
    }
}

fn reasons(impact: &Impact) -> Vec<&str> {
    let policies = impact.policies.iter().flat_map(|policy| &policy.reasons);
    policies.chain(impact.requests.iter().flat_map(|request| &request.reasons)).map(String::as_str).collect()
}

fn deactivation_body() -> MemberBody {
    MemberBody { active: Some(false), ..MemberBody::default() }
}

#[tokio::test]
async fn deactivating_the_last_holder_of_a_required_role_needs_confirmation() {
    let (world, cast, request) = world_with_pending_request().await;
    let (system, ana) = (&world.system, cast.ana.member);
    let told = world.audit_lines(&cast.di).await.len();
    let impact = expect_unconfirmed(members::update(system, &cast.di, ana, deactivation_body(), None).await);
    assert_eq!(impact.policies[0].name, "Production Deploy Gate");
    assert_eq!((impact.requests[0].id, impact.requests[0].number), (request.id, request.number));
    assert_eq!(
        reasons(&impact),
        [
            "needs 1 more person with the role tech-lead",
            "Production Deploy Gate needs 1 more person with the role tech-lead"
        ]
    );
    assert_eq!(members::impact_of_deactivation(system, &cast.di, ana).await.unwrap(), impact);
    assert!(members::show(system, &cast.di, ana).await.unwrap().active, "nothing is written");
    assert_eq!(world.audit_lines(&cast.di).await.len(), told);

    members::update(system, &cast.di, ana, deactivation_body(), Some(impact.digest())).await.unwrap();
    assert!(!members::show(system, &cast.di, ana).await.unwrap().active);
    let view = requests::show(system, &cast.di, request.id).await.unwrap();
    assert_eq!(view.policies[0].infeasible, ["needs 1 more person with the role tech-lead"]);
    assert_eq!(view.finish, None);
}

#[tokio::test]
async fn change_that_leaves_enough_approvers_needs_no_confirmation() {
    let (world, cast, _) = world_with_pending_request().await;
    members::update(&world.system, &cast.di, cast.cy.member, deactivation_body(), None).await.unwrap();
    members::update(&world.system, &cast.di, cast.cy.member, deactivation_body(), None).await.unwrap();
}

#[tokio::test]
async fn requests_reopened_by_deactivation_are_listed_and_need_no_confirmation() {
    let (world, cast, request) = world_with_pending_request().await;
    let (system, cy) = (&world.system, cast.cy.member);
    for approver in [&cast.ana, &cast.cy] {
        requests::review(system, approver, request.id, ReviewBody::new(Verdict::Approve, "")).await.unwrap();
    }
    let reopened = members::reopened_by_deactivation(system, &cast.di, cy).await.unwrap();
    assert_eq!(reopened.iter().map(|one| one.id).collect::<Vec<_>>(), [request.id]);
    assert!(members::reopened_by_deactivation(system, &cast.di, cast.bo.member).await.unwrap().is_empty());
    let refused = members::reopened_by_deactivation(system, &cast.bo, cy).await;
    assert_eq!(error_text(refused), "you need the permission members.manage for that");

    members::update(system, &cast.di, cy, deactivation_body(), None).await.unwrap();
    requests::upkeep::run(system).await.unwrap();
    assert_eq!(requests::show(system, &cast.di, request.id).await.unwrap().state, StateName::Pending);
}

#[tokio::test]
async fn emptying_or_deleting_a_required_team_needs_confirmation() {
    let (world, cast, _) = world_with_pending_request().await;
    let system = &world.system;
    let emptied = || TeamBody { name: "SRE".into(), members: Vec::new() };
    let impact = expect_unconfirmed(teams::update(system, &cast.di, cast.sre, emptied(), None).await);
    assert_eq!(reasons(&impact), ["needs 1 more member of SRE", "Production Deploy Gate needs 1 more member of SRE"]);
    assert_eq!(expect_unconfirmed(teams::delete(system, &cast.di, cast.sre, None).await), impact);
    let renamed = TeamBody { name: "Reliability".into(), members: vec![cast.ana.member.to_string()] };
    teams::update(system, &cast.di, cast.sre, renamed, None).await.unwrap();
    let impact = expect_unconfirmed(teams::update(system, &cast.di, cast.sre, emptied(), Some(impact.digest())).await);
    assert!(reasons(&impact)[0].contains("Reliability"), "the team has another name by now, and that is told first");
    teams::update(system, &cast.di, cast.sre, emptied(), Some(impact.digest())).await.unwrap();
    teams::delete(system, &cast.di, cast.sre, None).await.unwrap();
}

#[tokio::test]
async fn removing_the_review_permission_from_a_role_needs_confirmation() {
    let (world, cast, _) = world_with_pending_request().await;
    let system = &world.system;
    let mut body: PolicyBody = production_gate_body();
    body.name = "Three eyes".into();
    body.scope = "organization".into();
    body.quorum.min_approvals = 3;
    (body.quorum.required_team_ids, body.quorum.required_org_roles) = (Vec::new(), Vec::new());
    let policy = policies::create(system, &cast.di, &body, None).await.unwrap();
    let bind = BindBody { policy: policy.id.to_string(), organization: Some(true), ..BindBody::default() };
    bindings::bind(system, &cast.di, &bind, "", None).await.unwrap();

    let roles = org_roles::list(system, &cast.di).await.unwrap();
    let member = roles.iter().find(|role| role.name == "member").unwrap().id.into();
    let body = || OrgRoleBody { name: "member".into(), permissions: vec!["requests.open".into()] };
    let impact = expect_unconfirmed(org_roles::update(system, &cast.di, member, body(), None).await);
    let named: Vec<_> = impact.policies.iter().map(|policy| policy.name.as_str()).collect();
    assert!(named.contains(&"Three eyes"), "{named:?}");
    org_roles::update(system, &cast.di, member, body(), Some(impact.digest())).await.unwrap();
}

#[tokio::test]
async fn confirmation_is_rejected_if_the_impact_has_changed() {
    let (world, cast, _) = world_with_pending_request().await;
    let (system, ana) = (&world.system, cast.ana.member);
    let seen = expect_unconfirmed(members::update(system, &cast.di, ana, deactivation_body(), None).await);
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Another one".into(),
        payload: None,
        resubmission_of: None,
        triggered_by: None,
        ..OpenBody::default()
    };
    let later = requests::open(system, &cast.bo, requests::Submission::new(body), None).await.unwrap().request.view;
    let now =
        expect_unconfirmed(members::update(system, &cast.di, ana, deactivation_body(), Some(seen.digest())).await);
    assert_eq!(now.requests.last().unwrap().id, later.id, "what came since is told first");
    assert!(members::show(system, &cast.di, ana).await.unwrap().active);
    members::update(system, &cast.di, ana, deactivation_body(), Some(now.digest())).await.unwrap();
    assert!(!members::show(system, &cast.di, ana).await.unwrap().active);
}

#[tokio::test]
async fn impact_is_hidden_without_permission_to_manage_members() {
    let (world, cast, _) = world_with_pending_request().await;
    let needs = "you need the permission members.manage for that";
    assert_eq!(error_text(members::impact_of_deactivation(&world.system, &cast.bo, cast.ana.member).await), needs);
    assert_eq!(
        error_text(members::update(&world.system, &cast.bo, cast.ana.member, deactivation_body(), None).await),
        needs
    );
    let zoe = world.other_owner().await;
    let refused = members::impact_of_deactivation(&world.system, &zoe, cast.ana.member).await;
    assert_eq!(error_text(refused), "member not found");
}

#[tokio::test]
async fn policy_lists_requesters_whose_requests_cannot_be_approved() {
    let (world, cast, _) = world_with_pending_request().await;
    let all = policies::list(&world.system, &cast.el, false, &Default::default()).await.unwrap().items;
    assert_eq!(all[0].infeasible, Vec::<String>::new());
    assert_eq!(all[0].in_vain, ["Requests from Ana can't be approved: needs 1 more person with the role tech-lead"]);
    world.deactivate(&cast.di, cast.ana.member).await;
    let policy = policies::show(&world.system, &cast.el, all[0].id).await.unwrap();
    assert_eq!(policy.infeasible, ["needs 1 more person with the role tech-lead"]);
    assert_eq!(policy.in_vain, Vec::<String>::new(), "it is said once");
}

#[tokio::test]
async fn request_names_the_approvers_who_can_complete_the_quorum() {
    let (world, cast, request) = world_with_pending_request().await;
    assert_eq!(request.finish.unwrap().description, "Ana, and one of Bo, Cy or Di");
    let page = requests::list(&world.system, &cast.di, &Default::default(), &Default::default()).await.unwrap();
    assert_eq!(page.items[0].finish, None, "lists leave it out");
    let target = TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None };
    let preview =
        requests::preview(&world.system, &cast.el, "release.deploy", &target, "because", &OptionsBody::default())
            .await
            .unwrap();
    assert_eq!(preview.finish.unwrap().description, "Ana, and one of Bo, Cy or Di");
    let preview =
        requests::preview(&world.system, &cast.ana, "release.deploy", &target, "because", &OptionsBody::default())
            .await
            .unwrap();
    assert_eq!(preview.finish, None);
}

#[tokio::test]
async fn impact_has_the_requests_of_now_although_others_are_cached() {
    let (world, cast, cached) = world_with_pending_request().await;
    let (system, ana) = (&world.system, cast.ana.member);
    assert_eq!(members::impact_of_deactivation(system, &cast.di, ana).await.unwrap().requests[0].id, cached.id);

    requests::cancel(system, &cast.el, cached.id, "").await.unwrap();
    let newer = crate::support::open_deployment(&world, &cast.el).await;
    let impact = expect_unconfirmed(members::update(system, &cast.di, ana, deactivation_body(), None).await);
    assert_eq!(Vec::from_iter(impact.requests.iter().map(|request| request.id)), [newer]);
}
