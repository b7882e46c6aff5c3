//! Stores policies, their versions and their bindings. The modules store schedules, and read history for replays.

pub(crate) mod guards;
pub mod replay;
pub mod schedules;

use super::database::json;
use super::entities::{bindings, payloads, policies, policy_versions, requests};
use super::{MAX_ROWS_PER_STATEMENT, Tx};
use crate::{Error, OrInternal};
use governance::ids::{
    BindingId, ClusterId, EnvironmentId, MemberId, OrganizationId, ProjectId, RequestId, TemplateId,
};
use governance::payloads::payload::Payload;
use governance::policy::{Binding, ChangeSet, Mode, Place, Template};
use governance::{Action, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ActiveModelTrait, ColumnTrait, EntityTrait, ExprTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect,
    QueryTrait, Set,
};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A policy and its current version, whether archived or not.
#[derive(Clone, Debug)]
pub struct PolicyRecord {
    pub id: TemplateId,
    pub created_at: Timestamp,
    pub archived_at: Option<Timestamp>,
    pub guards_itself: bool,
    pub current: PolicyVersionRecord,
}

/// One saved version of a policy.
#[derive(Clone, Debug)]
pub struct PolicyVersionRecord {
    pub version: u32,
    pub template: Template,
    pub saved_by: MemberId,
    pub saved_at: Timestamp,
}

/// Returns an organization's active or archived policies, sorted by name. Uses two queries for any number of policies.
pub async fn list(tx: &Tx, organization: OrganizationId, archived: bool) -> Result<Vec<PolicyRecord>, Error> {
    let archived_at = policies::Column::ArchivedAt;
    let query = policies::Entity::find()
        .filter(policies::Column::OrganizationId.eq(organization.0))
        .filter(if archived { archived_at.is_not_null() } else { archived_at.is_null() });
    let current = query.clone().select_only().columns([policies::Column::Id, policies::Column::Version]).into_query();
    let key = [policy_versions::Column::PolicyId, policy_versions::Column::Version].map(Expr::col);
    let rows = policy_versions::Entity::find().filter(Expr::tuple(key).in_subquery(current)).all(&**tx).await?;
    let mut versions: BTreeMap<Uuid, policy_versions::Model> =
        rows.into_iter().map(|row| (row.policy_id, row)).collect();
    let rows = query.order_by_asc(policies::Column::Name).order_by_asc(policies::Column::Id).all(&**tx).await?;
    rows.into_iter()
        .map(|row| {
            versions
                .remove(&row.id)
                .ok_or_else(|| missing_version_error(&row))
                .and_then(|version| from_rows(&row, version))
        })
        .collect()
}

pub async fn find(tx: &Tx, organization: OrganizationId, id: TemplateId) -> Result<PolicyRecord, Error> {
    let query = policies::Entity::find_by_id(id.0).filter(policies::Column::OrganizationId.eq(organization.0));
    load_current_version(tx, query.one(&**tx).await?.ok_or(Error::NotFound(t!(errors.policy)))?).await
}

async fn load_current_version(tx: &Tx, row: policies::Model) -> Result<PolicyRecord, Error> {
    let version = policy_versions::Entity::find_by_id((row.id, row.version)).one(&**tx).await?;
    from_rows(&row, version.ok_or_else(|| missing_version_error(&row))?)
}

fn from_rows(row: &policies::Model, current: policy_versions::Model) -> Result<PolicyRecord, Error> {
    Ok(PolicyRecord {
        id: TemplateId(row.id),
        created_at: row.created_at,
        archived_at: row.archived_at,
        guards_itself: row.guards_itself,
        current: version_from_row(current)?,
    })
}

fn missing_version_error(row: &policies::Model) -> Error {
    Error::internal(format!("policy {} lacks version {}", row.id, row.version))
}

/// Returns up to `limit` versions of a policy, the newest first. With `before`, returns only older versions.
pub async fn versions(
    tx: &Tx,
    id: TemplateId,
    before: Option<u32>,
    limit: u64,
) -> Result<Vec<PolicyVersionRecord>, Error> {
    let rows = policy_versions::Entity::find()
        .filter(policy_versions::Column::PolicyId.eq(id.0))
        .apply_if(before, |rows, before| rows.filter(policy_versions::Column::Version.lt(before)))
        .order_by_desc(policy_versions::Column::Version)
        .limit(limit);
    rows.all(&**tx).await?.into_iter().map(version_from_row).collect()
}

pub async fn find_version(tx: &Tx, id: TemplateId, number: u32) -> Result<PolicyVersionRecord, Error> {
    let missing = || Error::NotFound(t!(errors.version));
    let key = (id.0, i32::try_from(number).map_err(|_| missing())?);
    version_from_row(policy_versions::Entity::find_by_id(key).one(&**tx).await?.ok_or_else(missing)?)
}

fn version_from_row(row: policy_versions::Model) -> Result<PolicyVersionRecord, Error> {
    Ok(PolicyVersionRecord {
        version: u32::try_from(row.version).or_internal()?,
        template: json::deserialize(&row.template)?,
        saved_by: MemberId(row.saved_by),
        saved_at: row.saved_at,
    })
}

/// Inserts a policy with its first version. Fails with [`Error::Conflict`] if an active policy has the same name.
pub async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    id: TemplateId,
    template: &Template,
    saved_by: MemberId,
    now: Timestamp,
) -> Result<(), Error> {
    let row = policies::ActiveModel {
        id: Set(id.0),
        organization_id: Set(organization.0),
        name: Set(template.name.clone()),
        version: Set(1),
        created_at: Set(now),
        archived_at: Set(None),
        guards_itself: Set(false),
    };
    row.insert(&**tx).await?;
    insert_version(tx, id, 1, template, saved_by, now).await
}

/// Adds a version and makes it the current one. Fails with [`Error::Conflict`] if another active policy has the same
/// name.
pub async fn save(
    tx: &Tx,
    id: TemplateId,
    version: u32,
    template: &Template,
    saved_by: MemberId,
    now: Timestamp,
) -> Result<(), Error> {
    policies::Entity::update_many()
        .col_expr(policies::Column::Name, Expr::value(template.name.clone()))
        .col_expr(policies::Column::Version, Expr::value(version))
        .filter(policies::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    insert_version(tx, id, version, template, saved_by, now).await
}

/// Archives a policy and deletes its bindings.
pub async fn archive(tx: &Tx, id: TemplateId, now: Timestamp) -> Result<(), Error> {
    bindings::Entity::delete_many().filter(bindings::Column::PolicyId.eq(id.0)).exec(&**tx).await?;
    policies::Entity::update_many()
        .col_expr(policies::Column::ArchivedAt, Expr::value(now))
        .filter(policies::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

async fn insert_version(
    tx: &Tx,
    id: TemplateId,
    version: u32,
    template: &Template,
    saved_by: MemberId,
    now: Timestamp,
) -> Result<(), Error> {
    let row = policy_versions::ActiveModel {
        policy_id: Set(id.0),
        version: Set(i32::try_from(version).or_internal()?),
        template: Set(json::serialize(template)?),
        saved_by: Set(saved_by.0),
        saved_at: Set(now),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Returns an organization's bindings, the oldest first.
pub async fn bindings(tx: &Tx, organization: OrganizationId) -> Result<Vec<Binding>, Error> {
    let rows = bindings::Entity::find()
        .filter(bindings::Column::OrganizationId.eq(organization.0))
        .order_by_asc(bindings::Column::Id);
    rows.all(&**tx).await?.iter().map(binding_from_row).collect()
}

/// Returns the bindings that were created at or before `at`, the oldest first.
pub async fn bindings_created_until(
    tx: &Tx,
    organization: OrganizationId,
    at: Timestamp,
) -> Result<Vec<Binding>, Error> {
    let rows = bindings::Entity::find()
        .filter(bindings::Column::OrganizationId.eq(organization.0))
        .filter(bindings::Column::CreatedAt.lte(at))
        .order_by_asc(bindings::Column::Id);
    rows.all(&**tx).await?.iter().map(binding_from_row).collect()
}

/// Inserts a binding. Fails with [`Error::Conflict`] if the policy is already bound to that resource.
pub async fn bind(tx: &Tx, organization: OrganizationId, binding: &Binding, now: Timestamp) -> Result<(), Error> {
    let resource = resource_id(&binding.place);
    let key = resource.map_or_else(|| organization.to_string(), |id| id.to_string());
    let row = bindings::ActiveModel {
        id: Set(binding.id.0),
        organization_id: Set(organization.0),
        policy_id: Set(binding.policy.0),
        level: Set(binding.place.scope().into_str().to_owned()),
        resource_id: Set(resource),
        resource_key: Set(key),
        mode: Set(binding.mode.into_str().to_owned()),
        created_at: Set(now),
    };
    row.insert(&**tx).await?;
    Ok(())
}

pub async fn set_mode(tx: &Tx, id: BindingId, mode: Mode) -> Result<(), Error> {
    if let Some(row) = bindings::Entity::find_by_id(id.0).one(&**tx).await? {
        let mut row = row.into_active_model();
        row.mode = Set(mode.into_str().to_owned());
        row.update(&**tx).await?;
    }
    Ok(())
}

pub async fn unbind(tx: &Tx, id: BindingId) -> Result<(), Error> {
    bindings::Entity::delete_by_id(id.0).exec(&**tx).await?;
    Ok(())
}

pub async fn unbind_all(tx: &Tx, resources: impl IntoIterator<Item = Uuid>) -> Result<(), Error> {
    bindings::Entity::delete_many().filter(bindings::Column::ResourceId.is_in(resources)).exec(&**tx).await?;
    Ok(())
}

fn binding_from_row(row: &bindings::Model) -> Result<Binding, Error> {
    let id = || row.resource_id.ok_or_else(|| Error::internal("a binding lacks its resource"));
    let place = match row.level.as_str() {
        "organization" => Place::Organization,
        "project" => Place::Project(ProjectId(id()?)),
        "cluster" => Place::Cluster(ClusterId(id()?)),
        "environment" => Place::Environment(EnvironmentId(id()?)),
        other => return Err(Error::internal(format!("unknown binding level {other}"))),
    };
    Ok(Binding {
        id: BindingId(row.id),
        policy: TemplateId(row.policy_id),
        place,
        mode: json::parse_variant(&row.mode)?,
    })
}

fn resource_id(place: &Place) -> Option<Uuid> {
    match place {
        Place::Organization => None,
        Place::Project(id) => Some(id.0),
        Place::Cluster(id) => Some(id.0),
        Place::Environment(id) => Some(id.0),
    }
}

/// Returns the policy changes that these requests propose. Skips requests for other actions.
pub async fn proposed_changes(
    tx: &Tx,
    ids: impl IntoIterator<Item = RequestId>,
) -> Result<Vec<(RequestId, ChangeSet)>, Error> {
    let ids: Vec<Uuid> = ids.into_iter().map(|id| id.0).collect();
    let mut found = Vec::new();
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let policy_requests = requests::Entity::find()
            .select_only()
            .column(requests::Column::Id)
            .filter(requests::Column::Id.is_in(ids.iter().copied()))
            .filter(requests::Column::Action.eq(Action::EnvironmentPolicyUpdate.key()));
        let payload_rows =
            payloads::Entity::find().filter(payloads::Column::RequestId.in_subquery(policy_requests.into_query()));
        for row in payload_rows.all(&**tx).await? {
            let Payload::Json { json, .. } = json::deserialize(&row.payload)? else { continue };
            // Skip payloads that an earlier release wrote in a format that is no longer supported.
            if let Ok(set) = json.read() {
                found.push((RequestId(row.request_id), set));
            }
        }
    }
    Ok(found)
}
