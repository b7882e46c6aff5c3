//! Reads a request with its context. Pages, REST and the command all get it from here, so they agree.
//!
//! The statement that reads the request also runs cheap probes, which rule out searches for related requests that would
//! find nothing. If you widen such a search, widen its probe in `store/requests/neighbours.rs`, too.

use super::change_requests::{self, ChangeRequests};
use super::commits;
use super::comparison::{keep_visible, update_if_due};
use super::job::load_job_view;
use super::show::require_read_or_open_scope;
use super::view::ViewContext;
use crate::accounts::confirmations;
use crate::blocking::blocking_if_many_members;
use crate::requests::deciding::warnings::load_warnings;
use crate::store::Tx;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{issued_credentials, later_runs, other_requests, rejections, same_run, superseding};
use crate::{Caller, Error, System};
use governance::ids::{MemberId, RequestId};
use governance::payloads::comparison::{BaseDoubt, Comparison, Recipient};
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::wire::requests::{
    ArtifactRejection, EarlierRejection, IncludedRejection, PolicyNote, RequestContext, RequestProgress, RequestView,
    RequestWithContext, RunView,
};
use governance::{Facts, Request, StateName, Timestamp};

/// Like [`show`](crate::requests::show()), with the request's warnings, its comparison with the last deployment, and more.
#[operation]
pub async fn show_with_context(system: &System, caller: &Caller, id: RequestId) -> Result<RequestWithContext, Error> {
    require_read_or_open_scope(caller)?;
    let read = async || {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        let current = RequestWithFacts::read_for_context(&tx, caller.reader(), id, system.now()).await?;
        Ok::<_, Error>((tx, current))
    };
    let (mut tx, mut current) = read().await?;
    if current.loaded.hints.needs_comparison() {
        drop(tx);
        update_if_due(system, caller, &current.loaded).await?;
        (tx, current) = read().await?;
    }
    let parts = ViewContext::load(&tx, system, caller, &current).await?;
    let mut context = load_context(&tx, caller, &current, parts.now).await?;
    context.cancelled_automatically = parts.cancellation.is_automatic;
    drop(tx);
    let (member, roster) = (caller.member, current.facts.roster.clone());
    let build = move || {
        let view = parts.build_view(&current);
        context.progress = progress(&current.loaded.request, &view, member, &current.facts);
        RequestWithContext { view, context }
    };
    blocking_if_many_members(&roster, build).await
}

/// Loads all of the context but the progress, which can take a search.
#[boxed]
pub(in crate::requests) async fn load_context(
    tx: &Tx,
    caller: &Caller,
    current: &RequestWithFacts,
    now: Timestamp,
) -> Result<RequestContext, Error> {
    let (request, facts) = (&current.loaded.request, &current.facts);
    let (reader, state) = (caller.reader(), request.state_at(now));
    let mut context = load_stored_context(tx, caller, current, current.loaded.hints.comparison()?, now).await?;

    let absent = current.loaded.hints.absent;
    if state == StateName::Pending {
        context.warnings = load_warnings(tx, caller, current, now).await?;
        context.unconfirmed = confirmations::find_blocking(tx, caller, request, &facts.roster).await?;
    } else {
        context.approval_basis = current.loaded.hints.basis;
    }

    if !absent.runs_elsewhere {
        let elsewhere = other_requests::runs_elsewhere(tx, reader, request, &facts.resources, now).await?;
        context.runs_elsewhere = elsewhere.iter().map(|run| run_view(run, facts, now)).collect();
    }
    let parts = same_run::other_parts(tx, reader, &current.loaded, now).await?;
    context.same_run = parts.iter().rev().map(|part| run_view(part, facts, now)).collect();
    context.credentials = issued_credentials::find(tx, request).await?;
    // Clients expect only a job's tokens in `credentials`.
    context.role = context.credentials.take_if(|issued| issued.review.is_for_person());
    if state.is_open() {
        context.other_part = superseding::find_other_part(tx, &current.loaded, now).await?;
        let mut unfinished = other_requests::unfinished_before(tx, reader, request, now).await?;
        unfinished.retain(|(other, _)| parts.iter().all(|part| part.id != other.id));
        for (other, is_rollback) in unfinished {
            let mut view = run_view(&other, facts, now);
            view.is_rollback = is_rollback;
            context.unfinished.push(view);
        }
    }
    if state.is_open() && !absent.rejection {
        let rejected = other_requests::find_rejected(tx, reader, request, now).await?;
        context.earlier_rejection = rejected.and_then(|rejected| EarlierRejection::new(&rejected, &facts.roster));
    }
    if state.is_open() && !absent.included_rejection {
        let rejected = rejections::read_included(tx, reader, &current.loaded, now).await?;
        context.included_rejection =
            IncludedRejection::first_of(&rejected, context.earlier_rejection.as_ref(), &facts.roster);
    }
    if state.is_open() && !absent.artifact_rejection {
        let named = [
            context.earlier_rejection.as_ref().map(|one| one.request.id),
            context.included_rejection.as_ref().map(|one| one.request.id),
        ];
        let rejected = other_requests::rejections_of_artifact(tx, reader, request, now).await?;
        let unnamed = rejected.iter().find(|one| !named.contains(&Some(one.id)));
        context.artifact_rejection = unnamed.and_then(|one| ArtifactRejection::new(one, facts));
    }

    if state == StateName::Pending {
        let ChangeRequests { own, earlier } = change_requests::load(tx, caller, current, now).await?;
        context.warnings.extend(earlier);
        context.collect_objections(request.action, own);
    }
    Ok(context)
}

/// Whether the caller would have to confirm an objection on the request's page.
pub(crate) async fn has_objections(tx: &Tx, caller: &Caller, id: RequestId, now: Timestamp) -> Result<bool, Error> {
    let current = RequestWithFacts::read_for_context(tx, caller.reader(), id, now).await?;
    Ok(!load_context(tx, caller, &current, now).await?.objections.is_empty())
}

/// Builds the part of the context that is stored with the request, and the runs since the base of its comparison.
pub(in crate::requests) async fn load_stored_context(
    tx: &Tx,
    caller: &Caller,
    current: &RequestWithFacts,
    comparison: Option<Comparison>,
    now: Timestamp,
) -> Result<RequestContext, Error> {
    let (request, recipient) = (&current.loaded.request, Recipient::member(caller.member));
    // A comparison quotes the base's payload, which a token reads only with this scope.
    let can_read = caller.require_scope(TokenScope::RequestsRead).is_ok();
    let is_compared = comparison.is_some();
    let comparison = comparison.filter(|_| can_read);
    let found = Vec::from_iter(comparison.map(|comparison| (request, comparison)));
    let mut visible = keep_visible(tx, caller.organization, recipient, found, &current.facts, now).await?;
    let mut context = RequestContext::new(request, now);
    context.comparison = visible.remove(&request.id);
    context.possible_dangers = request.assessment.doubt.map(|_| request.assessment.possible_dangers());
    context.origin = current.loaded.hints.origin()?;
    let hides_base = !can_read || (is_compared && context.comparison.is_none());
    if !hides_base && commits::job_commit(request.action, context.origin.as_ref()).is_some() {
        context.commits =
            commits::load_visible(tx, caller.organization, recipient, request, &current.facts, now).await?;
    }
    context.is_empty_plan = current.loaded.request.verified_run.is_empty_plan;
    context.is_refused_plan = current.loaded.request.verified_run.is_refused_plan;
    context.rolls_back_to = current.loaded.request.verified_run.rolls_back_to;
    context.job = load_job_view(tx, &current.loaded, now).await?;
    let roster = &current.facts.roster;
    // "It had the same payload" would confirm a guessed secret.
    let can_see_base = can_read && !roster.is_restricted(&request.access_scope());
    let doubt = current.loaded.hints.base_doubt.filter(|doubt| can_see_base || *doubt != BaseDoubt::SamePayload);
    context.not_compared = doubt.map(BaseDoubt::describe);
    context.co_requester = roster.co_requester(request.id).map(|id| Ref::new(id.0, roster.member_name(id)));
    context.policy_notes = PolicyNote::for_request(request, context.comparison.as_ref());

    // "No changes" would mislead without the runs since the base.
    let hints = &current.loaded.hints;
    let later = match &mut context.comparison {
        _ if !request.state_at(now).is_open() => Vec::new(),
        Some(_) if hints.absent.runs_since_base => Vec::new(),
        Some(comparison) => {
            later_runs::runs_since(tx, caller.reader(), request, hints.outline()?.as_ref(), comparison, now).await?
        }
        None if hints.is_release && !hides_base && !hints.absent.rollbacks => {
            later_runs::rollbacks_since_last_release(tx, caller.reader(), request, now).await?
        }
        None => Vec::new(),
    };
    let environment = current.facts.resources.environment_name(&request.target).unwrap_or(&request.target_name);
    context.later_runs = later.iter().map(|run| RunView::later(run, environment, now)).collect();
    Ok(context)
}

fn run_view(run: &Request, facts: &Facts, now: Timestamp) -> RunView {
    RunView::new(run, facts.resources.environment_name(&run.target).unwrap_or(&run.target_name), now)
}

/// Returns the progress of a pending request, as `viewer` sees it in `view`.
pub(in crate::requests) fn progress(
    request: &Request,
    view: &RequestView,
    viewer: MemberId,
    facts: &Facts,
) -> Option<RequestProgress> {
    if view.state != StateName::Pending {
        return None;
    }
    review_progress(request, view.can_approve.eligible.then_some(viewer), facts)
}

/// `reviewer` is the viewer, if they can approve the pending request.
pub(crate) fn review_progress(request: &Request, reviewer: Option<MemberId>, facts: &Facts) -> Option<RequestProgress> {
    let is_in_vain = reviewer.is_some() && request.awaits_break_glass();
    let mut progress = RequestProgress::new(request, if is_in_vain { None } else { reviewer }, &facts.roster)?;
    progress.you_cannot_help |= is_in_vain;
    Some(progress)
}
