//! Name matching, which ignores case and Unicode normalization, and resource aliases.

use crate::requests::insights::monthly_insights;
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use governance::ids::EnvironmentId;
use governance::organization::resources::Environment;
use governance::samples::production_gate_body;
use governance::wire::Ref;
use governance::wire::directory::{ClusterBody, EnvironmentBody, EnvironmentView, OrgRoleBody, ProjectBody, TeamBody};
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, TargetBody};
use service::directory::{clusters, environments, org_roles, projects, teams};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::requests::{self, RequestQuery};
use service::store::organization::resources;
use service::{Caller, Error, bindings, policies};
use uuid::Uuid;

const COMPOSED_NAME: &str = "Café";
const DECOMPOSED_NAME: &str = "CAFE\u{301}";

fn environment_body(name: &str, aliases: Option<&[&str]>) -> EnvironmentBody {
    let aliases = aliases.map(|all| all.iter().map(|one| (*one).to_owned()).collect());
    EnvironmentBody { project: "API".into(), name: name.into(), aliases, ..EnvironmentBody::default() }
}

/// Opens a deployment and returns the name of the target that it resolved to.
async fn open_deployment(world: &World, caller: &Caller, project: &str, environment: &str) -> Result<String, Error> {
    let target = TargetBody { project: Some(project.into()), environment: Some(environment.into()), cluster: None };
    let body = OpenBody { action: "release.deploy".into(), target, reason: "Fix".into(), ..OpenBody::default() };
    Ok(requests::open(&world.system, caller, requests::Submission::new(body), None).await?.request.view.target.name)
}

#[tokio::test]
async fn name_differing_only_in_case_or_normalization_is_a_duplicate() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let team = |name: &str| TeamBody { name: name.into(), members: Vec::new() };
    let role = |name: &str| OrgRoleBody { name: name.into(), permissions: Vec::new() };
    let gate = |name: &str| governance::policy::PolicyBody { name: name.into(), ..production_gate_body() };
    teams::create(system, di, team(COMPOSED_NAME), None).await.unwrap();
    org_roles::create(system, di, role(COMPOSED_NAME), None).await.unwrap();
    policies::create(system, di, &gate(COMPOSED_NAME), None).await.unwrap();
    environments::create(system, di, environment_body(COMPOSED_NAME, None), None).await.unwrap();

    assert_eq!(
        field_error(teams::create(system, di, team(DECOMPOSED_NAME), None).await, "name"),
        "is the name of another team"
    );
    let refused = teams::update(system, di, cast.sre, team(DECOMPOSED_NAME), None).await;
    assert_eq!(field_error(refused, "name"), "is the name of another team");
    let refused = org_roles::create(system, di, role(DECOMPOSED_NAME), None).await;
    assert_eq!(field_error(refused, "name"), "is the name of another org role");
    assert_eq!(
        field_error(policies::create(system, di, &gate(DECOMPOSED_NAME), None).await, "name"),
        "another policy has this name"
    );
    let refused = environments::update(
        system,
        di,
        cast.staging,
        environment_body(DECOMPOSED_NAME, None),
        &ChangeReason::default(),
    )
    .await;
    assert_eq!(field_error(refused, "name"), "is the name of another environment of this project");
}

/// Creates two environments with equivalent names, which earlier releases allowed.
async fn create_duplicate_environments(world: &World, cast: &SampleOrganization) -> (EnvironmentView, EnvironmentId) {
    let one = environments::create(&world.system, &cast.di, environment_body(COMPOSED_NAME, None), None).await.unwrap();
    let id = EnvironmentId(Uuid::from_u128(7));
    let other = Environment {
        id,
        project: cast.api,
        name: DECOMPOSED_NAME.into(),
        cluster: None,
        freeze: None,
        aliases: Vec::new(),
        labels: Default::default(),
        counts_as: None,
    };
    let tx = world.system.store.write().await.unwrap();
    resources::insert_environments(&tx, cast.organization, &[other]).await.unwrap();
    tx.commit().await.unwrap();
    (one, id)
}

#[tokio::test]
async fn existing_environments_with_duplicate_names_stay_usable() {
    let (world, cast) = world_with_cast().await;
    let (one, other) = create_duplicate_environments(&world, &cast).await;
    assert_eq!(
        open_deployment(&world, &cast.el, "api", COMPOSED_NAME).await.unwrap(),
        format!("api / {COMPOSED_NAME}")
    );
    assert_eq!(
        open_deployment(&world, &cast.el, "api", &other.to_string()).await.unwrap(),
        format!("api / {DECOMPOSED_NAME}")
    );
    let says = field_error(open_deployment(&world, &cast.el, "api", "café").await, "target.environment");
    assert!(says.contains(&one.id.to_string()) && says.contains(&other.to_string()), "{says}");
    let kept = environment_body(DECOMPOSED_NAME, Some(&["review/login"]));
    environments::update(&world.system, &cast.di, other, kept, &ChangeReason::default()).await.unwrap();
    environments::update(&world.system, &cast.di, other, environment_body("Bar", None), &ChangeReason::default())
        .await
        .unwrap();
    assert_eq!(open_deployment(&world, &cast.el, "api", "café").await.unwrap(), format!("api / {COMPOSED_NAME}"));
}

#[tokio::test]
async fn request_target_is_resolved_by_alias() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let says = field_error(open_deployment(&world, &cast.el, "api", "review/login").await, "target.environment");
    assert!(says.contains("add it under Other names in the environment's settings"), "{says}");

    let body = ProjectBody { slug: "api".into(), name: "API".into(), aliases: Some(vec!["acme/api".into()]) };
    assert_eq!(projects::update(system, di, cast.api, body).await.unwrap().aliases, ["acme/api"]);
    let named = environment_body("staging", Some(&["review/login", " ", "Review/Login", "STAGING"]));
    let view = environments::update(system, di, cast.staging, named, &ChangeReason::default()).await.unwrap().view;
    assert_eq!(view.aliases, ["review/login"]);
    assert_eq!(environments::show(system, di, cast.staging).await.unwrap(), view);
    assert_eq!(open_deployment(&world, &cast.el, "Acme/API", "review/login").await.unwrap(), "api / staging");

    let filter = RequestQuery { environment: Some("REVIEW/login".into()), ..RequestQuery::default() };
    assert_eq!(requests::list(system, di, &filter, &PageRequest::default()).await.unwrap().items.len(), 1);
    let view =
        environments::update(system, di, cast.staging, environment_body("staging", None), &ChangeReason::default())
            .await
            .unwrap()
            .view;
    assert_eq!(view.aliases, ["review/login"], "a program that does not know other names leaves them");
    let view = environments::update(
        system,
        di,
        cast.staging,
        environment_body("staging", Some(&[])),
        &ChangeReason::default(),
    )
    .await
    .unwrap()
    .view;
    assert!(view.aliases.is_empty());
}

#[tokio::test]
async fn alias_is_unique_and_cannot_be_used_to_escape_a_policy() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    environments::update(
        system,
        di,
        cast.staging,
        environment_body("staging", Some(&["prod/eu"])),
        &ChangeReason::default(),
    )
    .await
    .unwrap();
    let refused =
        environments::create(system, di, environment_body("new", Some(&["PROD/eu", "Production"])), None).await;
    assert_eq!(field_error(refused, "aliases"), "“PROD/eu” is already used by another environment");
    let arn = "arn:aws:eks:eu-west-1:123456789012:cluster/prod";
    let cluster = |slug: &str| ClusterBody { slug: slug.into(), name: "EU".into(), ..ClusterBody::default() };
    let refused = clusters::create(system, di, cluster(arn), None).await;
    assert!(field_error(refused, "slug").ends_with("Add a name like that as another name"));
    let body = ClusterBody { aliases: Some(vec![arn.into()]), ..cluster("eu-2") };
    assert_eq!(clusters::create(system, di, body, None).await.unwrap().aliases, [arn]);

    let policy = policies::create(system, di, &production_gate_body(), None).await.unwrap();
    let place = Some("api/PROD/EU".to_owned());
    let bind = BindBody { policy: policy.id.to_string(), environment: place, ..BindBody::default() };
    bindings::bind(system, di, &bind, "", None).await.unwrap();
    let role = OrgRoleBody { name: "operator".into(), permissions: vec!["resources.manage".into()] };
    org_roles::create(system, di, role, None).await.unwrap();
    let op = world.join(di, "op@example.com", &["operator"]).await;
    let refused = environments::update(
        system,
        &op,
        cast.staging,
        environment_body("staging", Some(&[])),
        &ChangeReason::default(),
    )
    .await;
    assert_eq!(error_text(refused), "you need the permission policies.manage for that");
}

#[tokio::test]
async fn policies_are_sorted_without_regard_to_capitals_and_accents() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let sorted = ["api", "Équipe", "Zoo"];
    for name in sorted {
        let body = governance::policy::PolicyBody { name: name.into(), ..production_gate_body() };
        let policy = policies::create(system, di, &body, None).await.unwrap().id.to_string();
        let bind = BindBody { policy, environment: Some("api/production".into()), ..BindBody::default() };
        bindings::bind(system, di, &bind, "", None).await.unwrap();
    }
    let names = |all: Vec<Ref>| all.into_iter().map(|policy| policy.name).collect::<Vec<_>>();
    assert_eq!(names(policies::names(system, di).await.unwrap()), sorted);
    assert_eq!(names(monthly_insights(&world, di).await.unused_policies), sorted);
}
