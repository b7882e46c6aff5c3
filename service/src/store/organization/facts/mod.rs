//! Loads an organization's [`Facts`]: the settings, members, resources, policies and break-glass sessions that
//! decisions depend on.

mod queries;
mod snapshot;

pub use snapshot::{CachedFacts, Snapshot, load_uncached, snapshot};
pub(in crate::store) use snapshot::{OptOuts, group_opt_outs, snapshot_for_change};

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::organizations;
use crate::{Error, OrInternal};
use chrono::TimeDelta;
use governance::break_glass::{Limits, Sessions};
use governance::ids::OrganizationId;
use governance::{Action, Facts, PolicySet, Resources, Roster, Settings, Shared};

/// Loads an organization's facts, from the cache if it's current.
pub async fn load(tx: &Tx, organization: OrganizationId) -> Result<Facts, Error> {
    facts_from_snapshot(&snapshot(tx, organization).await?)
}

/// Like [`load`], but locks the organization, so that no one else changes the facts until the transaction ends.
pub async fn load_for_change(tx: &Tx, organization: OrganizationId) -> Result<Facts, Error> {
    facts_from_snapshot(&snapshot_for_change(tx, organization).await?)
}

/// Like [`load_for_change`], for transactions that only change requests. Pins the facts: later reads in the transaction
/// reuse them without a query, until [`Tx::clear_snapshots`]. Call this function before the first write.
pub async fn load_and_pin_for_change(tx: &Tx, organization: OrganizationId) -> Result<Facts, Error> {
    let snapshot = match tx.locked_snapshot(organization) {
        Some(snapshot) => snapshot.clone(),
        None => snapshot_for_change(tx, organization).await?,
    };
    tx.cache_snapshot(&snapshot);
    facts_from_snapshot(&snapshot)
}

/// Like [`load`], with the deleted resources that a change of policies depends on.
pub(crate) async fn load_with_deleted(tx: &Tx, organization: OrganizationId) -> Result<Facts, Error> {
    add_deleted_for(tx, organization, Action::EnvironmentPolicyUpdate, load(tx, organization).await?).await
}

/// Adds the deleted resources, if the policies of `action` depend on them. They aren't cached, because old previews
/// would slow down every change of the facts.
#[boxed]
pub(crate) async fn add_deleted_for(
    tx: &Tx,
    organization: OrganizationId,
    action: Action,
    mut facts: Facts,
) -> Result<Facts, Error> {
    if facts.resources.lacks_deleted_for(action) {
        facts.resources = facts.resources.with_deleted(queries::load_deleted(tx, organization).await?);
    }
    Ok(facts)
}

fn facts_from_snapshot(Snapshot { row, facts }: &Snapshot) -> Result<Facts, Error> {
    Ok(Facts {
        settings: settings_from_row(row)?,
        roster: facts.roster.clone(),
        resources: facts.resources.clone(),
        policies: facts.policies.clone(),
        sessions: Sessions::new(facts.sessions.clone(), row.event_at),
    })
}

pub async fn settings(tx: &Tx, organization: OrganizationId) -> Result<Settings, Error> {
    settings_from_row(&snapshot(tx, organization).await?.row)
}

/// Returns the break-glass sessions whose end isn't recorded yet, with the time of the newest event. Use it if you need
/// no other facts.
pub async fn sessions(tx: &Tx, organization: OrganizationId) -> Result<Sessions, Error> {
    let Snapshot { row, facts } = snapshot(tx, organization).await?;
    Ok(Sessions::new(facts.sessions.clone(), row.event_at))
}

/// Returns an organization's members, teams and roles.
pub async fn roster(tx: &Tx, organization: OrganizationId) -> Result<Roster, Error> {
    Ok(snapshot(tx, organization).await?.facts.roster.clone())
}

/// Returns an organization's resources, except deleted ones.
pub async fn resources(tx: &Tx, organization: OrganizationId) -> Result<Resources, Error> {
    Ok(snapshot(tx, organization).await?.facts.resources.clone())
}

/// Returns the current version of each unarchived policy, and the bindings.
pub async fn policy_set(tx: &Tx, organization: OrganizationId) -> Result<Shared<PolicySet>, Error> {
    Ok(snapshot(tx, organization).await?.facts.policies.clone())
}

fn settings_from_row(row: &organizations::Model) -> Result<Settings, Error> {
    Ok(Settings {
        timezone: row.timezone.parse().or_internal_in("unknown time zone in the database")?,
        request_ttl: TimeDelta::seconds(row.request_ttl_seconds),
        approval_ttl: TimeDelta::seconds(row.approval_ttl_seconds),
        superseding: json::parse_variant(&row.superseding)?,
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
