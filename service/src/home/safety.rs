//! The last steps of the setup, which make an organization safe to rely on.

use super::setup_progress::SETUP_PERMISSIONS;
use crate::directory::begin_read;
use crate::store::organization::{facts, first_approval};
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::Permission;
use governance::ids::MemberId;
use governance::organization::people::Roster;

/// An older organization has made its choices.
const SETUP_PERIOD: TimeDelta = TimeDelta::days(30);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Safety {
    /// Whether email, Slack or a webhook is set up.
    pub notifies: bool,
    /// Whether someone can use break-glass, and someone else can review each such person's use.
    pub has_break_glass: bool,
}

/// Returns `None` if the caller can't do the setup, or once the organization has its first approval and is 30 days old.
#[operation]
pub async fn safety(system: &System, caller: &Caller) -> Result<Option<Safety>, Error> {
    let tx = begin_read(system, caller).await?;
    let permissions = tx.permissions(caller).await?;
    if !SETUP_PERMISSIONS.iter().any(|needed| permissions.contains(needed)) {
        return Ok(None);
    }
    let snapshot = facts::snapshot(&tx, caller.organization).await?;
    if system.now() - snapshot.created_at() > SETUP_PERIOD && first_approval::exists(&tx, caller.organization).await? {
        return Ok(None);
    }
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let roster = &facts.roster;
    let holders = Vec::from_iter(people_with(Permission::BreakGlassInitiate, roster));
    let reviewers = Vec::from_iter(people_with(Permission::BreakGlassReview, roster).take(2));
    let has_reviewer = |holder: &MemberId| reviewers.iter().any(|reviewer| reviewer != holder);
    Ok(Some(Safety {
        notifies: system.mail_from().is_some() || snapshot.sends_messages(),
        has_break_glass: !holders.is_empty() && holders.iter().all(has_reviewer),
    }))
}

fn people_with(permission: Permission, roster: &Roster) -> impl Iterator<Item = MemberId> {
    let all = roster.members().map(|member| member.id);
    all.filter(move |id| roster.has_permission(*id, permission) && roster.duplicate_of(*id).is_none())
}
