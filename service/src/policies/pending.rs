//! Lists policy and binding changes that are waiting for approval.

use crate::store::database::cache::open_requests::with_open_requests;
use crate::store::organization::facts;
use crate::store::policies;
use crate::{Caller, Error, OrInternal, System};
use governance::ids::{RequestId, TemplateId};
use governance::policy::Change;
use governance::request::StateName;
use governance::wire::directory::TokenScope;
use governance::{Facts, Place};
use std::collections::BTreeMap;

/// A change to one policy that a pending request makes once it's approved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingChange {
    pub policy: TemplateId,
    pub request: RequestId,
    /// The request's number.
    pub number: u64,
    /// A description of the change, such as "Bind to api / production".
    pub description: String,
}

/// Returns the policy changes that are waiting for approval, oldest request first. Every member can see them. Reads
/// only pending requests, so the cost doesn't grow with history.
#[operation]
pub async fn pending_changes(system: &System, caller: &Caller) -> Result<Vec<PendingChange>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let now = system.now();
    let waiting = with_open_requests(&tx, caller.organization, |all| {
        let waiting =
            all.iter().filter(|request| request.changes_policies && request.is_in_state(StateName::Pending, now));
        waiting.map(|request| (RequestId(request.id), request.number)).collect::<BTreeMap<_, _>>()
    })
    .await?;
    if waiting.is_empty() {
        return Ok(Vec::new());
    }
    let facts = facts::load(&tx, caller.organization).await?;
    let mut pending = Vec::new();
    for (request, set) in policies::proposed_changes(&tx, waiting.keys().copied()).await? {
        let number = waiting.get(&request).copied().unwrap_or_default();
        let number = u64::try_from(number).or_internal()?;
        let changes = set.changes.iter().filter_map(|change| describe_change(change, &facts));
        pending.extend(changes.map(|(policy, description)| PendingChange { policy, request, number, description }));
    }
    pending.sort_by_key(|change| change.number);
    Ok(pending)
}

/// Returns the policy that a change affects, and a description of the change. Returns `None` for changes to actions,
/// schedules and gates, and if the binding no longer exists.
fn describe_change(change: &Change, facts: &Facts) -> Option<(TemplateId, String)> {
    let describe = |policy: TemplateId, place: Place| match facts.policies.policy(policy) {
        Some(policy) => policy.template.describe_place([place], &facts.resources),
        None => place.name(&facts.resources),
    };
    let find_binding = |id| facts.policies.bindings.iter().find(|binding| binding.id == id);
    Some(match change {
        Change::Create { policy, .. } => (*policy, t!(policies.pending_create).to_owned()),
        Change::Save { policy, base, .. } => (*policy, t!(policies.pending_save, version = base + 1)),
        Change::Archive { policy } => (*policy, t!(policies.pending_archive).to_owned()),
        Change::Bind { policy, place, .. } => (*policy, t!(policies.pending_bind, target = describe(*policy, *place))),
        Change::SetMode { binding, mode } => {
            let binding = find_binding(*binding)?;
            (
                binding.policy,
                t!(policies.pending_mode, mode = mode.word(), target = describe(binding.policy, binding.place)),
            )
        }
        Change::Unbind { binding } => {
            let binding = find_binding(*binding)?;
            (binding.policy, t!(policies.pending_unbind, target = describe(binding.policy, binding.place)))
        }
        Change::CreateAction { .. }
        | Change::ChangeAction { .. }
        | Change::ArchiveAction { .. }
        | Change::RestoreAction { .. }
        | Change::SetGate { .. }
        | Change::SaveSchedule { .. }
        | Change::ArchiveSchedule { .. } => return None,
    })
}
