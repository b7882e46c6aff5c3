//! Policy versions (history, comparison and restoring), and the findings of policy analysis.

use crate::support::changes::Approved;
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use governance::authoring::analysis::{Change, PolicyFlaw};
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::samples::production_gate_body;
use governance::wire::editor::Draft;
use governance::wire::policies::{BindBody, ChangeOutcome, VersionBody};
use governance::wire::requests::{OpenBody, TargetBody};
use service::page::PageRequest;
use service::{Error, bindings, policies, requests};

fn policy_requiring(approvals: i64) -> PolicyBody {
    let mut body = production_gate_body();
    body.quorum = Default::default();
    body.quorum.min_approvals = approvals;
    body
}

async fn save_version(
    world: &World,
    cast: &SampleOrganization,
    id: TemplateId,
    policy: PolicyBody,
) -> policies::PolicySaveResult {
    let body = VersionBody { base_version: None, policy, reason: String::new(), confirm: None };
    policies::save(&world.system, &cast.di, id, &body, None).approved(&world.system, &cast.di).await.unwrap()
}

/// Creates an unbound policy with three versions, which need 2, 1 and 3 approvals.
async fn create_three_versions(world: &World, cast: &SampleOrganization) -> TemplateId {
    let id = policies::create(&world.system, &cast.di, &policy_requiring(2), None).await.unwrap().id;
    save_version(world, cast, id, policy_requiring(1)).await;
    save_version(world, cast, id, policy_requiring(3)).await;
    id
}

async fn bind(world: &World, cast: &SampleOrganization, id: TemplateId, environment: &str) {
    let bind = BindBody { policy: id.to_string(), environment: Some(environment.into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
}

#[tokio::test]
async fn each_version_lists_its_changed_fields_using_current_names() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    let mut with_team = policy_requiring(3);
    with_team.quorum.required_team_ids = vec!["SRE".into()];
    save_version(&world, &cast, id, with_team).await;
    let versions = policies::versions(&world.system, &cast.el, id, &PageRequest::first()).await.unwrap().items;
    let told = versions.iter().map(|version| {
        let changes = version.changes.iter().map(|c| format!("{}: {} -> {}", c.field, c.was, c.is));
        format!("{} {}", version.version, changes.collect::<Vec<_>>().join("; "))
    });
    let expected = ["4 One from each team: None -> SRE", "3 Approvals: 1 -> 3", "2 Approvals: 2 -> 1", "1 "];
    assert_eq!(told.collect::<Vec<_>>(), expected);
    assert_eq!(policies::version(&world.system, &cast.el, id, 4).await.unwrap(), versions[0]);
    assert!(matches!(policies::version(&world.system, &cast.el, id, 5).await, Err(Error::NotFound("version"))));
}

#[tokio::test]
async fn version_changes_are_correct_across_page_boundaries() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    let all = policies::versions(&world.system, &cast.el, id, &PageRequest::first()).await.unwrap();
    assert_eq!(all.next, None);
    let page = async |after| {
        let seek = PageRequest { after, limit: Some(1) };
        policies::versions(&world.system, &cast.el, id, &seek).await.unwrap()
    };
    let (mut paged, mut after) = (Vec::new(), None);
    loop {
        let one = page(after).await;
        paged.extend(one.items);
        after = one.next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!(paged, all.items);
    let seek = PageRequest { after: Some("newest".into()), limit: None };
    assert!(matches!(policies::versions(&world.system, &cast.el, id, &seek).await, Err(Error::Invalid(_))));
}

#[tokio::test]
async fn active_and_archived_policies_are_listed_separately_at_latest_version() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    let mut old = policy_requiring(1);
    old.name = "Old".into();
    let old = policies::create(&world.system, &cast.di, &old, None).await.unwrap().id;
    policies::archive(&world.system, &cast.di, old, "").await.unwrap();
    let list = async |archived| {
        let page = policies::list(&world.system, &cast.el, archived, &PageRequest::first()).await.unwrap();
        let told = page.items.into_iter().map(|policy| (policy.id, policy.version, policy.body.quorum.min_approvals));
        told.collect::<Vec<_>>()
    };
    assert_eq!(list(false).await, [(id, 3, 3)]);
    assert_eq!(list(true).await, [(old, 1, 1)]);
}

#[tokio::test]
async fn pending_requests_under_an_older_version_are_counted_until_they_are_re_evaluated() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let id = policies::create(system, &cast.di, &policy_requiring(1), None).await.unwrap().id;
    bind(&world, &cast, id, "api/production").await;
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        ..OpenBody::default()
    };
    let older =
        requests::open(system, &cast.el, requests::Submission::new(body.clone()), None).await.unwrap().request.view;
    let count = async || requests::count_on_older_versions(system, &cast.el, id).await.unwrap();
    assert_eq!(count().await, 0);
    save_version(&world, &cast, id, policy_requiring(2)).await;
    requests::open(system, &cast.el, requests::Submission::new(body), None).await.unwrap();
    assert_eq!(count().await, 1, "the second one is under the new version");
    requests::reevaluate(system, &cast.di, older.id).await.unwrap();
    assert_eq!(count().await, 0);

    save_version(&world, &cast, id, policy_requiring(3)).await;
    assert_eq!(count().await, 2);
    policies::archive(system, &cast.di, id, "").approved(system, &cast.di).await.unwrap();
    assert_eq!(count().await, 0, "an archived policy has no version to move to");
}

#[tokio::test]
async fn any_two_versions_can_be_compared_defaulting_to_the_last_two() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    let change = async |from, to| {
        let view = policies::compare(&world.system, &cast.el, id, from, to).await.unwrap();
        (view.from, view.to.unwrap(), view.change)
    };
    assert_eq!(change(Some(1), Some(2)).await, (1, 2, Change::Weaker));
    assert_eq!(change(Some(2), Some(1)).await, (2, 1, Change::Stronger));
    assert_eq!(change(None, None).await, (2, 3, Change::Stronger));
    assert_eq!(change(Some(1), None).await, (1, 3, Change::Stronger));
    assert_eq!(change(None, Some(1)).await, (1, 1, Change::Same));
    assert!(matches!(
        policies::compare(&world.system, &cast.el, id, Some(7), None).await,
        Err(Error::NotFound("version"))
    ));
    let zoe = world.other_owner().await;
    assert!(matches!(policies::compare(&world.system, &zoe, id, None, None).await, Err(Error::NotFound("policy"))));
}

#[tokio::test]
async fn a_draft_is_compared_with_the_current_version_where_the_policy_is_bound() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    let mut only_production = policy_requiring(3);
    only_production.conditions.environments = vec!["production".into()];
    let view = policies::compare_draft(&world.system, &cast.di, id, &only_production).await.unwrap();
    assert_eq!((view.from, view.to, view.change), (3, None, Change::Weaker));
    let found: Vec<_> = view.findings.iter().map(|finding| finding.code).collect();
    assert_eq!(found, [governance::authoring::analysis::PolicyFlaw::Unbound]);
    let example = view.weaker.unwrap();
    assert_eq!(example.target.name, "api / staging", "bound nowhere it is as if bound everywhere");
    assert_eq!(
        example.description,
        "Ana requests Deploy on api / staging: the old version needs 3 approvals, the new one doesn't apply."
    );
    bind(&world, &cast, id, "api/production").await;
    let view = policies::compare_draft(&world.system, &cast.di, id, &only_production).await.unwrap();
    assert_eq!(view.change, Change::Same, "bound to production alone nothing changes");
    assert_eq!(view.fields.len(), 1);

    let refused = policies::compare_draft(&world.system, &cast.di, id, &policy_requiring(0)).await;
    assert!(field_error(refused, "quorum.minApprovals").contains("requires nothing"));
    let without = policies::compare_draft(&world.system, &cast.el, id, &policy_requiring(1)).await;
    assert!(matches!(without, Err(Error::Forbidden(_))));
}

#[tokio::test]
async fn new_team_makes_a_draft_differ_from_an_existing_policy() {
    let (world, cast) = world_with_cast().await;
    policies::create(&world.system, &cast.di, &policy_requiring(1), None).await.unwrap();
    let mut draft = Draft::new(PolicyBody { name: "Zeta".into(), ..policy_requiring(1) }, Vec::new());
    let found = policies::findings_for_new_policy(&world.system, &cast.di, &draft).await.unwrap();
    assert!(found[0].description.starts_with("This policy duplicates"), "{found:?}");
    assert!(!found[0].advice.contains("archive"), "a draft can't be archived");

    draft.new_teams.push("Compliance".into());
    draft.body.quorum.required_team_ids.push("Compliance".into());
    assert_eq!(policies::findings_for_new_policy(&world.system, &cast.di, &draft).await.unwrap(), []);
}

#[tokio::test]
async fn new_policy_is_analyzed_before_it_is_saved() {
    let (world, cast) = world_with_cast().await;
    let mut typed = policy_requiring(1);
    assert!(
        policies::findings_for_new_policy(&world.system, &cast.di, &Draft::new(typed.clone(), Vec::new()))
            .await
            .unwrap()
            .is_empty()
    );
    typed.conditions.environments = vec!["prodution".into()];
    let found = policies::findings_for_new_policy(&world.system, &cast.di, &Draft::new(typed.clone(), Vec::new()))
        .await
        .unwrap();
    let [finding] = &found[..] else { panic!("{found:?}") };
    assert!(
        finding.description.contains("named prodution") && finding.advice == "Did you mean production?",
        "{finding:?}"
    );
    let without =
        policies::findings_for_new_policy(&world.system, &cast.el, &Draft::new(typed.clone(), Vec::new())).await;
    assert!(matches!(without, Err(Error::Forbidden(_))));
}

#[tokio::test]
async fn comparing_a_draft_with_another_scope_ignores_current_bindings() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    bind(&world, &cast, id, "api/production").await;
    let mut wider = policy_requiring(3);
    wider.scope = "organization".into();
    wider.conditions.environments = vec!["production".into()];
    let view = policies::compare_draft(&world.system, &cast.di, id, &wider).await.unwrap();
    assert_eq!(view.change, Change::Weaker);
    assert_eq!(view.weaker.unwrap().target.name, "api / staging");
}

#[tokio::test]
async fn findings_are_recomputed_after_a_change() {
    let (world, cast) = world_with_cast().await;
    let mut named = policy_requiring(1);
    named.conditions.environments = vec!["production".into(), "qa".into()];
    let id = policies::create(&world.system, &cast.di, &named, None).await.unwrap().id;
    bind(&world, &cast, id, "api/production").await;
    let found = async || {
        let all = policies::findings(&world.system, &cast.el).await.unwrap();
        all.into_iter().map(|finding| finding.code).collect::<Vec<_>>()
    };
    assert_eq!(found().await, [PolicyFlaw::UnknownEnvironment]);
    assert_eq!(found().await, [PolicyFlaw::UnknownEnvironment]);
    world.create_environment(&cast.di, "api", "qa", None).await;
    assert_eq!(found().await, []);
}

#[tokio::test]
async fn restoring_creates_a_new_version_and_keeps_the_history() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    let saved = policies::restore(&world.system, &cast.di, id, 1, "").await.unwrap();
    assert_eq!((saved.policy.version, saved.outcome), (4, Some(ChangeOutcome::Done { request: None })));
    assert_eq!(saved.policy.body.quorum.min_approvals, 2);
    let versions = policies::versions(&world.system, &cast.di, id, &PageRequest::first()).await.unwrap().items;
    assert_eq!(versions.iter().map(|v| v.body.quorum.min_approvals).collect::<Vec<_>>(), [2, 3, 1, 2]);
    assert_eq!(versions[0].saved_by.name, "Di");

    let again = policies::restore(&world.system, &cast.di, id, 4, "").await.unwrap();
    assert_eq!((again.policy.version, again.outcome), (4, None), "what is in force already is not saved again");
    assert!(matches!(policies::restore(&world.system, &cast.el, id, 1, "").await, Err(Error::Forbidden(_))));
    assert!(matches!(policies::restore(&world.system, &cast.di, id, 9, "").await, Err(Error::NotFound("version"))));
}

#[tokio::test]
async fn restoring_a_policy_that_protects_itself_requires_approval() {
    let (world, cast) = world_with_cast().await;
    let mut every_action = policy_requiring(1);
    every_action.actions.clear();
    let id = policies::create(&world.system, &cast.di, &every_action, None).await.unwrap().id;
    let mut stricter = every_action.clone();
    stricter.quorum.min_approvals = 2;
    save_version(&world, &cast, id, stricter).await;
    bind(&world, &cast, id, "api/production").await;
    let saved = policies::restore(&world.system, &cast.di, id, 1, "Too slow").await.unwrap();
    assert!(matches!(saved.outcome, Some(ChangeOutcome::Pending { .. })), "{:?}", saved.outcome);
    assert_eq!(saved.policy.version, 2);
}

#[tokio::test]
async fn version_that_names_a_deleted_team_cannot_be_restored() {
    let (world, cast) = world_with_cast().await;
    let mut named = policy_requiring(1);
    named.quorum.required_team_ids = vec![world.create_team(&cast.di, "ghosts", &[&cast.ana]).await.to_string()];
    let id = policies::create(&world.system, &cast.di, &named, None).await.unwrap().id;
    save_version(&world, &cast, id, policy_requiring(1)).await;
    let ghosts = service::directory::teams::list(&world.system, &cast.di).await.unwrap();
    let ghosts = ghosts.into_iter().find(|team| team.name == "ghosts").unwrap().id;
    service::directory::teams::delete(&world.system, &cast.di, ghosts.into(), None).await.unwrap();
    let refused = policies::restore(&world.system, &cast.di, id, 1, "").await;
    assert!(field_error(refused, "quorum.requiredTeamIds").contains("not found"));
}

#[tokio::test]
async fn findings_ignore_archived_policies() {
    let (world, cast) = world_with_cast().await;
    let id = create_three_versions(&world, &cast).await;
    let found = async || {
        let all = policies::findings(&world.system, &cast.el).await.unwrap();
        all.into_iter().map(|finding| (finding.code, finding.policy.id)).collect::<Vec<_>>()
    };
    assert_eq!(found().await, [(PolicyFlaw::Unbound, id.0)]);
    bind(&world, &cast, id, "api/production").await;
    assert_eq!(found().await, []);
    let mut lax = policy_requiring(1);
    lax.name = "Lax".into();
    let lax = policies::create(&world.system, &cast.di, &lax, None).await.unwrap().id;
    bind(&world, &cast, lax, "api/production").await;
    assert_eq!(found().await, [(PolicyFlaw::Shadowed, lax.0)]);
    policies::archive(&world.system, &cast.di, id, "").approved(&world.system, &cast.di).await.unwrap();
    assert_eq!(found().await, []);
    let token = world.token(&cast.di, &["requests.open"]).await;
    assert!(error_text(policies::findings(&world.system, &token).await).contains("requests.read"));
}
