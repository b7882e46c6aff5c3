//! Keeps one open request for each Application of Argo CD, or the rejection of its last one.

use super::enforce::{Enforcement, REJECTION_PAUSE};
use super::{denials, draft};
use crate::Error;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::permits::{self, Permit, Stage};
use crate::store::{Reader, Tx, requests};
use admission::{Answer, Change, Tool};
use governance::Action;
use governance::gate::current_access_scope;
use governance::request::ReadLimit;
use governance::{Facts, Request, StateName, Timestamp};

/// Returns the digest of the revisions, if the change is a sync.
pub(super) fn revision(change: &Change) -> Option<String> {
    let Some(Tool::ArgoCd(sync)) = &change.tool else { return None };
    sync.revision.map(|revision| revision.to_string())
}

/// Returns a sentence for a denial, or an empty one.
pub(super) fn refresh_hint(change: &Change) -> &'static str {
    let is_sync = change.actions.contains(&governance::Action::ClusterSync);
    match &change.tool {
        Some(Tool::ArgoCd(sync)) if is_sync && !sync.was_compared => t!(cluster_gate.not_compared),
        _ => "",
    }
}

/// Returns the syncs of the same Application that wait, if the change is a sync.
pub(super) async fn find_waiting(step: &Enforcement<'_>) -> Result<Vec<(Permit, ListedChange)>, Error> {
    match revision(&step.asked.change).and(draft::reporter(&step.asked.change)) {
        Some(application) => changes::find_waiting_syncs(step.tx, step.blank.cluster, &application).await,
        None => Ok(Vec::new()),
    }
}

/// Denies an automatic sync whose revisions were rejected. The controller would otherwise ask again every few minutes.
pub(super) async fn find_rejection(step: &Enforcement<'_>) -> Result<Option<Answer>, Error> {
    if !matches!(&step.asked.change.tool, Some(Tool::ArgoCd(sync)) if sync.is_automatic) {
        return Ok(None);
    }
    let limit = ReadLimit::for_member(step.blank.member, &step.facts.roster);
    for (permit, listed) in find_waiting(step).await? {
        if permit.stage != Stage::Requested || listed.revision != revision(&step.asked.change) {
            continue;
        }
        let request = requests::read(step.tx, Reader::system(permit.organization), permit.id, step.now).await?;
        if request.state.name() != StateName::Rejected {
            continue;
        }
        if limit.is_some_and(|limit| !limit.allows(&request)) {
            return Ok(Some(Answer::Deny { message: t!(cluster_gate.private_sync_rejected).to_owned() }));
        }
        let message = t!(cluster_gate.sync_stays_rejected, verdict = denials::rejection(&request, step.facts));
        return Ok(Some(denials::with_link(step.system, request.id, &message)));
    }
    Ok(None)
}

/// Whether the permit must stay for [`find_rejection`], until the Application's next request.
pub(super) async fn holds_rejection(tx: &Tx, request: &Request) -> Result<bool, Error> {
    let is_rejected = request.state.name() == StateName::Rejected;
    Ok(is_rejected && changes::list(tx, request.id).await?.iter().any(|change| change.revision.is_some()))
}

/// Denies with the link of someone else's open request for the same revisions. Replacing that would lose its approvals,
/// and the controller would replace this one in turn.
pub(super) async fn find_twin(
    step: &Enforcement<'_>,
    waiting: &[(Permit, ListedChange)],
) -> Result<Option<Answer>, Error> {
    let is_automatic = matches!(&step.asked.change.tool, Some(Tool::ArgoCd(sync)) if sync.is_automatic);
    for (permit, listed) in waiting {
        if permit.holder == step.blank.holder || listed.revision != revision(&step.asked.change) {
            continue;
        }
        let name = step.facts.roster.member_name(permit.member);
        let limit = ReadLimit::for_member(step.blank.member, &step.facts.roster);
        let deny = |message: &str, is_hidden| match is_hidden {
            true => Answer::Deny { message: t!(cluster_gate.sync_is_private).to_owned() },
            false => denials::with_link(step.system, permit.id, message),
        };
        if permit.stage.is_draft() && is_automatic {
            let targets = Vec::from_iter(step.asked.proposal.targets.iter().copied());
            let scope = current_access_scope(Action::ClusterSync, &targets, &step.facts.resources);
            let is_hidden = permit.member != step.blank.member && limit.is_some_and(|limit| limit.hides(&scope));
            return Ok(Some(deny(&t!(cluster_gate.sync_is_drafted, name), is_hidden)));
        } else if permit.stage != Stage::Requested {
            continue;
        }
        let request = requests::read(step.tx, Reader::system(permit.organization), permit.id, step.now).await?;
        if matches!(request.state_at(step.now), StateName::Pending | StateName::Approved) {
            let message = t!(cluster_gate.sync_is_requested, name, number = request.number);
            return Ok(Some(deny(&message, limit.is_some_and(|limit| !limit.allows(&request)))));
        }
    }
    Ok(None)
}

/// Deletes the same user's earlier drafts for the Application.
pub(super) async fn discard_drafts(step: &Enforcement<'_>, waiting: &[(Permit, ListedChange)]) -> Result<(), Error> {
    for (permit, _) in
        waiting.iter().filter(|(permit, _)| permit.stage.is_draft() && permit.holder == step.blank.holder)
    {
        permits::delete(step.tx, permit.id).await?;
    }
    Ok(())
}

/// Cancels the earlier requests of the Application that the request of `draft` syncs, and forgets earlier rejections.
pub(super) async fn replace_older(
    tx: &Tx,
    draft: &Permit,
    newer: &Request,
    facts: &Facts,
    now: Timestamp,
) -> Result<(), Error> {
    let own = changes::list(tx, draft.id).await?.pop().filter(|own| own.revision.is_some());
    let Some(application) = own.and_then(|own| own.reported_by) else { return Ok(()) };
    for (permit, _) in changes::find_waiting_syncs(tx, draft.cluster, &application).await? {
        if permit.stage == Stage::Requested && permit.id != draft.id {
            let older = requests::load_for_update(tx, Reader::system(permit.organization), permit.id, now).await?;
            if let Some(outcome) = older.request.clone().cancel_for(newer, now) {
                requests::record(tx, &older, &outcome, facts).await?;
            }
            let is_rejected = older.request.state.name() == StateName::Rejected;
            if is_rejected && now >= older.request.state_since(now) + REJECTION_PAUSE {
                permits::delete(tx, permit.id).await?;
            }
        }
    }
    Ok(())
}
