//! Computes the impact of a membership change before it's stored.
//!
//! Removing someone from a team, a role or the organization can make policies and pending requests impossible to
//! satisfy. Such a change fails with [`Error::Unconfirmed`], which describes the impact, until the caller confirms the
//! impact's digest. If the impact has changed by then, the change fails again.

use crate::store::cache::open_requests::look_or_read;
use crate::store::search::{self, Criteria, Order, States};
use crate::store::{Tx, break_glass, facts};
use crate::{Caller, Error, System};
use governance::ids::MemberId;
use governance::impact::{ExpiringRequest, Impact, ReopenedRequest, expiring, impact, reopened, takes};
use governance::payload::Digest;
use governance::people::{Member, OrgRole, Roster};
use governance::{PolicySet, StateName};

const BATCH: usize = 500;

/// Fails with [`Error::Unconfirmed`] if the change makes something impossible to satisfy and `confirmed` isn't the
/// digest of that impact.
pub(super) async fn confirmed(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    (before, after): (&Roster, &Roster),
    confirmed: Option<Digest>,
) -> Result<(), Error> {
    if !takes(before, after) {
        return Ok(());
    }
    let found = of(tx, system, caller, before, after).await?;
    if found.is_empty() || confirmed == Some(found.digest()) { Ok(()) } else { Err(Error::Unconfirmed(found)) }
}

/// Returns the policies and requests that become impossible to satisfy if the roster changes from `before` to `after`.
pub(crate) async fn of(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    before: &Roster,
    after: &Roster,
) -> Result<Impact, Error> {
    let policies = facts::policy_set(tx, caller.organization).await?;
    let mut found = impact(before, after, &policies, &[]);
    let (organization, now) = (caller.organization, system.now());
    let blocked = look_or_read(tx, organization, |all| all.newly_blocked(before, after, now)).await?;
    let pending = Criteria { states: States::Pending, ..Criteria::default() };
    for ids in blocked.chunks(BATCH) {
        let batch = search::find_few(tx, organization, &pending, ids, Order::Oldest, now).await?;
        found.requests.extend(impact(before, after, &PolicySet::default(), &batch).requests);
    }
    Ok(found)
}

/// Returns the approved requests that the roster change sends back to pending, oldest first.
pub(super) async fn reopened_requests(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    before: &Roster,
    after: &Roster,
) -> Result<Vec<ReopenedRequest>, Error> {
    let (organization, now) = (caller.organization, system.now());
    let candidates = look_or_read(tx, organization, |all| {
        let approved = all.iter().filter(|request| request.is(StateName::Approved, now));
        approved.map(|request| request.id).collect::<Vec<_>>()
    })
    .await?;
    let approved = Criteria { states: States::Only(StateName::Approved), ..Criteria::default() };
    let mut found = Vec::new();
    for ids in candidates.chunks(BATCH) {
        let batch = search::find_few(tx, organization, &approved, ids, Order::Oldest, now).await?;
        found.extend(reopened(before, after, &batch));
    }
    Ok(found)
}

/// Returns the approved requests that expire if this member's break-glass session ends, oldest first.
pub(super) async fn expiring_requests(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    holder: MemberId,
) -> Result<Vec<ExpiringRequest>, Error> {
    let (organization, now) = (caller.organization, system.now());
    let approved = Criteria { states: States::Only(StateName::Approved), ..Criteria::default() };
    let mut sessions = break_glass::unended(tx, organization).await?;
    sessions.retain(|session| session.holder == holder);
    let mut found = Vec::new();
    for session in sessions {
        let bypassed = break_glass::bypassed(tx, organization, session.id, true).await?;
        let bypassed: Vec<_> = bypassed.into_iter().map(|id| id.0).collect();
        for ids in bypassed.chunks(BATCH) {
            let batch = search::find_few(tx, organization, &approved, ids, Order::Oldest, now).await?;
            found.extend(expiring(batch, now));
        }
    }
    Ok(found)
}

/// Returns a copy of the roster with `change` applied to every member.
pub(crate) fn with_members(roster: &Roster, change: impl Fn(&mut Member)) -> Roster {
    let changed = roster.members().cloned().map(|mut member| {
        change(&mut member);
        member
    });
    Roster::new(changed, roster.teams().cloned(), roster.roles().cloned()).with_pipelines_of(roster)
}

/// Returns a copy of the roster in which `role` replaces the org role with the same ID.
pub(super) fn with_role(roster: &Roster, role: &OrgRole) -> Roster {
    let others = roster.roles().filter(|other| other.id != role.id);
    let others = others.chain([role]).cloned();
    Roster::new(roster.members().cloned(), roster.teams().cloned(), others).with_pipelines_of(roster)
}
