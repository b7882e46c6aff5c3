//! The clusters, projects and environments of the demo organization.

use chrono::TimeDelta;
use governance::ids::{EnvironmentId, ProjectId};
use governance::organization::access_body::{AccessBody, GrantBody};
use governance::organization::grants::AccessMode;
use governance::wire::directory::{ClusterBody, EnvironmentBody, ProjectBody};
use service::directory::{clusters, environments, projects};
use service::{Error, resource_access};

use super::scenario::SeedContext;

/// The slug and name of each cluster, and the environment name that policy conditions see for it.
const CLUSTERS: [(&str, &str, &str); 2] = [("eu-1", "Frankfurt", "production"), ("us-1", "Virginia", "production")];

/// The slug and name of each project, and the cluster that hosts its production environment.
const PROJECTS: [(&str, &str, &str); 3] =
    [("api", "Public API", "eu-1"), ("checkout", "Checkout", "eu-1"), ("data-pipeline", "Data pipeline", "us-1")];

const PRIVATE_PROJECT: &str = "data-pipeline";

pub async fn create(world: &mut SeedContext) -> Result<(), Error> {
    let marcus = world.person("marcus")?.clone();
    for (slug, name, environment) in CLUSTERS {
        world.clock.advance(TimeDelta::minutes(2));
        let body = ClusterBody {
            slug: slug.to_owned(),
            name: name.to_owned(),
            environment: Some(environment.to_owned()),
            aliases: None,
            labels: None,
        };
        clusters::create(&world.system, &marcus, body, None).await?;
    }
    for (slug, name, production) in PROJECTS {
        world.clock.advance(TimeDelta::minutes(2));
        let body = ProjectBody { slug: slug.to_owned(), name: name.to_owned(), aliases: None };
        let project =
            projects::create(&world.system, &marcus, &projects::NewProject::new(body, Vec::new()), None).await?;
        for (environment, cluster) in [("development", None), ("staging", None), ("production", Some(production))] {
            let body = EnvironmentBody {
                project: slug.to_owned(),
                name: environment.to_owned(),
                cluster: cluster.map(str::to_owned),
                aliases: None,
                labels: None,
                counts_as: None,
            };
            let view = environments::create(&world.system, &marcus, body, None).await?;
            world.environments.insert(format!("{slug}/{environment}"), EnvironmentId(view.id));
        }
        if slug == PRIVATE_PROJECT {
            let grants = vec![GrantBody::for_team("platform"), GrantBody::for_team("SRE").read_only()];
            let access = AccessBody { mode: AccessMode::Private, grants };
            resource_access::set(&world.system, &marcus, ProjectId(project.id).into(), &access, &Default::default())
                .await?;
        }
    }
    Ok(())
}
