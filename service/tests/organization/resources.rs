//! Projects, environments and clusters, including changes that could move them out of a policy's reach.

use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use governance::ids::{ClusterId, EnvironmentId, ProjectId};
use governance::request::Verdict;
use governance::wire::directory::{ClusterBody, EnvironmentBody, MemberBody, OrgRoleBody, ProjectBody};
use governance::wire::policies::{BindBody, ChangeOutcome};
use governance::wire::requests::{OpenBody, ReviewBody, TargetBody};
use service::directory::{clusters, environments, members, org_roles, projects};
use service::policies::ChangeReason;
use service::{Caller, Error, bindings, policies, requests};

fn project_body(slug: &str) -> ProjectBody {
    ProjectBody { slug: slug.into(), name: "A project".into(), aliases: None }
}

fn environment_body(project: &str, name: &str, cluster: Option<&str>) -> EnvironmentBody {
    let cluster = cluster.map(str::to_owned);
    EnvironmentBody { project: project.into(), name: name.into(), cluster, ..EnvironmentBody::default() }
}

fn cluster_body(slug: &str, label: Option<&str>) -> ClusterBody {
    let environment = label.map(str::to_owned);
    ClusterBody { slug: slug.into(), name: "A cluster".into(), environment, ..ClusterBody::default() }
}

/// Adds a member who can manage resources but not policies.
async fn add_operator(world: &World, cast: &SampleOrganization) -> Caller {
    let role = OrgRoleBody { name: "operator".into(), permissions: vec!["resources.manage".into()] };
    org_roles::create(&world.system, &cast.di, role, None).await.unwrap();
    world.join(&cast.di, "op@example.com", &["operator"]).await
}

#[tokio::test]
async fn projects_environments_and_clusters_are_shown_together() {
    let (world, cast) = world_with_cast().await;
    let list = projects::list(&world.system, &cast.el).await.unwrap();
    assert_eq!(list.len(), 1);
    let shown: Vec<_> = list[0]
        .environments
        .iter()
        .map(|one| (one.name.as_str(), one.cluster.as_ref().map(|cluster| cluster.name.as_str())))
        .collect();
    assert_eq!(shown, [("production", Some("eu-1")), ("staging", None)]);
    assert_eq!(environments::list(&world.system, &cast.el).await.unwrap(), list[0].environments);
    assert_eq!(clusters::list(&world.system, &cast.el).await.unwrap()[0].environment.as_deref(), Some("production"));
}

#[tokio::test]
async fn resource_updates_are_saved_and_audited() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let op = add_operator(&world, &cast).await;
    let changed = projects::update(system, &op, cast.api, project_body("api-2")).await.unwrap();
    assert_eq!(changed, projects::show(system, &op, cast.api).await.unwrap());
    let changed = environments::update(
        system,
        &op,
        cast.staging,
        environment_body("", "Stage", Some("eu-1")),
        &ChangeReason::default(),
    )
    .await
    .unwrap()
    .view;
    assert_eq!(changed, environments::show(system, &op, cast.staging).await.unwrap());
    let changed = clusters::update(system, &op, cast.eu_1, cluster_body("eu-2", None), &ChangeReason::default())
        .await
        .unwrap()
        .view;
    assert_eq!(changed, clusters::show(system, &op, cast.eu_1).await.unwrap());
    clusters::update(system, &op, cast.eu_1, cluster_body("eu-2", None), &ChangeReason::default()).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(
        told[told.len() - 3..],
        [
            "Op changed the slug of the project from api to api-2; \
             changed the name of the project from API to A project [project api-2]",
            "Op changed the name of the environment from staging to Stage; \
             put the environment on the cluster eu-1 [environment api-2 / Stage]",
            "Op changed the slug of the cluster from eu-1 to eu-2; changed the name of the cluster from EU-1 to A cluster; \
             stopped the cluster from counting as production [cluster eu-2]",
        ]
    );
}

#[tokio::test]
async fn changing_resources_needs_resources_manage() {
    let (world, cast) = world_with_cast().await;
    let (system, bo) = (&world.system, &cast.bo);
    let needs = "you need the permission resources.manage for that";
    assert_eq!(
        error_text(projects::create(system, bo, &projects::NewProject::new(project_body("x"), Vec::new()), None).await),
        needs
    );
    assert_eq!(error_text(projects::update(system, bo, cast.api, project_body("x")).await), needs);
    assert_eq!(error_text(environments::create(system, bo, environment_body("api", "x", None), None).await), needs);
    assert_eq!(
        error_text(
            environments::update(system, bo, cast.staging, environment_body("", "x", None), &ChangeReason::default())
                .await
        ),
        needs
    );
    assert_eq!(error_text(environments::delete(system, bo, cast.staging, "").await), needs);
    assert_eq!(error_text(clusters::create(system, bo, cluster_body("x", None), None).await), needs);
    assert_eq!(
        error_text(clusters::update(system, bo, cast.eu_1, cluster_body("x", None), &ChangeReason::default()).await),
        needs
    );
    assert_eq!(error_text(clusters::delete(system, bo, cast.eu_1).await), needs);
}

#[tokio::test]
async fn slugs_and_names_are_unique_and_well_formed() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let slug = "must be at most 63 lower-case letters, digits, '-', '_' or '.', and start with a letter or a digit";
    assert_eq!(
        field_error(
            projects::create(system, di, &projects::NewProject::new(project_body("API"), Vec::new()), None).await,
            "slug"
        ),
        slug
    );
    assert_eq!(
        field_error(
            projects::create(system, di, &projects::NewProject::new(project_body("api"), Vec::new()), None).await,
            "slug"
        ),
        "is the slug of another project"
    );
    let id = cast.api.to_string();
    assert_eq!(
        field_error(
            projects::create(system, di, &projects::NewProject::new(project_body(&id), Vec::new()), None).await,
            "slug"
        ),
        "must not look like an id"
    );
    assert_eq!(
        field_error(clusters::create(system, di, cluster_body("eu-1", None), None).await, "slug"),
        "is the slug of another cluster"
    );
    let create = async |body| environments::create(system, di, body, None).await;
    let says = "is the name of another environment of this project";
    assert_eq!(field_error(create(environment_body("api", "Production", None)).await, "name"), says);
    assert_eq!(
        field_error(create(environment_body("api", "a/b", None)).await, "name"),
        "must not contain '/'. Add a name like that as another name"
    );
    assert_eq!(field_error(create(environment_body("", "x", None)).await, "project"), "is required");
    assert_eq!(field_error(create(environment_body("web", "x", None)).await, "project"), "project `web` not found");
    assert_eq!(
        field_error(create(environment_body("api", "x", Some("moon"))).await, "cluster"),
        "cluster `moon` not found"
    );
}

#[tokio::test]
async fn an_environment_stays_in_its_project() {
    let (world, cast) = world_with_cast().await;
    world.create_project(&cast.di, "web").await;
    let moved = environments::update(
        &world.system,
        &cast.di,
        cast.staging,
        environment_body("web", "staging", None),
        &ChangeReason::default(),
    )
    .await;
    assert_eq!(field_error(moved, "project"), "an environment can't move to another project");
}

#[tokio::test]
async fn only_an_unbound_environment_can_be_deleted_which_frees_its_name() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    bind_new_policy(&world, &cast, "environment", BoundResource::Environment(cast.staging)).await;
    let refused = environments::delete(system, &cast.di, cast.staging, "").await;
    assert_eq!(error_text(refused), "a policy is bound to api / staging. Unbind it first");
    unbind_all(&world, &cast).await;
    environments::delete(system, &cast.di, cast.staging, "").await.unwrap();
    assert_eq!(error_text(environments::show(system, &cast.di, cast.staging).await), "environment not found");
    world.create_environment(&cast.di, "api", "staging", None).await;
}

#[tokio::test]
async fn a_frozen_environment_is_not_deleted() {
    let (world, cast) = world_with_cast().await;
    requests::gated::freeze(&world.system, &cast.di, cast.staging, "Christmas").await.unwrap();
    let refused = environments::delete(&world.system, &cast.di, cast.staging, "").await;
    assert_eq!(error_text(refused), "staging is frozen. Unfreeze it first");
}

#[tokio::test]
async fn only_a_cluster_without_environments_or_bindings_can_be_deleted() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let refused = clusters::delete(system, &cast.di, cast.eu_1).await;
    assert_eq!(error_text(refused), "eu-1 hosts 1 environment. Move it first");
    environments::update(
        system,
        &cast.di,
        cast.production,
        environment_body("", "production", None),
        &ChangeReason::default(),
    )
    .await
    .unwrap();
    bind_new_policy(&world, &cast, "cluster", BoundResource::Cluster(cast.eu_1)).await;
    assert_eq!(
        error_text(clusters::delete(system, &cast.di, cast.eu_1).await),
        "a policy is bound to eu-1. Unbind it first"
    );
    unbind_all(&world, &cast).await;
    clusters::delete(system, &cast.di, cast.eu_1).await.unwrap();
    assert_eq!(error_text(clusters::show(system, &cast.di, cast.eu_1).await), "cluster not found");
}

async fn unbind_all(world: &World, cast: &SampleOrganization) {
    for binding in bindings::list(&world.system, &cast.di, &bindings::BindingFilter::default()).await.unwrap() {
        let gated = bindings::unbind(&world.system, &cast.di, binding.id, "").await.unwrap();
        if let ChangeOutcome::Pending { request, .. } = gated {
            // The policy covers every action, so unbinding it needs approval too.
            let body = ReviewBody::new(Verdict::Approve, "");
            requests::review(&world.system, &cast.ana, request, body).await.unwrap();
        }
    }
}

enum BoundResource {
    Organization,
    Project(ProjectId),
    Cluster(ClusterId),
    Environment(EnvironmentId),
}

/// Creates and binds a policy that requires one approval.
async fn bind_new_policy(world: &World, cast: &SampleOrganization, scope: &str, place: BoundResource) {
    let body = serde_json::json!({ "name": format!("at {scope}"), "scope": scope, "quorum": { "minApprovals": 1 } });
    let body = serde_json::from_value(body).unwrap();
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    let mut bind = serde_json::json!({ "policy": policy.id });
    match place {
        BoundResource::Organization => bind["organization"] = true.into(),
        BoundResource::Project(id) => bind["project"] = id.to_string().into(),
        BoundResource::Cluster(id) => bind["cluster"] = id.to_string().into(),
        BoundResource::Environment(id) => bind["environment"] = id.to_string().into(),
    }
    let bind: BindBody = serde_json::from_value(bind).unwrap();
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
}

#[tokio::test]
async fn moving_an_environment_out_of_a_policy_needs_policies_manage() {
    for scope in ["organization", "project", "cluster", "environment"] {
        let (world, cast) = world_with_cast().await;
        let op = add_operator(&world, &cast).await;
        let at = match scope {
            "organization" => BoundResource::Organization,
            "project" => BoundResource::Project(cast.api),
            "cluster" => BoundResource::Cluster(cast.eu_1),
            _ => BoundResource::Environment(cast.production),
        };
        bind_new_policy(&world, &cast, scope, at).await;
        let system = &world.system;
        let change =
            async |body| environments::update(system, &op, cast.production, body, &ChangeReason::default()).await;
        for refused in [
            change(environment_body("", "prod", Some("eu-1"))).await.map(|_| ()),
            change(environment_body("", "production", None)).await.map(|_| ()),
            environments::delete(system, &op, cast.production, "").await.map(drop),
        ] {
            assert_eq!(error_text(refused), "you need the permission policies.manage for that", "{scope}");
        }
        change(environment_body("", "production", Some("eu-1"))).await.unwrap();
    }
}

#[tokio::test]
async fn moving_a_cluster_out_of_a_policy_needs_policies_manage() {
    for scope in ["organization", "project", "cluster"] {
        let (world, cast) = world_with_cast().await;
        let op = add_operator(&world, &cast).await;
        let at = match scope {
            "organization" => BoundResource::Organization,
            "project" => BoundResource::Project(cast.api),
            _ => BoundResource::Cluster(cast.eu_1),
        };
        bind_new_policy(&world, &cast, scope, at).await;
        let system = &world.system;
        for refused in [
            clusters::update(system, &op, cast.eu_1, cluster_body("eu-1", None), &ChangeReason::default())
                .await
                .map(|_| ()),
            clusters::delete(system, &op, cast.eu_1).await,
        ] {
            assert_eq!(error_text(refused), "you need the permission policies.manage for that", "{scope}");
        }
        let renamed = ClusterBody { aliases: Some(vec!["eu-1".into()]), ..cluster_body("eu-9", Some("production")) };
        clusters::update(system, &op, cast.eu_1, renamed, &ChangeReason::default()).await.unwrap();
    }
}

#[tokio::test]
async fn another_organizations_resources_are_not_found() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let zoe = world.other_owner().await;
    assert_eq!(error_text(projects::show(system, &zoe, cast.api).await), "project not found");
    assert_eq!(error_text(projects::update(system, &zoe, cast.api, project_body("x")).await), "project not found");
    assert_eq!(error_text(environments::show(system, &zoe, cast.staging).await), "environment not found");
    let body = environment_body("", "x", None);
    assert_eq!(
        error_text(environments::update(system, &zoe, cast.staging, body, &ChangeReason::default()).await),
        "environment not found"
    );
    assert_eq!(error_text(environments::delete(system, &zoe, cast.staging, "").await), "environment not found");
    assert_eq!(error_text(clusters::show(system, &zoe, cast.eu_1).await), "cluster not found");
    assert_eq!(
        error_text(clusters::update(system, &zoe, cast.eu_1, cluster_body("x", None), &ChangeReason::default()).await),
        "cluster not found"
    );
    assert_eq!(error_text(clusters::delete(system, &zoe, cast.eu_1).await), "cluster not found");
    let foreign = environment_body(&cast.api.to_string(), "x", None);
    assert!(matches!(environments::create(system, &zoe, foreign, None).await, Err(Error::Invalid(_))));
    assert_eq!(projects::list(system, &zoe).await.unwrap().len(), 0);
    world.create_project(&zoe, "api").await;
}

#[tokio::test]
async fn deleting_a_project_with_bindings_needs_policies_manage() {
    for bound_to_project in [true, false] {
        let (world, cast) = world_with_cast().await;
        let system = &world.system;
        let op = add_operator(&world, &cast).await;
        let (scope, at) = if bound_to_project {
            ("project", BoundResource::Project(cast.api))
        } else {
            ("environment", BoundResource::Environment(cast.staging))
        };
        bind_new_policy(&world, &cast, scope, at).await;
        let roles = Some(vec!["member".to_owned(), "operator".to_owned()]);
        let body = MemberBody { org_roles: roles, ..MemberBody::default() };
        members::update(system, &cast.di, op.member, body, None).await.unwrap();
        let refused = requests::gated::delete_project(system, &op, cast.api, "retired").await;
        assert_eq!(error_text(refused), "you need the permission policies.manage for that", "{scope}");
        let body = OpenBody {
            action: "project.delete".into(),
            target: TargetBody { project: Some("api".into()), ..TargetBody::default() },
            reason: "retired".into(),
            ..OpenBody::default()
        };
        let refused = requests::open(system, &op, requests::Submission::new(body), None).await;
        assert_eq!(error_text(refused), "you need the permission policies.manage for that", "{scope}, as a request");
        let elsewhere = world.create_project(&cast.di, "web").await;
        requests::gated::delete_project(system, &op, elsewhere, "retired").await.unwrap();
    }
}

#[tokio::test]
async fn a_project_with_a_frozen_environment_is_not_deleted() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    requests::gated::freeze(system, &cast.di, cast.staging, "Christmas").await.unwrap();
    let refused = requests::gated::delete_project(system, &cast.di, cast.api, "retired").await;
    assert_eq!(error_text(refused), "staging is frozen. Unfreeze it first");
    requests::gated::unfreeze(system, &cast.di, cast.staging, "").await.unwrap();
    requests::gated::delete_project(system, &cast.di, cast.api, "retired").await.unwrap();
}
