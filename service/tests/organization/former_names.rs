//! Reusing a resource's former name must not let a pipeline escape a policy that is protected from changes.

use crate::support::{SampleOrganization, World, error_text, world_with_cast};
use chrono::TimeDelta;
use governance::ids::{ClusterId, EnvironmentId, ProjectId};
use governance::wire::directory::{ClusterBody, EnvironmentBody, ProjectBody};
use governance::wire::policies::BindBody;
use serde_json::json;
use service::directory::{clusters, environments, projects};
use service::policies::ChangeReason;
use service::{Error, bindings, policies};

/// Creates and binds a policy with this scope, and returns its id. An organization policy applies only to production.
/// The policy covers all actions if `protects_changes` is set, and otherwise only deployments.
async fn bind_policy(world: &World, cast: &SampleOrganization, scope: &str, guards_itself: bool) -> String {
    let mut body = json!({ "name": "Gate", "scope": scope });
    if !guards_itself {
        (body["quorum"], body["waitMinutes"]) = (json!({ "minApprovals": 0 }), json!(10));
    }
    if scope == "organization" {
        body["conditions"] = json!({ "environments": ["production"] });
    }
    let body = serde_json::from_value(body).unwrap();
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap().id.to_string();
    let place = match scope {
        "organization" => BindBody { organization: Some(true), ..BindBody::default() },
        "project" => BindBody { project: Some("api".into()), ..BindBody::default() },
        "cluster" => BindBody { cluster: Some("eu-1".into()), ..BindBody::default() },
        _ => BindBody { environment: Some("api/production".into()), ..BindBody::default() },
    };
    let bind = BindBody { policy: policy.clone(), ..place };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    policy
}

/// Creates and renames resources as the organization's owner.
struct ResourceEditor<'a>(&'a World, &'a SampleOrganization);

impl ResourceEditor<'_> {
    async fn rename_project(&self, id: ProjectId, slug: &str, aliases: &[&str]) -> Result<(), Error> {
        let aliases = Some(aliases.iter().map(|one| (*one).to_owned()).collect());
        let body = ProjectBody { slug: slug.into(), name: "A project".into(), aliases };
        projects::update(&self.0.system, &self.1.di, id, body).await.map(|_| ())
    }

    async fn new_project(&self, slug: &str) -> Result<ProjectId, Error> {
        let body = ProjectBody { slug: slug.into(), name: "A project".into(), aliases: None };
        projects::create(&self.0.system, &self.1.di, &projects::NewProject::new(body, Vec::new()), None)
            .await
            .map(|project| project.id.into())
    }

    async fn rename_environment(&self, id: EnvironmentId, name: &str, aliases: &[&str]) -> Result<(), Error> {
        let before = environments::show(&self.0.system, &self.1.di, id).await?;
        let body = EnvironmentBody {
            name: name.into(),
            cluster: before.cluster.map(|cluster| cluster.name),
            aliases: Some(aliases.iter().map(|one| (*one).to_owned()).collect()),
            ..EnvironmentBody::default()
        };
        environments::update(&self.0.system, &self.1.di, id, body, &ChangeReason::default()).await.map(|_| ())
    }

    async fn new_environment(&self, project: &str, name: &str) -> Result<EnvironmentId, Error> {
        let body = EnvironmentBody { project: project.into(), name: name.into(), ..EnvironmentBody::default() };
        environments::create(&self.0.system, &self.1.di, body, None).await.map(|environment| environment.id.into())
    }

    async fn rename_cluster(&self, id: ClusterId, slug: &str) -> Result<(), Error> {
        clusters::update(
            &self.0.system,
            &self.1.di,
            id,
            cluster_body(slug, Some("production")),
            &ChangeReason::default(),
        )
        .await
        .map(|_| ())
    }

    async fn new_cluster(&self, slug: &str, environment: Option<&str>) -> Result<ClusterId, Error> {
        let body = cluster_body(slug, environment);
        clusters::create(&self.0.system, &self.1.di, body, None).await.map(|cluster| cluster.id.into())
    }
}

fn cluster_body(slug: &str, environment: Option<&str>) -> ClusterBody {
    let environment = environment.map(str::to_owned);
    ClusterBody { slug: slug.into(), name: "A cluster".into(), environment, ..ClusterBody::default() }
}

/// The resource that takes over a name that a renamed or deleted resource had.
#[derive(Clone, Copy, Debug)]
enum NameReuseScenario {
    NewProject,
    OtherProject,
    EnvironmentOfNewProject,
    EnvironmentOfOtherProject,
    EnvironmentOfThirdProject,
    NewEnvironment,
    OtherEnvironment,
    EnvironmentWithoutCluster,
    NewCluster,
    ClusterWithoutEnvironment,
}

/// Runs a scenario and returns the result of its last step, which reuses the name.
async fn run_scenario(scenario: NameReuseScenario, world: &World, cast: &SampleOrganization) -> Result<(), Error> {
    let owner = ResourceEditor(world, cast);
    match scenario {
        NameReuseScenario::NewProject => {
            owner.rename_project(cast.api, "api-old", &[]).await.unwrap();
            owner.new_project("api").await.map(|_| ())
        }
        NameReuseScenario::OtherProject => {
            owner.rename_project(cast.api, "api-old", &[]).await.unwrap();
            let web = owner.new_project("web").await.unwrap();
            owner.rename_project(web, "api", &[]).await
        }
        NameReuseScenario::EnvironmentOfNewProject => {
            owner.rename_project(cast.api, "api-old", &[]).await.unwrap();
            owner.new_project("api").await.unwrap();
            owner.new_environment("api", "production").await.map(|_| ())
        }
        NameReuseScenario::EnvironmentOfOtherProject => {
            owner.rename_project(cast.api, "api-old", &[]).await.unwrap();
            let web = owner.new_project("web").await.unwrap();
            owner.new_environment("web", "Production").await.unwrap();
            owner.rename_project(web, "web", &["api"]).await
        }
        NameReuseScenario::EnvironmentOfThirdProject => {
            owner.rename_project(cast.api, "api-old", &[]).await.unwrap();
            let between = owner.new_project("api").await.unwrap();
            owner.rename_project(between, "between", &[]).await.unwrap();
            owner.new_environment("between", "production").await.unwrap();
            owner.new_project("api").await.unwrap();
            owner.new_environment("api", "production").await.map(|_| ())
        }
        NameReuseScenario::NewEnvironment => {
            owner.rename_environment(cast.production, "old", &[]).await.unwrap();
            owner.new_environment("api", "production").await.map(|_| ())
        }
        NameReuseScenario::OtherEnvironment => {
            owner.rename_environment(cast.production, "old", &[]).await.unwrap();
            owner.rename_environment(cast.staging, "staging", &["production"]).await
        }
        NameReuseScenario::EnvironmentWithoutCluster => {
            environments::delete(&world.system, &cast.di, cast.production, "").await.unwrap();
            owner.new_environment("api", "production").await.map(|_| ())
        }
        NameReuseScenario::NewCluster => {
            owner.rename_cluster(cast.eu_1, "eu-2").await.unwrap();
            owner.new_cluster("eu-1", Some("production")).await.map(|_| ())
        }
        NameReuseScenario::ClusterWithoutEnvironment => {
            environments::delete(&world.system, &cast.di, cast.production, "").await.unwrap();
            clusters::delete(&world.system, &cast.di, cast.eu_1).await.unwrap();
            owner.new_cluster("eu-1", None).await.map(|_| ())
        }
    }
}

#[tokio::test]
async fn reusing_a_name_cannot_escape_a_protected_policy() {
    let anew = |there: &str| {
        format!(
            "Create this one under another name, bind that policy to it and rename it, or unbind that policy from {there} \
             first"
        )
    };
    let bind = |here: &str, there: &str| format!("Bind that policy to {here} first, or unbind it from {there}");
    for (way, scope, earlier, advice) in [
        (NameReuseScenario::NewProject, "project", "project api", anew("api-old")),
        (NameReuseScenario::OtherProject, "project", "project api", bind("web", "api-old")),
        (
            NameReuseScenario::EnvironmentOfNewProject,
            "environment",
            "environment api / production",
            anew("api-old / production"),
        ),
        (
            NameReuseScenario::EnvironmentOfOtherProject,
            "environment",
            "environment api / Production",
            bind("web / Production", "api-old / production"),
        ),
        (
            NameReuseScenario::EnvironmentOfThirdProject,
            "environment",
            "environment api / production",
            anew("api-old / production"),
        ),
        (NameReuseScenario::NewEnvironment, "environment", "environment production", anew("api / old")),
        (
            NameReuseScenario::OtherEnvironment,
            "environment",
            "environment production",
            bind("api / staging", "api / old"),
        ),
        (
            NameReuseScenario::EnvironmentWithoutCluster,
            "cluster",
            "environment production",
            "Run it on eu-1, or unbind that policy from eu-1 first".to_owned(),
        ),
        (NameReuseScenario::NewCluster, "cluster", "cluster eu-1", anew("eu-2")),
        (
            NameReuseScenario::ClusterWithoutEnvironment,
            "organization",
            "cluster eu-1",
            "Let this one count as production, too, or change that policy first".to_owned(),
        ),
    ] {
        let (world, cast) = world_with_cast().await;
        bind_policy(&world, &cast, scope, true).await;
        let says = format!("Gate protected the earlier {earlier}, and that policy is protected from changes. {advice}");
        assert_eq!(error_text(run_scenario(way, &world, &cast).await), says, "{way:?}");

        let (world, cast) = world_with_cast().await;
        bind_policy(&world, &cast, scope, false).await;
        run_scenario(way, &world, &cast)
            .await
            .unwrap_or_else(|error| panic!("{way:?}, where nothing is guarded: {error}"));
    }
}

#[tokio::test]
async fn name_can_be_reused_by_a_resource_with_the_same_policy() {
    let (world, cast) = world_with_cast().await;
    let owner = ResourceEditor(&world, &cast);
    let policy = bind_policy(&world, &cast, "environment", true).await;
    owner.rename_environment(cast.production, "old", &[]).await.unwrap();
    owner.rename_environment(cast.production, "production", &[]).await.unwrap();
    owner.rename_environment(cast.production, "old", &[]).await.unwrap();
    let next = owner.new_environment("api", "next").await.unwrap();
    let bind = BindBody { policy, environment: Some("api/next".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    owner.rename_environment(next, "production", &[]).await.unwrap();
}

#[tokio::test]
async fn policy_bound_after_a_rename_does_not_reserve_the_former_name() {
    let (world, cast) = world_with_cast().await;
    let owner = ResourceEditor(&world, &cast);
    owner.rename_environment(cast.production, "old", &[]).await.unwrap();
    owner.rename_environment(cast.staging, "production", &[]).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    bind_policy(&world, &cast, "environment", true).await;
    owner.new_environment("api", "staging").await.unwrap();
}
