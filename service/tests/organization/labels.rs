//! Labels of environments and clusters: saving, inheritance, audit events, and protection against escaping a policy.

use crate::support::changes::over_rest;
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use governance::organization::labels::Labels;
use governance::request::StateName;
use governance::wire::directory::{ClusterBody, EnvironmentBody, OrgRoleBody};
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, TargetBody};
use serde_json::json;
use service::directory::{clusters, environments, org_roles};
use service::policies::ChangeReason;
use service::{bindings, policies, requests};

fn labels(pairs: &[(&str, &str)]) -> Labels {
    pairs.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
}

/// Builds an update that sets these labels on production and keeps it on its cluster.
fn production_with_labels(pairs: &[(&str, &str)]) -> EnvironmentBody {
    EnvironmentBody {
        name: "production".into(),
        cluster: Some("eu-1".into()),
        labels: Some(labels(pairs)),
        ..EnvironmentBody::default()
    }
}

/// Builds an update that changes only the labels of the cluster `eu-1`.
fn cluster_with_labels(pairs: &[(&str, &str)]) -> ClusterBody {
    ClusterBody {
        slug: "eu-1".into(),
        name: "EU-1".into(),
        environment: Some("production".into()),
        labels: Some(labels(pairs)),
        ..ClusterBody::default()
    }
}

/// Binds an organization-wide policy that requires one approval for any action on resources labeled `tier: critical`.
async fn bind_critical_tier_policy(world: &World, cast: &SampleOrganization) {
    let body =
        json!({ "name": "Critical", "scope": "organization", "conditions": { "labels": { "tier": "critical" } } });
    let body = serde_json::from_value(body).unwrap();
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap().id.to_string();
    let bind = BindBody { policy, organization: Some(true), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
}

#[tokio::test]
async fn labels_are_saved_audited_and_inherited_from_the_cluster() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let cluster = clusters::update(
        system,
        di,
        cast.eu_1,
        cluster_with_labels(&[(" tier ", "critical"), ("region", "eu")]),
        &ChangeReason::default(),
    )
    .await;
    assert_eq!(cluster.unwrap().view.labels, labels(&[("region", "eu"), ("tier", "critical")]));
    let saved = environments::update(
        system,
        di,
        cast.production,
        production_with_labels(&[("Tier", "standard")]),
        &ChangeReason::default(),
    )
    .await
    .unwrap()
    .view;
    assert_eq!(saved, environments::show(system, &cast.el, cast.production).await.unwrap());
    assert_eq!((saved.labels, saved.inherited_labels), (labels(&[("Tier", "standard")]), labels(&[("region", "eu")])));

    let untold = EnvironmentBody { labels: None, ..production_with_labels(&[]) };
    let kept = environments::update(system, di, cast.production, untold, &ChangeReason::default()).await.unwrap().view;
    assert_eq!(kept.labels, labels(&[("Tier", "standard")]), "what is not said stays as it is");
    let gone = environments::update(system, di, cast.production, production_with_labels(&[]), &ChangeReason::default())
        .await
        .unwrap()
        .view;
    assert_eq!(gone.inherited_labels, labels(&[("region", "eu"), ("tier", "critical")]));
    let refused = environments::update(
        system,
        di,
        cast.production,
        production_with_labels(&[("tier", "")]),
        &ChangeReason::default(),
    )
    .await;
    assert_eq!(field_error(refused, "labels"), "`tier` needs a value, such as `tier: yes`");

    let told = world.audit_lines(di).await;
    assert_eq!(
        told[told.len() - 3..],
        [
            "Di added the label region: eu; added the label tier: critical [cluster eu-1]",
            "Di added the label Tier: standard [environment api / production]",
            "Di removed the label Tier: standard [environment api / production]",
        ]
    );
}

#[tokio::test]
async fn policy_applies_to_an_environment_that_gets_its_label_later() {
    let (world, cast) = world_with_cast().await;
    bind_critical_tier_policy(&world, &cast).await;
    let deploy = async || {
        let target = TargetBody { project: Some("api".into()), environment: Some("staging".into()), cluster: None };
        let body = OpenBody { action: "release.deploy".into(), target, reason: "Fix".into(), ..OpenBody::default() };
        requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.state
    };
    assert_eq!(deploy().await, StateName::Approved);
    let staging = EnvironmentBody {
        name: "staging".into(),
        labels: Some(labels(&[("tier", "Critical")])),
        ..EnvironmentBody::default()
    };
    environments::update(&world.system, &cast.di, cast.staging, staging, &ChangeReason::default()).await.unwrap();
    assert_eq!(deploy().await, StateName::Pending);
}

#[tokio::test]
async fn changing_labels_needs_policies_manage_if_a_policy_is_bound() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let role = OrgRoleBody { name: "operator".into(), permissions: vec!["resources.manage".into()] };
    org_roles::create(system, &cast.di, role, None).await.unwrap();
    let op = world.join(&cast.di, "op@example.com", &["operator"]).await;
    clusters::update(system, &op, cast.eu_1, cluster_with_labels(&[("region", "eu")]), &ChangeReason::default())
        .await
        .unwrap();

    let body = serde_json::from_value(json!({ "name": "Gate", "scope": "environment" })).unwrap();
    let policy = policies::create(system, &cast.di, &body, None).await.unwrap().id.to_string();
    let bind = BindBody { policy, environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(system, &cast.di, &bind, "", None).await.unwrap();
    let needs = "you need the permission policies.manage for that";
    assert_eq!(
        error_text(
            environments::update(
                system,
                &op,
                cast.production,
                production_with_labels(&[("a", "b")]),
                &ChangeReason::default()
            )
            .await
        ),
        needs
    );
    assert_eq!(
        error_text(clusters::update(system, &op, cast.eu_1, cluster_with_labels(&[]), &ChangeReason::default()).await),
        needs,
        "production runs there"
    );
    clusters::update(system, &op, cast.eu_1, cluster_with_labels(&[("region", "eu")]), &ChangeReason::default())
        .await
        .unwrap();
}

#[tokio::test]
async fn changing_labels_cannot_escape_a_protected_policy() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    clusters::update(system, di, cast.eu_1, cluster_with_labels(&[("tier", "critical")]), &ChangeReason::default())
        .await
        .unwrap();
    bind_critical_tier_policy(&world, &cast).await;

    let (program, reason) = (&over_rest(di), &ChangeReason::default());
    let moved = EnvironmentBody { cluster: Some(String::new()), ..production_with_labels(&[]) };
    let low = production_with_labels(&[("tier", "low")]);
    for outcome in [
        environments::update(system, program, cast.production, low, reason).await.unwrap().outcome,
        environments::update(system, program, cast.production, moved.clone(), reason).await.unwrap().outcome,
        clusters::update(system, program, cast.eu_1, cluster_with_labels(&[]), reason).await.unwrap().outcome,
    ] {
        assert!(matches!(outcome, governance::wire::policies::ChangeOutcome::Pending { .. }), "{outcome:?}");
    }

    let own = EnvironmentBody { labels: Some(labels(&[("tier", "critical")])), ..moved.clone() };
    environments::update(system, di, cast.production, own.clone(), &ChangeReason::default()).await.unwrap();

    // Deleting and recreating the resource doesn't escape the policy either.
    environments::delete(system, di, cast.production, "").await.unwrap();
    let anew = |body: EnvironmentBody| EnvironmentBody { project: "api".into(), ..body };
    assert_eq!(
        error_text(environments::create(system, di, anew(moved.clone()), None).await),
        "Critical protected the earlier environment production by its labels (tier: critical), and that policy is \
         protected from changes. Add these labels, or change that policy first"
    );
    let renamed = environments::update(system, di, cast.staging, moved, &ChangeReason::default()).await;
    assert!(error_text(renamed).starts_with("Critical protected the earlier environment production"));
    environments::create(system, di, anew(own), None).await.unwrap();
    clusters::delete(system, di, cast.eu_1).await.unwrap();
    let refused = error_text(clusters::create(system, di, cluster_with_labels(&[]), None).await);
    assert!(refused.starts_with("Critical protected the earlier cluster eu-1"), "{refused}");
    clusters::create(system, di, cluster_with_labels(&[("tier", "critical")]), None).await.unwrap();
}

#[tokio::test]
async fn reusing_a_name_without_its_labels_cannot_escape_a_protected_policy() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let critically = [("tier", "critical")];
    clusters::update(system, di, cast.eu_1, cluster_with_labels(&critically), &ChangeReason::default()).await.unwrap();
    bind_critical_tier_policy(&world, &cast).await;

    let renamed = EnvironmentBody { name: "old".into(), ..production_with_labels(&[]) };
    environments::update(system, di, cast.production, renamed, &ChangeReason::default()).await.unwrap();
    let says = "Critical protected the earlier environment production by its labels (tier: critical)";
    let bare = EnvironmentBody { cluster: None, ..production_with_labels(&[]) };
    let anew = EnvironmentBody { project: "api".into(), ..bare.clone() };
    let refused = error_text(environments::create(system, di, anew, None).await);
    assert!(refused.starts_with(says), "{refused}");
    let aliased = EnvironmentBody { name: "staging".into(), aliases: Some(vec!["production".into()]), ..bare };
    let refused = error_text(environments::update(system, di, cast.staging, aliased, &ChangeReason::default()).await);
    assert!(refused.starts_with(says), "{refused}");
    environments::update(system, di, cast.production, production_with_labels(&[]), &ChangeReason::default())
        .await
        .unwrap();

    let renamed = ClusterBody { slug: "eu-2".into(), ..cluster_with_labels(&critically) };
    clusters::update(system, di, cast.eu_1, renamed, &ChangeReason::default()).await.unwrap();
    let other = ClusterBody { slug: "eu-3".into(), ..cluster_with_labels(&[]) };
    let other = clusters::create(system, di, other, None).await.unwrap().id.into();
    let refused =
        error_text(clusters::update(system, di, other, cluster_with_labels(&[]), &ChangeReason::default()).await);
    assert!(refused.starts_with("Critical protected the earlier cluster eu-1"), "{refused}");
    clusters::update(system, di, cast.eu_1, cluster_with_labels(&critically), &ChangeReason::default()).await.unwrap();
}
