//! Stores executors and their signing secrets.

use super::executions;
use super::signing::SigningSecrets;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::executors as rows;
use crate::store::organization::facts::snapshot;
use crate::{Error, OrInternal};
use governance::delivery::execution::{self, ExecutorRoute};
use governance::ids::{ClusterId, ExecutorId, OrganizationId, ProjectId};
use governance::request::Request;
use governance::wire::executors::ExecutorRef;
use governance::{Action, Place, Resources, Target, Timestamp};
use messages::outgoing::Endpoint;
use rows::Column as C;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeSet;

/// A stored executor: a webhook that runs approved requests.
#[derive(Clone, Debug)]
pub struct Executor {
    pub id: ExecutorId,
    pub organization: OrganizationId,
    /// The executor's project or cluster.
    pub place: Place,
    pub url: String,
    /// The actions that the executor runs. Empty means all actions that requesters would otherwise run.
    pub actions: BTreeSet<Action>,
    pub secrets: SigningSecrets,
    /// The time limit for reporting a result.
    pub limit_minutes: u32,
    pub enabled: bool,
    pub created_at: Timestamp,
}

impl Executor {
    /// Returns the resource and actions that the executor is responsible for.
    pub fn route(&self) -> ExecutorRoute {
        ExecutorRoute { id: self.id, place: self.place, actions: self.actions.clone(), enabled: self.enabled }
    }

    /// Returns a reference that identifies the executor to members who can't see its settings.
    pub fn to_ref(&self, resources: &Resources) -> ExecutorRef {
        ExecutorRef { id: Some(self.id), of: self.place.describe(resources), host: self.host() }
    }

    /// Returns the URL's host. The rest of the URL can contain a secret.
    pub fn host(&self) -> String {
        let endpoint: Option<Endpoint> = self.url.parse().ok();
        endpoint.map_or_else(String::new, |endpoint| endpoint.host().to_owned())
    }
}

/// Finds the executor that is responsible for a request.
pub fn find_for_request<'a>(
    executors: &'a [Executor],
    request: &Request,
    resources: &Resources,
) -> Option<&'a Executor> {
    find_for_action(executors, request.action, &request.target, resources).filter(|_| request.admission.is_none())
}

/// Finds the executor that is responsible for an action on a target.
pub fn find_for_action<'a>(
    executors: &'a [Executor],
    action: Action,
    target: &Target,
    resources: &Resources,
) -> Option<&'a Executor> {
    let routes: Vec<ExecutorRoute> = executors.iter().map(Executor::route).collect();
    let found = execution::find_executor(&routes, action, target, resources)?;
    executors.iter().find(|executor| executor.id == found.id)
}

fn from_row(tx: &Tx, row: rows::Model) -> Result<Executor, Error> {
    let place = match (row.project_id, row.cluster_id) {
        (Some(id), _) => Place::Project(ProjectId(id)),
        (None, Some(id)) => Place::Cluster(ClusterId(id)),
        (None, None) => return Err(Error::internal("a stored executor has neither a project nor a cluster")),
    };
    Ok(Executor {
        id: ExecutorId(row.id),
        organization: OrganizationId(row.organization_id),
        place,
        url: tx.open(&row.url)?,
        actions: json::deserialize(&row.actions)?,
        secrets: SigningSecrets::from_columns(tx, &row.secret, row.previous_secret.as_ref(), row.previous_until)?,
        limit_minutes: row.limit_minutes.unsigned_abs(),
        enabled: row.enabled,
        created_at: row.created_at,
    })
}

fn to_row(tx: &Tx, executor: &Executor) -> Result<rows::Model, Error> {
    let (secret, previous_secret, previous_until) = executor.secrets.to_columns(tx)?;
    let (project_id, cluster_id) = match executor.place {
        Place::Project(id) => (Some(id.0), None),
        Place::Cluster(id) => (None, Some(id.0)),
        Place::Organization | Place::Environment(_) => {
            return Err(Error::internal("an executor must belong to a project or a cluster"));
        }
    };
    Ok(rows::Model {
        id: executor.id.0,
        organization_id: executor.organization.0,
        project_id,
        cluster_id,
        url: tx.seal(&executor.url)?,
        actions: json::serialize(&executor.actions)?,
        secret,
        previous_secret,
        previous_until,
        limit_minutes: i32::try_from(executor.limit_minutes).or_internal()?,
        enabled: executor.enabled,
        created_at: executor.created_at,
    })
}

/// Inserts an executor. Fails with [`Error::Conflict`] if the project or cluster already has one.
pub async fn insert(tx: &Tx, executor: &Executor) -> Result<(), Error> {
    to_row(tx, executor)?.into_active_model().insert(&**tx).await?;
    Ok(())
}

/// Saves an existing executor. Call [`lock`] first.
pub async fn update(tx: &Tx, executor: &Executor) -> Result<(), Error> {
    to_row(tx, executor)?.into_active_model().reset_all().update(&**tx).await?;
    Ok(())
}

/// Deletes an executor. Its executions remain, without an executor.
pub async fn delete(tx: &Tx, id: ExecutorId) -> Result<(), Error> {
    rows::Entity::delete_by_id(id.0).exec(&**tx).await?;
    Ok(())
}

/// Deletes the executor of a deleted project or cluster, and returns whether there was one. Its unclaimed executions
/// are withdrawn, so that requesters can run those requests.
pub(in crate::store) async fn delete_for_place(tx: &Tx, place: Place) -> Result<bool, Error> {
    let at_place = match place {
        Place::Project(id) => C::ProjectId.eq(id.0),
        Place::Cluster(id) => C::ClusterId.eq(id.0),
        Place::Organization | Place::Environment(_) => return Ok(false),
    };
    let Some(row) = rows::Entity::find().filter(at_place).lock_exclusive().one(&**tx).await? else { return Ok(false) };
    let id = ExecutorId(row.id);
    executions::withdraw_all(tx, id).await?;
    delete(tx, id).await?;
    Ok(true)
}

/// Returns an organization's executors from the cache, oldest first.
pub async fn list(tx: &Tx, organization: OrganizationId) -> Result<Vec<Executor>, Error> {
    Ok(snapshot(tx, organization).await?.facts.executors.clone())
}

/// Like [`list`], but bypasses the cache.
pub(in crate::store) async fn read_all(tx: &Tx, organization: OrganizationId) -> Result<Vec<Executor>, Error> {
    let query = rows::Entity::find().filter(C::OrganizationId.eq(organization.0)).order_by_asc(C::Id);
    query.all(&**tx).await?.into_iter().map(|row| from_row(tx, row)).collect()
}

pub async fn get(tx: &Tx, organization: OrganizationId, id: ExecutorId) -> Result<Executor, Error> {
    let query = rows::Entity::find_by_id(id.0).filter(C::OrganizationId.eq(organization.0));
    from_row(tx, query.one(&**tx).await?.ok_or(Error::NotFound(t!(errors.executor)))?)
}

/// Loads an executor and locks it for update.
pub async fn lock(tx: &Tx, organization: OrganizationId, id: ExecutorId) -> Result<Executor, Error> {
    let query = rows::Entity::find_by_id(id.0).filter(C::OrganizationId.eq(organization.0));
    from_row(tx, query.lock_exclusive().one(&**tx).await?.ok_or(Error::NotFound(t!(errors.executor)))?)
}

/// Finds an executor, unless it has been deleted or disabled.
pub async fn find_enabled(tx: &Tx, id: Option<ExecutorId>) -> Result<Option<Executor>, Error> {
    let Some(id) = id else { return Ok(None) };
    let query = rows::Entity::find_by_id(id.0).filter(C::Enabled.eq(true));
    query.one(&**tx).await?.map(|row| from_row(tx, row)).transpose()
}
