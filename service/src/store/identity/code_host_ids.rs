//! Stores the account id that each GitHub or GitLab account name had in the first CI ID token that contained it.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::code_host_ids::{Column as C, Entity, Model};
use governance::Timestamp;
use governance::delivery::pipelines::{NameKind, NamedId, TrustedPipeline};
use governance::ids::OrganizationId;
use governance::reporting::erasure::Person;
use governance::wire::service_accounts::CodeHostIdView;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, Select};
use uuid::Uuid;

const fn kind_to_str(kind: NameKind) -> &'static str {
    match kind {
        NameKind::Owner => "owner",
        NameKind::Actor => "actor",
    }
}

fn select(organization: OrganizationId) -> Select<Entity> {
    Entity::find().filter(C::OrganizationId.eq(organization.0))
}

fn view_from_row(row: Model) -> Result<CodeHostIdView, Error> {
    Ok(CodeHostIdView {
        id: row.id,
        host: json::parse_variant(&row.host)?,
        issuer: row.issuer,
        kind: json::parse_variant(&row.kind)?,
        name: row.name,
        host_id: row.host_id,
        first_seen_at: row.first_seen_at,
    })
}

/// Stores the id of a name unless one is already stored, and returns the stored id. If two jobs race, the first wins.
pub async fn pin(
    tx: &Tx,
    organization: OrganizationId,
    pipeline: &TrustedPipeline,
    named: &NamedId,
    now: Timestamp,
) -> Result<Option<String>, Error> {
    if let Some(host_id) = &named.id {
        let row = Model {
            id: Uuid::now_v7(),
            organization_id: organization.0,
            host: pipeline.host.into_str().to_owned(),
            issuer: pipeline.issuer.clone(),
            kind: kind_to_str(named.kind).to_owned(),
            name: named.name.clone(),
            host_id: host_id.clone(),
            first_seen_at: now,
        };
        let keep_existing =
            OnConflict::columns([C::OrganizationId, C::Issuer, C::Kind, C::Name]).do_nothing().to_owned();
        Entity::insert(row.into_active_model()).on_conflict(keep_existing).exec_without_returning(&**tx).await?;
    }
    let query = select(organization).filter(C::Issuer.eq(&pipeline.issuer)).filter(C::Kind.eq(kind_to_str(named.kind)));
    Ok(query.filter(C::Name.eq(&named.name)).one(&**tx).await?.map(|row| row.host_id))
}

pub async fn list(tx: &Tx, organization: OrganizationId) -> Result<Vec<CodeHostIdView>, Error> {
    select(organization).all(&**tx).await?.into_iter().map(view_from_row).collect()
}

/// Deletes a pinned id and returns it.
pub async fn delete(tx: &Tx, organization: OrganizationId, id: Uuid) -> Result<CodeHostIdView, Error> {
    let row = select(organization).filter(C::Id.eq(id)).one(&**tx).await?;
    let row = row.ok_or(Error::NotFound(t!(errors.code_host_id)))?;
    Entity::delete_by_id(id).exec(&**tx).await?;
    view_from_row(row)
}

/// Deletes the ids that were pinned to a person's usernames when they started CI jobs.
pub(in crate::store) async fn erase(tx: &Tx, organization: OrganizationId, person: &Person) -> Result<(), Error> {
    for row in select(organization).filter(C::Kind.eq(kind_to_str(NameKind::Actor))).all(&**tx).await? {
        if person.is_job_starter(&format!("{}:{}", row.host, row.name)) {
            Entity::delete_by_id(row.id).exec(&**tx).await?;
        }
    }
    Ok(())
}
