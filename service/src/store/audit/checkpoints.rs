//! Signs and loads audit log checkpoints. The inner `Err` of a result is a row that isn't a valid checkpoint.

use crate::store::Tx;
use crate::store::entities::audit_checkpoints as table;
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::audit::{Chain, Checkpoint, Fault, FaultKind, KeyId, SigningKey};
use governance::ids::OrganizationId;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select, Set};
use table::Column as C;

/// Returns the checkpoints with a sequence in `(after, through]`, in order. Exports pass `key` to get only that key's
/// checkpoints.
pub async fn checkpoints_in_range(
    tx: &Tx,
    organization: OrganizationId,
    after: u64,
    through: u64,
    key: Option<KeyId>,
) -> Result<Result<Vec<Checkpoint>, Fault>, Error> {
    let to_i64 = |sequence: u64| i64::try_from(sequence).or_internal();
    let mut query = select_for_organization(organization)
        .filter(C::Sequence.gt(to_i64(after)?))
        .filter(C::Sequence.lte(to_i64(through)?));
    if let Some(key) = key {
        query = query.filter(C::Key.eq(key.to_string()));
    }
    let rows = query.order_by_asc(C::Sequence).order_by_asc(C::At).all(&**tx).await?;
    Ok(rows.into_iter().map(parse_checkpoint).collect())
}

/// Returns the checkpoint with the highest sequence.
pub async fn latest_checkpoint(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Result<Option<Checkpoint>, Fault>, Error> {
    let newest = select_for_organization(organization)
        .order_by_desc(C::Sequence)
        .order_by_desc(C::At)
        .limit(1)
        .one(&**tx)
        .await?;
    Ok(newest.map(parse_checkpoint).transpose())
}

/// Returns the latest checkpoint that `key` signed at or before sequence `through`.
pub async fn latest_checkpoint_by_key(
    tx: &Tx,
    organization: OrganizationId,
    key: KeyId,
    through: u64,
) -> Result<Result<Option<Checkpoint>, Fault>, Error> {
    let through = i64::try_from(through).or_internal()?;
    let newest =
        select_for_organization(organization).filter(C::Key.eq(key.to_string())).filter(C::Sequence.lte(through));
    Ok(newest.order_by_desc(C::Sequence).limit(1).one(&**tx).await?.map(parse_checkpoint).transpose())
}

/// Whether any organization has a checkpoint.
pub async fn has_any_checkpoint(tx: &Tx) -> Result<bool, Error> {
    let one: Option<i64> =
        table::Entity::find().select_only().column(C::Sequence).limit(1).into_tuple().one(&**tx).await?;
    Ok(one.is_some())
}

/// Signs and stores a checkpoint at the head of a verified chain. An existing checkpoint by the same key isn't
/// overwritten.
pub async fn sign(tx: &Tx, chain: &Chain, key: &SigningKey, now: Timestamp) -> Result<Checkpoint, Error> {
    let (organization, sequence) = (chain.organization(), chain.sequence());
    let id = (organization.0, i64::try_from(sequence).or_internal()?, key.public().id().to_string());
    if let Some(Ok(existing)) = table::Entity::find_by_id(id).one(&**tx).await?.map(parse_checkpoint)
        && existing.hash == chain.hash()
    {
        return Ok(existing);
    }
    let signed = Checkpoint::sign(organization, sequence, chain.hash(), truncate_to_micros(now), key);
    let row = table::ActiveModel {
        organization_id: Set(organization.0),
        sequence: Set(i64::try_from(sequence).or_internal()?),
        hash: Set(signed.hash.to_string()),
        at: Set(signed.at),
        key: Set(signed.key.to_string()),
        signature: Set(signed.signature.to_string()),
    };
    // Another process can sign the same checkpoint concurrently.
    let ignore_duplicate = OnConflict::columns([C::OrganizationId, C::Sequence, C::Key]).do_nothing().to_owned();
    table::Entity::insert(row).on_conflict(ignore_duplicate).exec_without_returning(&**tx).await?;
    Ok(signed)
}

/// Truncates a time to the databases' precision, because a signed time must read back unchanged.
fn truncate_to_micros(at: Timestamp) -> Timestamp {
    chrono::SubsecRound::trunc_subsecs(at, 6)
}

fn select_for_organization(organization: OrganizationId) -> Select<table::Entity> {
    table::Entity::find().filter(C::OrganizationId.eq(organization.0))
}

fn parse_checkpoint(row: table::Model) -> Result<Checkpoint, Fault> {
    let sequence = u64::try_from(row.sequence).unwrap_or_default();
    let read = || {
        Some(Checkpoint {
            organization: OrganizationId(row.organization_id),
            sequence,
            hash: row.hash.parse().ok()?,
            at: row.at,
            key: row.key.parse().ok()?,
            signature: row.signature.parse().ok()?,
        })
    };
    read().ok_or_else(|| {
        let message = t!(audit.checkpoint_unreadable, sequence);
        Fault { sequence, kind: FaultKind::ForgedCheckpoint, description: message }
    })
}
