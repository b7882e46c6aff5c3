//! The facts that decisions are taken on.

mod reading;
mod snapshot;

pub use snapshot::{CachedFacts, Snapshot, read, snapshot};
pub(in crate::store) use snapshot::{OptOuts, opt_outs, snapshot_for_change};

use super::entities::organizations;
use super::{Tx, json};
use crate::{Error, OrInternal};
use chrono::TimeDelta;
use governance::break_glass::{Limits, Sessions};
use governance::ids::OrganizationId;
use governance::{Directory, Facts, PolicySet, Roster, Settings, Shared};

/// Everything that decisions about one organization are taken on.
///
/// # Errors
/// The organization does not exist.
pub async fn load(tx: &Tx, organization: OrganizationId) -> Result<Facts, Error> {
    of(&snapshot(tx, organization).await?)
}

/// The same for a change: what is read stays as it is until the transaction ends.
///
/// # Errors
/// As [`load`].
pub async fn load_for_change(tx: &Tx, organization: OrganizationId) -> Result<Facts, Error> {
    of(&snapshot_for_change(tx, organization).await?)
}

/// The same for a change of requests alone: what follows in the transaction sees the same facts without reading them, until
/// [`Tx::release_snapshots`]. Call it before the transaction writes anything.
///
/// # Errors
/// As [`load`].
pub async fn hold_for_change(tx: &Tx, organization: OrganizationId) -> Result<Facts, Error> {
    let snapshot = match tx.locked_snapshot(organization) {
        Some(snapshot) => snapshot.clone(),
        None => snapshot_for_change(tx, organization).await?,
    };
    tx.hold_snapshot(&snapshot);
    of(&snapshot)
}

fn of(Snapshot { row, facts }: &Snapshot) -> Result<Facts, Error> {
    Ok(Facts {
        settings: settings_of(row)?,
        roster: facts.roster.clone(),
        directory: facts.directory.clone(),
        policies: facts.policies.clone(),
        sessions: Sessions::new(facts.sessions.clone(), row.event_at),
    })
}

/// An organization's settings.
///
/// # Errors
/// The organization does not exist.
pub async fn settings(tx: &Tx, organization: OrganizationId) -> Result<Settings, Error> {
    settings_of(&snapshot(tx, organization).await?.row)
}

/// The break-glass sessions of an organization whose end is not written down yet, with the time of its newest
/// event: for what looks at nothing else.
///
/// # Errors
/// The organization does not exist.
pub async fn sessions(tx: &Tx, organization: OrganizationId) -> Result<Sessions, Error> {
    let Snapshot { row, facts } = snapshot(tx, organization).await?;
    Ok(Sessions::new(facts.sessions.clone(), row.event_at))
}

/// Everyone of an organization.
///
/// # Errors
/// The organization does not exist.
pub async fn roster(tx: &Tx, organization: OrganizationId) -> Result<Roster, Error> {
    Ok(snapshot(tx, organization).await?.facts.roster.clone())
}

/// The resources of an organization that are not deleted.
///
/// # Errors
/// The organization does not exist.
pub async fn directory(tx: &Tx, organization: OrganizationId) -> Result<Directory, Error> {
    Ok(snapshot(tx, organization).await?.facts.directory.clone())
}

/// The templates that can gate, each in its current version, and their bindings.
///
/// # Errors
/// The organization does not exist.
pub async fn policy_set(tx: &Tx, organization: OrganizationId) -> Result<Shared<PolicySet>, Error> {
    Ok(snapshot(tx, organization).await?.facts.policies.clone())
}

fn settings_of(row: &organizations::Model) -> Result<Settings, Error> {
    Ok(Settings {
        timezone: row.timezone.parse().map_err(|_| Error::internal("unknown time zone in the database"))?,
        request_ttl: TimeDelta::seconds(row.request_ttl_seconds),
        approval_ttl: TimeDelta::seconds(row.approval_ttl_seconds),
        superseding: json::word(&row.superseding)?,
        break_glass: Limits {
            shortest: TimeDelta::seconds(row.session_shortest_seconds),
            longest: TimeDelta::seconds(row.session_longest_seconds),
            pause: TimeDelta::seconds(row.session_pause_seconds),
            a_month: u32::try_from(row.sessions_a_month).or_internal()?,
            review_due: TimeDelta::seconds(row.review_due_seconds),
            review_blocks: row.review_blocks,
            require_step_up: row.session_step_up,
        },
    })
}
