//! Gathers the denied changes of one command in a draft, and opens one request for them. kubectl goes on after a
//! denial, so a command has ended when its user is quiet.

use super::enforce::Enforcement;
use super::syncs;
use crate::requests::opening::new_request::{NewRequest, open_in_transaction};
use crate::store::Tx;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::permits::{self, Permit, Stage};
use crate::{Caller, Error, System};
use admission::{Change, Proposal, Tool};
use chrono::TimeDelta;
use governance::gate::current_access_scope;
use governance::ids::{MemberId, OrganizationId, RequestId};
use governance::organization::grants::AccessScope;
use governance::payloads::change_summary::ChangeSummary;
use governance::request::Admission;
use governance::{Action, Facts, Permission, Refusal};
use std::collections::BTreeSet;

const QUIET_TIME: TimeDelta = TimeDelta::seconds(3);
/// The time between two checks of whether a permit's request has ended.
pub(super) const RECHECK_INTERVAL: TimeDelta = TimeDelta::minutes(5);

const MAX_CHANGES: i32 = 2000;
/// The limit on one member's drafts and pending requests at a gate. Anyone with its key can send reviews in their name.
const MAX_WAITING: u64 = 50;
/// The same before a sync. Each Application has one request at most, and all automatic syncs share a member.
const MAX_WAITING_SYNCS: u64 = 1000;

/// Returns the member for whom the gate acts.
pub(super) fn as_caller(organization: OrganizationId, member: MemberId, facts: &Facts) -> Caller {
    Caller::for_member(organization, member, &facts.roster)
}

/// Returns the draft that the change joins. A sync has its own, and so has a second version of a release, as only one
/// can run.
pub(super) async fn find_gathering(step: &Enforcement<'_>) -> Result<Option<Permit>, Error> {
    let found = permits::find_gathering(step.tx, step.blank.cluster, &step.blank.holder, step.now).await?;
    let is_sync = syncs::revision(&step.asked.change).is_some();
    let Some(draft) = found.filter(|draft| draft.member == step.asked.member && !is_sync) else { return Ok(None) };
    let object = reporter(&step.asked.change);
    // A sync is alone in its draft, so a larger one needn't be read for it.
    if object.is_none() && draft.count > 1 {
        return Ok(Some(draft));
    }
    let excludes =
        |change: &ListedChange| change.revision.is_some() || (object.is_some() && change.reported_by == object);
    Ok((!changes::list(step.tx, draft.id).await?.iter().any(excludes)).then_some(draft))
}

/// Returns the key of the object that will report the end of a Helm release or an Argo CD sync.
pub(super) fn reporter(change: &Change) -> Option<String> {
    matches!(change.tool, Some(Tool::Helm(_) | Tool::ArgoCd(_))).then(|| change.object.key().to_string())
}

/// Returns a message if the change can't join the `gathering` draft, or start a new one.
pub(super) async fn refuse_addition(
    step: &Enforcement<'_>,
    gathering: Option<&Permit>,
) -> Result<Option<String>, Error> {
    let max = if syncs::revision(&step.asked.change).is_some() { MAX_WAITING_SYNCS } else { MAX_WAITING };
    Ok(match gathering {
        Some(draft) if draft.count >= MAX_CHANGES || !step.asked.proposal.fits_after(draft.size) => {
            Some(t!(cluster_gate.draft_full, max = MAX_CHANGES))
        }
        None if permits::count_waiting(step.tx, step.blank.cluster, step.blank.member).await? >= max => {
            Some(t!(cluster_gate.too_many_waiting, max))
        }
        _ => None,
    })
}

/// Adds the change to a draft, and stores the draft if it's empty so far.
pub(super) async fn add(step: &Enforcement<'_>, draft: Permit) -> Result<(Permit, ListedChange), Error> {
    let (change, proposal) = (&step.asked.change, &step.asked.proposal);
    let listed = ListedChange {
        position: Some(draft.count),
        reported_by: reporter(change),
        revision: syncs::revision(change),
        ..ListedChange::new(change.digest(), change.reuse)
    };
    let draft =
        Permit { size: draft.size + proposal.size(), count: draft.count + 1, due_at: step.now + QUIET_TIME, ..draft };
    if draft.count == 1 {
        permits::insert(step.tx, &draft).await?;
    } else {
        permits::update(step.tx, &draft).await?;
    }
    changes::insert(step.tx, draft.id, &listed, Some(proposal), change.release()).await?;
    Ok((draft, listed))
}

/// A draft with its joined changes. Reading those can take a second, so it's done before any write.
pub(super) struct ReadDraft {
    pub permit: Permit,
    pub proposal: Proposal,
    pub summary: ChangeSummary,
}

/// Returns `None` unless `id` is a draft of this organization.
pub(super) async fn read(
    system: &System,
    organization: OrganizationId,
    id: RequestId,
    max_wait: std::time::Duration,
) -> Result<Option<ReadDraft>, Error> {
    let Some(first) = permits::find(&system.store.read_autocommit().await?, organization, id).await? else {
        return Ok(None);
    };
    let memory = system.memory().reserve_payload_within(2 * first.size, max_wait).await?;
    let tx = system.store.read().await?;
    let Some(permit) = permits::find(&tx, organization, id).await? else { return Ok(None) };
    let Some(proposal) = changes::proposal(&tx, id).await? else { return Ok(None) };
    drop(tx);
    memory.run(move || Some(ReadDraft { permit, summary: proposal.summary(), proposal })).await
}

impl ReadDraft {
    pub fn access_scope(&self, facts: &Facts) -> AccessScope {
        current_access_scope(Action::ManifestApply, &Vec::from_iter(self.proposal.targets.clone()), &facts.resources)
    }
}

/// Checks that a member can submit or discard a draft: it's their own, or they have `requests.manage`.
pub(super) fn check_can_manage(draft: &Permit, member: MemberId, facts: &Facts) -> Result<(), Error> {
    let can_manage = draft.member == member || facts.roster.has_permission(member, Permission::RequestsManage);
    if can_manage { Ok(()) } else { Err(Error::Forbidden(Permission::RequestsManage)) }
}

/// Opens the request for a draft, in the name of its member. The organization must be locked.
pub(super) async fn open(
    tx: &Tx,
    system: &System,
    draft: Permit,
    proposal: &Proposal,
    summary: &ChangeSummary,
    reason: &str,
    facts: &Facts,
) -> Result<Permit, Error> {
    if !facts.roster.has_permission(draft.member, Permission::RequestsOpen) {
        return Err(Refusal::MayNot(Permission::RequestsOpen).into());
    }
    let (action, others) = proposal.actions.split_first().ok_or_else(|| Error::internal("a draft has no action"))?;
    let new = NewRequest {
        touches: if proposal.targets.len() == 1 { BTreeSet::new() } else { proposal.targets.clone() },
        summary: Some(summary.clone()),
        admission: Some((draft.id, Admission { other_actions: others.to_vec() })),
        ..NewRequest::new(*action, proposal.target(), reason.to_owned(), Some(proposal.payload()))
    };
    let caller = as_caller(draft.organization, draft.member, facts);
    let opened = open_in_transaction(tx, system, &caller, new, facts.clone()).await?;
    if draft.count == 1
        && proposal.actions.iter().any(|action| matches!(action, Action::ClusterSync | Action::ClusterRollback))
    {
        syncs::replace_older(tx, &draft, &opened.loaded.request, facts, system.now()).await?;
    }
    changes::clear_proposals(tx, draft.id).await?;
    let permit = Permit { stage: Stage::Requested, due_at: system.now() + RECHECK_INTERVAL, ..draft };
    permits::update(tx, &permit).await?;
    Ok(permit)
}
