//! Computes the impact of a membership change before it's stored.
//!
//! Removing someone from a team, a role or the organization can make policies and pending requests impossible to
//! satisfy. Such a change fails with [`Error::Unconfirmed`], which describes the impact, until the caller confirms the
//! impact's digest. If the impact has changed by then, the change fails again.

use crate::store::database::cache::open_requests::with_open_requests_before_change;
use crate::store::organization::facts;
use crate::store::requests::search::{self, Order, RequestCriteria, RequestStateFilter};
use crate::store::{Reader, Tx, break_glass};
use crate::{Caller, Error, System};
use governance::authoring::impact::{
    ExpiringRequest, Impact, MemberImpact, ReopenedRequest, RequestImpact, add_restricted_policies, expiring_requests,
    impact, reduces_access, reopened_requests,
};
use governance::ids::{MemberId, RequestId};
use governance::organization::people::{Member, OrgRole, Roster};
use governance::payloads::payload::Digest;
use governance::policy::Policy;
use governance::{Facts, Permission, PolicySet, Request, StateName, Timestamp};
use std::collections::BTreeMap;
use uuid::Uuid;

const REQUEST_BATCH_SIZE: usize = 500;

/// Stands for the id of a request that the caller can't read.
const NO_ID: RequestId = RequestId(Uuid::nil());

/// Fails with [`Error::Unconfirmed`] if the change makes something impossible to satisfy and `confirmed` isn't the
/// digest of that impact.
pub(super) async fn require_confirmation(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    (before, after): (&Roster, &Roster),
    confirmed: Option<Digest>,
) -> Result<(), Error> {
    if !reduces_access(before, after) {
        return Ok(());
    }
    let found = compute(tx, system, caller, before, after).await?;
    if found.is_empty() || confirmed == Some(found.digest()) { Ok(()) } else { Err(Error::Unconfirmed(found)) }
}

/// Returns the policies and requests that become impossible to satisfy if the roster changes from `before` to `after`.
pub(crate) async fn compute(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    before: &Roster,
    after: &Roster,
) -> Result<Impact, Error> {
    let facts = Facts { roster: before.clone(), ..facts::load(tx, caller.organization).await? };
    let mut found = find_blocked(tx, system, caller, &facts, after, |_| true).await?;

    // An absent member who loses their delegate is as good as gone, where a delegate could have approved.
    let uncovered = Vec::from_iter(before.delegations().iter().filter(|one| after.active(one.to).is_none()));
    if !uncovered.is_empty() {
        let present = with_members(after, |member| member.active &= uncovered.iter().all(|one| one.from != member.id));
        let facts = Facts { roster: after.clone(), ..facts };
        let waiting =
            find_blocked(tx, system, caller, &facts, &present, |policy| policy.template.allow_delegates).await?;
        found.add_absences(waiting, &uncovered, after);
    }

    let can_manage = |roster: &Roster| roster.has_permission(caller.member, Permission::MembersManage);
    if caller.on_page && can_manage(before) && !can_manage(after) {
        found.members.push(MemberImpact::loses_own_management(caller.member, before));
    }
    Ok(found)
}

/// Compares the roster of `facts` with `after`, for the policies that `is_relevant` and their requests.
async fn find_blocked(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    facts: &Facts,
    after: &Roster,
    is_relevant: fn(&Policy) -> bool,
) -> Result<Impact, Error> {
    let before = &facts.roster;
    let mut found = impact(before, after, &facts.policies, &[]);
    add_restricted_policies(&mut found, facts, after);
    found.policies.retain(|one| facts.policies.policy(one.id).is_some_and(is_relevant));

    let (organization, now) = (caller.organization, system.now());
    let blocked =
        with_open_requests_before_change(tx, organization, |all| all.newly_blocked(before, after, now)).await?;
    let pending = RequestCriteria { states: RequestStateFilter::Pending, ..RequestCriteria::default() };
    for ids in blocked.chunks(REQUEST_BATCH_SIZE) {
        let (mut batch, mut private) = load_batch(tx, caller, &pending, ids, now).await?;
        batch.retain(|request| request.enforced().any(|matched| is_relevant(&matched.policy)));
        found.requests.extend(impact(before, after, &PolicySet::default(), &batch).requests.into_iter().map(|one| {
            private.remove(&one.id).map_or(one.clone(), |subject| RequestImpact {
                id: NO_ID,
                subject,
                reasons: Vec::new(),
                ..one
            })
        }));
    }
    Ok(found)
}

/// Returns the approved requests that the roster change sends back to pending, oldest first.
pub(super) async fn load_reopened_requests(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    before: &Roster,
    after: &Roster,
) -> Result<Vec<ReopenedRequest>, Error> {
    let (organization, now) = (caller.organization, system.now());
    let candidates = with_open_requests_before_change(tx, organization, |all| {
        let approved = all.iter().filter(|request| request.is_in_state(StateName::Approved, now));
        approved.map(|request| request.id).collect::<Vec<_>>()
    })
    .await?;
    let approved =
        RequestCriteria { states: RequestStateFilter::Only(StateName::Approved), ..RequestCriteria::default() };
    let mut found = Vec::new();
    for ids in candidates.chunks(REQUEST_BATCH_SIZE) {
        let (batch, mut private) = load_batch(tx, caller, &approved, ids, now).await?;
        found.extend(reopened_requests(before, after, &batch).into_iter().map(|one| {
            private.remove(&one.id).map_or(one.clone(), |subject| ReopenedRequest {
                id: NO_ID,
                subject,
                needs: Vec::new(),
            })
        }));
    }
    Ok(found)
}

/// Returns the approved requests that expire if this member's break-glass session ends, oldest first.
pub(super) async fn load_expiring_requests(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    holder: MemberId,
) -> Result<Vec<ExpiringRequest>, Error> {
    let (organization, now) = (caller.organization, system.now());
    let approved =
        RequestCriteria { states: RequestStateFilter::Only(StateName::Approved), ..RequestCriteria::default() };
    let mut sessions = break_glass::list_unended(tx, organization).await?;
    sessions.retain(|session| session.holder == holder);
    let mut found = Vec::new();
    for session in sessions {
        let bypassed = break_glass::bypassed_requests(tx, organization, session.id, true).await?;
        let bypassed: Vec<_> = bypassed.into_iter().map(|id| id.0).collect();
        for ids in bypassed.chunks(REQUEST_BATCH_SIZE) {
            let (batch, mut private) = load_batch(tx, caller, &approved, ids, now).await?;
            let expiring = expiring_requests(batch, now).into_iter();
            found.extend(
                expiring
                    .map(|one| private.remove(&one.id).map_or(one, |subject| ExpiringRequest { id: NO_ID, subject })),
            );
        }
    }
    Ok(found)
}

/// Loads requests, also those that the caller can't read, because a change harms them all the same. Each of those comes
/// with a subject that has only its number.
async fn load_batch(
    tx: &Tx,
    caller: &Caller,
    criteria: &RequestCriteria,
    ids: &[Uuid],
    now: Timestamp,
) -> Result<(Vec<Request>, BTreeMap<RequestId, String>), Error> {
    let batch = search::find_by_ids(tx, Reader::system(caller.organization), criteria, ids, Order::Oldest, now).await?;
    let limit = caller.reader().limit(tx).await?;
    let private = batch.iter().filter(|request| limit.as_ref().is_some_and(|limit| !limit.allows(request)));
    let private = private.map(|request| (request.id, t!(requests.private_subject, number = request.number))).collect();
    Ok((batch, private))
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
