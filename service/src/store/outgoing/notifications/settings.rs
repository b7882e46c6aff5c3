//! Stores members' notification preferences: muted kinds, email opt-outs and quiet hours.

use crate::store::Tx;
use crate::store::entities::{muted_notifications as muted, quiet_hours, unmailed_notifications as unmailed};
use crate::store::organization::facts::{OptOuts, group_opt_outs, snapshot};
use crate::{Caller, Error, OrInternal};
use governance::event::{NotificationKind, QuietHours};
use governance::ids::{MemberId, OrganizationId};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, Set};
use std::collections::BTreeSet;

pub async fn members_who_muted(
    tx: &Tx,
    organization: OrganizationId,
    kind: NotificationKind,
) -> Result<BTreeSet<MemberId>, Error> {
    Ok(snapshot(tx, organization).await?.facts.muted.get(&kind).cloned().unwrap_or_default())
}

pub(in crate::store) async fn load_muted(tx: &Tx, organization: OrganizationId) -> Result<OptOuts, Error> {
    let rows = muted::Entity::find().filter(muted::Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    Ok(group_opt_outs(rows.into_iter().map(|row| (row.member_id, row.kind))))
}

pub async fn muted_kinds(tx: &Tx, caller: &Caller) -> Result<BTreeSet<NotificationKind>, Error> {
    let rows = muted::Entity::find().filter(muted::Column::MemberId.eq(caller.member.0)).all(&**tx).await?;
    Ok(rows.into_iter().filter_map(|row| row.kind.parse().ok()).collect())
}

/// Replaces the kinds that the caller has muted.
pub async fn set_muted(tx: &Tx, caller: &Caller, kinds: &BTreeSet<NotificationKind>) -> Result<(), Error> {
    muted::Entity::delete_many().filter(muted::Column::MemberId.eq(caller.member.0)).exec(&**tx).await?;
    let rows = kinds.iter().map(|kind| muted::ActiveModel {
        organization_id: Set(caller.organization.0),
        member_id: Set(caller.member.0),
        kind: Set(kind.into_str().to_owned()),
    });
    let rows: Vec<_> = rows.collect();
    if !rows.is_empty() {
        muted::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Returns the kinds that a member doesn't want by email.
pub async fn email_opt_outs(tx: &Tx, member: MemberId) -> Result<BTreeSet<NotificationKind>, Error> {
    let rows = unmailed::Entity::find().filter(unmailed::Column::MemberId.eq(member.0)).all(&**tx).await?;
    Ok(rows.into_iter().filter_map(|row| row.kind.parse().ok()).collect())
}

/// Replaces the kinds that the caller doesn't want by email.
pub async fn set_email_opt_outs(tx: &Tx, caller: &Caller, kinds: &BTreeSet<NotificationKind>) -> Result<(), Error> {
    unmailed::Entity::delete_many().filter(unmailed::Column::MemberId.eq(caller.member.0)).exec(&**tx).await?;
    let rows = kinds.iter().map(|kind| unmailed::ActiveModel {
        organization_id: Set(caller.organization.0),
        member_id: Set(caller.member.0),
        kind: Set(kind.into_str().to_owned()),
    });
    let rows: Vec<_> = rows.collect();
    if !rows.is_empty() {
        unmailed::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Returns the hours in which a member doesn't want email.
pub async fn load_quiet_hours(tx: &Tx, member: MemberId) -> Result<Option<QuietHours>, Error> {
    let Some(row) = quiet_hours::Entity::find_by_id(member.0).one(&**tx).await? else { return Ok(None) };
    let hour = |hour: i32| u8::try_from(hour).or_internal();
    let zone = row.timezone.parse().or_internal()?;
    let hours = QuietHours::new("quietHours", hour(row.from_hour)?, hour(row.to_hour)?, zone);
    hours.map(Some).map_err(|errors| Error::internal(format!("invalid stored quiet hours: {errors:?}")))
}

pub async fn set_quiet_hours(tx: &Tx, caller: &Caller, hours: Option<&QuietHours>) -> Result<(), Error> {
    quiet_hours::Entity::delete_by_id(caller.member.0).exec(&**tx).await?;
    if let Some(hours) = hours {
        let row = quiet_hours::ActiveModel {
            member_id: Set(caller.member.0),
            organization_id: Set(caller.organization.0),
            from_hour: Set(hours.from().into()),
            to_hour: Set(hours.to().into()),
            timezone: Set(hours.zone().name().to_owned()),
        };
        quiet_hours::Entity::insert(row).exec_without_returning(&**tx).await?;
    }
    Ok(())
}
