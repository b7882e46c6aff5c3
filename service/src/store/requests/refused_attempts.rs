//! Stores who started a job whose attempt opened no request. Each attempt of a job has the same idempotency key.

use crate::store::Tx;
use crate::store::entities::refused_attempts::{ActiveModel, Column as C, Entity};
use crate::{Caller, Error, Idempotency};
use governance::ids::MemberId;
use sea_orm::sea_query::OnConflict;
use sea_orm::{EntityTrait, Set};

/// Keeps the starter of an earlier attempt, if there is one.
pub(crate) async fn insert(tx: &Tx, caller: &Caller, key: &Idempotency, starter: MemberId) -> Result<(), Error> {
    let row = ActiveModel {
        organization_id: Set(caller.organization.0),
        caller_id: Set(caller.member.0),
        idempotency_key: Set(key.key.clone()),
        starter_id: Set(starter.0),
    };
    let keep_first = OnConflict::columns([C::OrganizationId, C::CallerId, C::IdempotencyKey]).do_nothing().to_owned();
    Entity::insert(row).on_conflict(keep_first).exec_without_returning(&**tx).await?;
    Ok(())
}

pub(crate) async fn starter(tx: &Tx, caller: &Caller, key: &Idempotency) -> Result<Option<MemberId>, Error> {
    let row = Entity::find_by_id((caller.organization.0, caller.member.0, key.key.clone())).one(&**tx).await?;
    Ok(row.map(|row| MemberId(row.starter_id)))
}
