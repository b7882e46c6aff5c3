//! Stores projects, environments and clusters. Deleted resources keep their rows, because the history refers to them.

use crate::Error;
use crate::store::database::json;
use crate::store::entities::{clusters, environments, projects};
use crate::store::outgoing::executors;
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::ids::MemberId;
use governance::ids::{ClusterId, EnvironmentId, OrganizationId, ProjectId};
use governance::organization::grants::ResourceAccess;
use governance::organization::labels::Labels;
use governance::organization::resources::Freeze;
use governance::organization::resources::{Cluster, Environment, Project, Resources};
use governance::support::names;
use governance::{Place, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, QueryOrder, Set};
use serde::de::DeserializeOwned;
use uuid::Uuid;

/// Fails with [`Error::Conflict`] if a slug is taken. An event must record each access as its evidence.
pub async fn insert_projects(
    tx: &Tx,
    organization: OrganizationId,
    new: &[(&Project, Option<&ResourceAccess>)],
) -> Result<(), Error> {
    for chunk in new.chunks(MAX_ROWS_PER_STATEMENT) {
        let mut rows = Vec::new();
        for (project, access) in chunk {
            rows.push(projects::ActiveModel {
                id: Set(project.id.0),
                organization_id: Set(organization.0),
                slug: Set(project.slug.clone()),
                name: Set(project.name.clone()),
                aliases: Set(encode_aliases(&project.aliases)?),
                deleted_at: Set(None),
                access: Set(access.map(json::serialize).transpose()?),
            });
        }
        projects::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Updates a project's slug, name and aliases.
pub async fn update_project(tx: &Tx, project: &Project) -> Result<(), Error> {
    projects::Entity::update_many()
        .col_expr(projects::Column::Slug, Expr::value(project.slug.as_str()))
        .col_expr(projects::Column::Name, Expr::value(project.name.as_str()))
        .col_expr(projects::Column::Aliases, Expr::value(encode_aliases(&project.aliases)?))
        .filter(projects::Column::Id.eq(project.id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Gives an environment the labels of its cluster as its own, so that they still count once it's deleted.
pub(crate) async fn keep_inherited_labels(
    tx: &Tx,
    environment: &Environment,
    resources: &Resources,
) -> Result<(), Error> {
    let labels = resources.all_labels(Place::Environment(environment.id));
    update_environment(tx, &Environment { labels, ..environment.clone() }).await
}

/// A snapshot of a resource at the time when it released names: it was deleted or renamed, so others can use them.
#[derive(Clone, Debug)]
pub struct FormerResource<T> {
    /// Has all labels of that time, including inherited ones.
    pub resource: T,
    pub names: Vec<String>,
    /// The time when the names were released.
    pub until: Timestamp,
}

impl<T> FormerResource<T> {
    pub fn had_name(&self, text: &str) -> bool {
        self.names.iter().any(|name| names::same(name, text))
    }
}

/// Returns the projects that released names, the latest first.
pub async fn former_projects(tx: &Tx, organization: OrganizationId) -> Result<Vec<FormerResource<Project>>, Error> {
    let rows = projects::Entity::find()
        .filter(projects::Column::OrganizationId.eq(organization.0))
        .filter(projects::Column::DeletedAt.is_not_null())
        .order_by_desc(projects::Column::DeletedAt)
        .order_by_desc(projects::Column::Id);
    let former = |row: projects::Model| -> Result<Option<FormerResource<Project>>, Error> {
        let Some(until) = row.deleted_at else { return Ok(None) };
        let (id, names) = decode_released_names(row.id, &row.slug, row.aliases.as_deref())?;
        let resource = Project { id: ProjectId(id), aliases: Vec::new(), ..project_from_row(row)? };
        Ok(Some(FormerResource { resource, names, until }))
    };
    rows.all(&**tx).await?.into_iter().filter_map(|row| former(row).transpose()).collect()
}

/// Returns a project's environments that were deleted or released names, the latest first.
pub async fn former_environments(tx: &Tx, project: ProjectId) -> Result<Vec<FormerResource<Environment>>, Error> {
    let rows = environments::Entity::find()
        .filter(environments::Column::ProjectId.eq(project.0))
        .filter(environments::Column::DeletedAt.is_not_null())
        .order_by_desc(environments::Column::DeletedAt)
        .order_by_desc(environments::Column::Id);
    let former = |row: environments::Model| -> Result<Option<FormerResource<Environment>>, Error> {
        let Some(until) = row.deleted_at else { return Ok(None) };
        let (id, names) = decode_released_names(row.id, &row.name, row.aliases.as_deref())?;
        let resource =
            Environment { id: EnvironmentId(id), freeze: None, aliases: Vec::new(), ..environment_from_row(row)? };
        Ok(Some(FormerResource { resource, names, until }))
    };
    rows.all(&**tx).await?.into_iter().filter_map(|row| former(row).transpose()).collect()
}

/// Returns the clusters that were deleted or released names, the latest first.
pub async fn former_clusters(tx: &Tx, organization: OrganizationId) -> Result<Vec<FormerResource<Cluster>>, Error> {
    let rows = clusters::Entity::find()
        .filter(clusters::Column::OrganizationId.eq(organization.0))
        .filter(clusters::Column::DeletedAt.is_not_null())
        .order_by_desc(clusters::Column::DeletedAt)
        .order_by_desc(clusters::Column::Id);
    let former = |row: clusters::Model| -> Result<Option<FormerResource<Cluster>>, Error> {
        let Some(until) = row.deleted_at else { return Ok(None) };
        let (id, names) = decode_released_names(row.id, &row.slug, row.aliases.as_deref())?;
        let resource = Cluster { id: ClusterId(id), aliases: Vec::new(), gate: None, ..cluster_from_row(row)? };
        Ok(Some(FormerResource { resource, names, until }))
    };
    rows.all(&**tx).await?.into_iter().filter_map(|row| former(row).transpose()).collect()
}

/// Returns the resource id and the released names that a deleted row stands for. They are either all names of a deleted
/// resource, or the names that [`encode_released_names`] stored.
fn decode_released_names(row_id: Uuid, name: &str, aliases: Option<&str>) -> Result<(Uuid, Vec<String>), Error> {
    let mut names: Vec<String> = aliases.map(json::deserialize).transpose()?.unwrap_or_default();
    if let Some(id) = renamed_id(&names) {
        names.remove(0);
        return Ok((id, names));
    }
    names.push(name.to_owned());
    Ok((row_id, names))
}

/// A name never looks like an id, so a leading id marks the row of a renamed resource.
fn renamed_id(aliases: &[String]) -> Option<Uuid> {
    aliases.first()?.parse().ok()
}

/// Whether a deleted row with these `aliases` stands for a rename, and not for a deletion.
pub(super) fn records_rename(aliases: Option<&str>) -> bool {
    let aliases = aliases.and_then(|text| json::deserialize::<Vec<String>>(text).ok());
    aliases.is_some_and(|aliases| renamed_id(&aliases).is_some())
}

/// Builds the `aliases` value of a row that records released names: the resource's id, followed by the names.
fn encode_released_names(id: Uuid, names: &[String]) -> Result<Option<String>, Error> {
    let all: Vec<String> = std::iter::once(id.to_string()).chain(names.iter().cloned()).collect();
    json::serialize(&all).map(Some)
}

/// Records the names that a project released, in a separate row that is marked as deleted.
pub async fn insert_former_project(
    tx: &Tx,
    organization: OrganizationId,
    row: Uuid,
    former: &FormerResource<Project>,
) -> Result<(), Error> {
    let row = projects::ActiveModel {
        id: Set(row),
        organization_id: Set(organization.0),
        slug: Set(former.resource.slug.clone()),
        name: Set(former.resource.name.clone()),
        aliases: Set(encode_released_names(former.resource.id.0, &former.names)?),
        deleted_at: Set(Some(former.until)),
        access: Set(None),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Records the names that an environment released, in a separate row that is marked as deleted.
pub async fn insert_former_environment(
    tx: &Tx,
    organization: OrganizationId,
    row: Uuid,
    former: &FormerResource<Environment>,
) -> Result<(), Error> {
    let row = environments::ActiveModel {
        id: Set(row),
        aliases: Set(encode_released_names(former.resource.id.0, &former.names)?),
        deleted_at: Set(Some(former.until)),
        ..environment_row(organization, &former.resource)?
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Records the names that a cluster released, in a separate row that is marked as deleted.
pub async fn insert_former_cluster(
    tx: &Tx,
    organization: OrganizationId,
    row: Uuid,
    former: &FormerResource<Cluster>,
) -> Result<(), Error> {
    let row = clusters::ActiveModel {
        id: Set(row),
        aliases: Set(encode_released_names(former.resource.id.0, &former.names)?),
        deleted_at: Set(Some(former.until)),
        ..cluster_row(organization, &former.resource)?
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Inserts unfrozen environments. Fails with [`Error::Conflict`] if a name is taken in its project.
pub async fn insert_environments(tx: &Tx, organization: OrganizationId, new: &[Environment]) -> Result<(), Error> {
    for chunk in new.chunks(MAX_ROWS_PER_STATEMENT) {
        let rows: Vec<_> = chunk.iter().map(|one| environment_row(organization, one)).collect::<Result<_, _>>()?;
        environments::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

fn environment_row(
    organization: OrganizationId,
    environment: &Environment,
) -> Result<environments::ActiveModel, Error> {
    Ok(environments::ActiveModel {
        id: Set(environment.id.0),
        organization_id: Set(organization.0),
        project_id: Set(environment.project.0),
        name: Set(environment.name.clone()),
        cluster_id: Set(environment.cluster.map(|id| id.0)),
        frozen_at: Set(None),
        frozen_by: Set(None),
        freeze_reason: Set(None),
        counts_as: Set(environment.counts_as.clone()),
        aliases: Set(encode_aliases(&environment.aliases)?),
        labels: Set(encode_labels(&environment.labels)?),
        deleted_at: Set(None),
    })
}

pub async fn update_environment(tx: &Tx, environment: &Environment) -> Result<(), Error> {
    let Environment { id, name, cluster, aliases, labels, counts_as, .. } = environment;
    environments::Entity::update_many()
        .col_expr(environments::Column::CountsAs, Expr::value(counts_as.clone()))
        .col_expr(environments::Column::Aliases, Expr::value(encode_aliases(aliases)?))
        .col_expr(environments::Column::Labels, Expr::value(encode_labels(labels)?))
        .col_expr(environments::Column::Name, Expr::value(name.as_str()))
        .col_expr(environments::Column::ClusterId, Expr::value(cluster.map(|id| id.0)))
        .filter(environments::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Marks an environment as deleted. The caller must remove its bindings.
pub async fn delete_environment(tx: &Tx, id: EnvironmentId, now: Timestamp) -> Result<(), Error> {
    environments::Entity::update_many()
        .col_expr(environments::Column::DeletedAt, Expr::value(now))
        .filter(environments::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Fails with [`Error::Conflict`] if the slug is taken.
pub async fn insert_cluster(tx: &Tx, organization: OrganizationId, cluster: &Cluster) -> Result<(), Error> {
    cluster_row(organization, cluster)?.insert(&**tx).await?;
    Ok(())
}

fn cluster_row(organization: OrganizationId, cluster: &Cluster) -> Result<clusters::ActiveModel, Error> {
    Ok(clusters::ActiveModel {
        id: Set(cluster.id.0),
        organization_id: Set(organization.0),
        slug: Set(cluster.slug.clone()),
        name: Set(cluster.name.clone()),
        environment: Set(cluster.environment.clone()),
        aliases: Set(encode_aliases(&cluster.aliases)?),
        labels: Set(encode_labels(&cluster.labels)?),
        deleted_at: Set(None),
        gate: Set(None),
        access: Set(None),
    })
}

/// Leaves the cluster's gate alone, because that changes like a policy.
pub async fn update_cluster(tx: &Tx, cluster: &Cluster) -> Result<(), Error> {
    clusters::Entity::update_many()
        .col_expr(clusters::Column::Slug, Expr::value(cluster.slug.as_str()))
        .col_expr(clusters::Column::Name, Expr::value(cluster.name.as_str()))
        .col_expr(clusters::Column::Environment, Expr::value(cluster.environment.clone()))
        .col_expr(clusters::Column::Aliases, Expr::value(encode_aliases(&cluster.aliases)?))
        .col_expr(clusters::Column::Labels, Expr::value(encode_labels(&cluster.labels)?))
        .filter(clusters::Column::Id.eq(cluster.id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Marks a cluster as deleted, and removes its executor. Returns whether it had one. The caller must remove its
/// bindings.
pub async fn delete_cluster(tx: &Tx, id: ClusterId, now: Timestamp) -> Result<bool, Error> {
    let executor = executors::delete_for_place(tx, Place::Cluster(id)).await?;
    clusters::Entity::update_many()
        .col_expr(clusters::Column::DeletedAt, Expr::value(now))
        .filter(clusters::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(executor)
}

pub(super) fn project_from_row(row: projects::Model) -> Result<Project, Error> {
    Ok(Project { id: ProjectId(row.id), slug: row.slug, name: row.name, aliases: decode_or_empty(row.aliases)? })
}

pub(super) fn environment_from_row(row: environments::Model) -> Result<Environment, Error> {
    let freeze = row.frozen_at.zip(row.frozen_by).map(|(at, by)| Freeze {
        at,
        by: MemberId(by),
        reason: row.freeze_reason.unwrap_or_default(),
    });
    Ok(Environment {
        id: EnvironmentId(row.id),
        project: ProjectId(row.project_id),
        name: row.name,
        cluster: row.cluster_id.map(ClusterId),
        freeze,
        aliases: decode_or_empty(row.aliases)?,
        labels: decode_or_empty(row.labels)?,
        counts_as: row.counts_as,
    })
}

pub(super) fn cluster_from_row(row: clusters::Model) -> Result<Cluster, Error> {
    Ok(Cluster {
        id: ClusterId(row.id),
        slug: row.slug,
        name: row.name,
        environment: row.environment,
        aliases: decode_or_empty(row.aliases)?,
        labels: decode_or_empty(row.labels)?,
        gate: decode_or_empty(row.gate)?,
    })
}

fn decode_or_empty<T: DeserializeOwned + Default>(text: Option<String>) -> Result<T, Error> {
    text.map_or_else(|| Ok(T::default()), |text| json::deserialize(&text))
}

fn encode_aliases(aliases: &[String]) -> Result<Option<String>, Error> {
    (!aliases.is_empty()).then(|| json::serialize(&aliases)).transpose()
}

fn encode_labels(labels: &Labels) -> Result<Option<String>, Error> {
    (!labels.is_empty()).then(|| json::serialize(labels)).transpose()
}
