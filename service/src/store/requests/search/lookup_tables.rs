//! Maintains the lookup tables for request searches: a request's resources, the policies that matched it and, while
//! it's stored as pending, its enforced policies. They are written in the request's transaction.

use crate::store::Tx;
use crate::store::entities::{pending_policies, request_places, request_policies};
use crate::{Error, OrInternal};
use governance::ids::{OrganizationId, TemplateId};
use governance::organization::resources::Resources;
use governance::policy::Place;
use governance::reporting::evidence::{environment_name_id, environment_names};
use governance::request::{Request, StateName};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, Set};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Inserts the lookup rows of a new request.
pub async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    resources: &Resources,
) -> Result<(), Error> {
    insert_places(tx, organization, request, request.places(resources), resources).await?;
    insert_matched(tx, request).await?;
    insert_pending(tx, organization, request).await
}

/// Indexes a request under these places, and under the names of its environments.
pub async fn insert_places(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    places: impl IntoIterator<Item = Place>,
    resources: &Resources,
) -> Result<(), Error> {
    let number = i64::try_from(request.number).or_internal()?;
    let names = environment_names(request, resources).into_iter().map(|name| environment_name_id(organization, &name));
    let ids: BTreeSet<Uuid> = places.into_iter().filter_map(Place::id).chain(names).collect();
    let places = ids.into_iter().map(|id| request_places::ActiveModel {
        request_id: Set(request.id.0),
        resource_id: Set(id),
        number: Set(number),
    });
    let places: Vec<_> = places.collect();
    if !places.is_empty() {
        tx.write_later(request_places::Entity::insert_many(places).on_conflict_do_nothing()).await?;
    }
    Ok(())
}

/// Whether any request was opened for an environment of this name, which can have been renamed or deleted since.
pub async fn has_environment_name(tx: &Tx, organization: OrganizationId, name: &str) -> Result<bool, Error> {
    let named = request_places::Column::ResourceId.eq(environment_name_id(organization, name));
    Ok(request_places::Entity::find().filter(named).one(&**tx).await?.is_some())
}

/// Updates the lookup rows of a changed request.
pub async fn update(tx: &Tx, organization: OrganizationId, before: &Request, after: &Request) -> Result<(), Error> {
    if matched_policy_ids(before) != matched_policy_ids(after) {
        let old = request_policies::Entity::delete_many();
        tx.write_later(old.filter(request_policies::Column::RequestId.eq(after.id.0))).await?;
        insert_matched(tx, after).await?;
    }
    if pending_policy_versions(before)? != pending_policy_versions(after)? {
        let old = pending_policies::Entity::delete_many();
        tx.write_later(old.filter(pending_policies::Column::RequestId.eq(after.id.0))).await?;
        insert_pending(tx, organization, after).await?;
    }
    Ok(())
}

fn matched_policy_ids(request: &Request) -> BTreeSet<TemplateId> {
    request.matched.iter().map(|matched| matched.policy.id).collect()
}

fn pending_policy_versions(request: &Request) -> Result<BTreeSet<(TemplateId, i32)>, Error> {
    if request.state.name() != StateName::Pending {
        return Ok(BTreeSet::new());
    }
    let id_and_version = |policy: &governance::Policy| Ok((policy.id, i32::try_from(policy.version).or_internal()?));
    request.enforced().map(|matched| id_and_version(&matched.policy)).collect()
}

async fn insert_matched(tx: &Tx, request: &Request) -> Result<(), Error> {
    let number = i64::try_from(request.number).or_internal()?;
    let rows = matched_policy_ids(request).into_iter().map(|policy| request_policies::ActiveModel {
        request_id: Set(request.id.0),
        policy_id: Set(policy.0),
        number: Set(number),
    });
    let rows: Vec<_> = rows.collect();
    if !rows.is_empty() {
        tx.write_later(request_policies::Entity::insert_many(rows)).await?;
    }
    Ok(())
}

async fn insert_pending(tx: &Tx, organization: OrganizationId, request: &Request) -> Result<(), Error> {
    let rows = pending_policy_versions(request)?.into_iter().map(|(policy, version)| pending_policies::ActiveModel {
        request_id: Set(request.id.0),
        policy_id: Set(policy.0),
        version: Set(version),
        organization_id: Set(organization.0),
    });
    let rows: Vec<_> = rows.collect();
    if !rows.is_empty() {
        tx.write_later(pending_policies::Entity::insert_many(rows)).await?;
    }
    Ok(())
}
