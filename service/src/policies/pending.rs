//! Lists the changes of policies, schedules, actions, gates and resources that are waiting for approval.

use crate::store::database::cache::open_requests::with_open_requests;
use crate::store::organization::facts;
use crate::store::policies;
use crate::{Caller, Error, OrInternal, System};
use governance::ids::{ClusterId, RequestId, ScheduleId, TemplateId};
use governance::policy::{Change, ChangeSet};
use governance::request::StateName;
use governance::wire::directory::TokenScope;
use governance::{Action, Binding, Facts, Place, Timestamp};
use std::collections::BTreeMap;

/// The thing that a change alters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeSubject {
    Policy(TemplateId),
    Schedule(ScheduleId),
    Action(Action),
    Gate(ClusterId),
    /// A resource's names, labels or access, or the organization's time zone.
    Place(Place),
}

/// A change that a pending request makes once it's approved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingChange {
    pub subject: ChangeSubject,
    /// Whether the change creates its subject, which therefore has no page yet.
    pub is_new: bool,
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
        for change in &set.changes {
            let Some((subject, description)) = describe_change(change, &facts, now) else { continue };
            let is_new = matches!(change, Change::Create { .. } | Change::CreateAction { .. })
                || matches!(change, Change::SaveSchedule { next } if next.version == 1);
            pending.push(PendingChange { subject, is_new, request, number, description });
        }
    }
    pending.sort_by_key(|change| change.number);
    Ok(pending)
}

/// Returns `None` if the change's subject no longer exists.
fn describe_change(change: &Change, facts: &Facts, now: Timestamp) -> Option<(ChangeSubject, String)> {
    let place = |policy: TemplateId, place: Place| match facts.policies.policy(policy) {
        Some(policy) => policy.template.describe_place([place], &facts.resources),
        None => place.name(&facts.resources),
    };
    let find_binding = |id| facts.policies.bindings.iter().find(|binding| binding.id == id);
    let of_policy = |policy: TemplateId, description: String| Some((ChangeSubject::Policy(policy), description));
    let with_headline =
        |subject| Some((subject, ChangeSet::from(change.clone()).headlines_only(facts, now).first()?.headline()));

    match change {
        Change::Create { policy, .. } => with_headline(ChangeSubject::Policy(*policy)),
        Change::Save { policy, base, .. } => of_policy(*policy, t!(policies.pending_save, version = base + 1)),
        Change::Archive { policy } => of_policy(*policy, t!(policies.pending_archive).to_owned()),
        Change::Bind { policy, place: at, .. } => {
            of_policy(*policy, t!(policies.pending_bind, target = place(*policy, *at)))
        }
        Change::SetMode { binding, mode } => {
            let Binding { policy, place: at, .. } = *find_binding(*binding)?;
            of_policy(policy, t!(policies.pending_mode, mode = mode.into_str(), target = place(policy, at)))
        }
        Change::Unbind { binding } => {
            let Binding { policy, place: at, .. } = *find_binding(*binding)?;
            of_policy(policy, t!(policies.pending_unbind, target = place(policy, at)))
        }
        Change::CreateAction { action } | Change::ChangeAction { action, .. } => {
            with_headline(ChangeSubject::Action(action.definition.action))
        }
        Change::ArchiveAction { action } | Change::RestoreAction { action } => {
            with_headline(ChangeSubject::Action(*action))
        }
        Change::SetGate { cluster, .. } => with_headline(ChangeSubject::Gate(*cluster)),
        Change::SaveSchedule { next } => with_headline(ChangeSubject::Schedule(next.id)),
        Change::ArchiveSchedule { schedule } => with_headline(ChangeSubject::Schedule(*schedule)),
        Change::Resource(change) => with_headline(ChangeSubject::Place(change.place())),
    }
}
