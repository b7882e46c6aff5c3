//! Reads all that a request's page shows, and loads the request once for that.

use super::bypass::{BypassSession, find_started_session, load_bypass_session};
use super::comparison::update_if_due;
use super::context::{load_context, progress};
use super::large_payload::reserve;
use super::show::{DetailParts, RequestDetail};
use super::view::ViewContext;
use crate::blocking::blocking;
use crate::break_glass::{LetThroughOffer, find_offer};
use crate::memory::Reservation;
use crate::requests::deciding::warnings::find_outdating_request;
use crate::requests::opening::trigger::add_starter_advice;
use crate::store::Reader;
use crate::store::Tx;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{self, same_run, superseding};
use crate::{Caller, Error, System};
use governance::delivery::pipelines::MAX_CLAIM_DELAY;
use governance::event::{EventDetail, EventKind};
use governance::ids::{BreakGlassSessionId, MemberId, RequestId};
use governance::payloads::payload::Payload;
use governance::request::ReevaluationPreview;
use governance::request::{MAX_BULK_REVIEW_REQUESTS, Request};
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::wire::events::EventView;
use governance::wire::requests::{EarlierRejection, RequestContext, RequestRef};
use governance::{StateName, Timestamp, Violation};

/// A request with its payload, its timeline and its context.
#[derive(Clone, Debug)]
pub struct RequestOverview {
    pub detail: RequestDetail,
    pub context: RequestContext,
    /// The payload of the base of the context's comparison.
    pub base_payload: Option<Payload>,
    /// The members whose approvals counted when the request was claimed or ended, such as "Priya (SRE at the time)".
    pub approvers: Vec<String>,
    /// The members whom the requester can ask for an approval, by name. Empty for other callers.
    pub askable: Vec<Ref>,
    pub break_glass: Option<LetThroughOffer>,
    /// Present if break-glass let the request through.
    pub bypass_session: Option<BypassSession>,
    /// The break-glass session that the request has started or widened.
    pub started_session: Option<BreakGlassSessionId>,
    /// The rejection of the request that this one resubmits, while this one is open.
    pub resubmitted_rejection: Option<EarlierRejection>,
    /// The newest pending request that supersedes this approved one, which can still run.
    pub newer_pending: Option<RequestRef>,
    /// The request because of which this one runs only if someone allows it, now or after its approval.
    pub held_by: Option<RequestRef>,
    /// The violations with which the policies in test mode would have refused the request.
    pub refusals_if_enforced: Vec<Violation>,
    /// Present if the caller can re-evaluate the request, or only a violation prevents that.
    pub reevaluation: Option<ReevaluationPreview>,
    /// Whether the caller can see the secrets in the payload. If not, a page must hide them.
    pub can_reveal_secrets: bool,
    /// The same for the request that this one resubmits.
    pub can_reveal_earlier_secrets: bool,
    /// Whether that request's target is restricted.
    pub is_earlier_restricted: bool,
    /// The other requests of its pipeline run that the caller can review together with it, the oldest first.
    pub others_of_run: Vec<RequestId>,
    /// Whether the caller can see the secrets in `base_payload`, if it has any.
    pub can_reveal_base_secrets: bool,
    /// Whether the request is ready for the job that opened it.
    pub awaits_job: bool,
    /// Whether that job seems to have ended, and a person should re-run it.
    pub is_job_missing: bool,
    /// The room for showing the payloads. Keep it until they're dropped.
    pub memory: Reservation,
}

/// Fails with [`Error::Busy`] if the wait for memory is too long.
#[operation]
pub async fn overview(system: &System, caller: &Caller, id: RequestId) -> Result<RequestOverview, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let read = async || {
        let memory = reserve(system, caller.organization, id).await?;
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        let current = RequestWithFacts::read_for_context(&tx, caller.reader(), id, system.now()).await?;
        Ok::<_, Error>((memory, tx, current))
    };
    let (mut memory, mut tx, mut current) = read().await?;
    if current.loaded.hints.needs_comparison() {
        drop((memory, tx));
        update_if_due(system, caller, &current.loaded).await?;
        (memory, tx, current) = read().await?;
    }
    let view_parts = ViewContext::load(&tx, system, caller, &current).await?;
    let (now, member) = (view_parts.now, caller.member);
    let detail_parts = DetailParts::load(&tx, caller, &current, now).await?;
    let mut context = load_context(&tx, caller, &current, now).await?;
    context.cancelled_automatically = view_parts.cancellation.is_automatic;
    let base_payload = match &context.comparison {
        Some(comparison) => requests::payload(&tx, comparison.base.id).await?,
        None => None,
    };
    let mut can_reveal_base_secrets = true;
    if let Some(comparison) = context.comparison.as_ref().filter(|comparison| comparison.base.has_secrets) {
        let base = requests::read(&tx, Reader::system(caller.organization), comparison.base.id, now).await?;
        can_reveal_base_secrets = base.can_reveal_secrets(member, &current.facts.roster);
    }
    let break_glass = find_offer(&tx, caller, &current, now).await?;
    let bypass_session =
        load_bypass_session(&tx, caller.organization, &current.loaded.request, &current.facts.roster).await?;
    let started_session = find_started_session(&tx, caller.organization, &current.loaded.request).await?;
    let newer_pending = superseding::find_newer_pending(&tx, &current.loaded, now).await?;
    let held_by = find_held_by(&tx, &current, now).await?;
    let others_of_run = find_others_to_review(&tx, caller, &current, now).await?;
    drop(tx);

    let refusals_if_enforced = predict_refusals(system, &current, &detail_parts.timeline);
    let build = move || {
        let (request, facts) = (&current.loaded.request, &current.facts);
        let approvers = view_parts.history.approvers(request, facts);
        let DetailParts { can_reveal_earlier_secrets, is_earlier_restricted, .. } = detail_parts;
        let resubmitted_rejection = if request.state_at(now).is_open() { detail_parts.rejection.clone() } else { None };
        let detail = detail_parts.build(view_parts, &current);
        context.progress = progress(request, &detail.request, member, facts);
        let ready_since = ready_for_job_since(&detail);
        // In an emergency, people shouldn't have to wait for the re-run to fail.
        let is_left_to_rerun = context.job.as_ref().is_some_and(|job| job.automatic_rerun) && request.session.is_none();
        RequestOverview {
            askable: if detail.request.nudge.is_some() { askable(&current, member) } else { Vec::new() },
            can_reveal_secrets: request.can_reveal_secrets(member, &facts.roster),
            reevaluation: request.preview_reevaluation(facts, member, now),
            awaits_job: ready_since.is_some(),
            is_job_missing: !is_left_to_rerun && ready_since.is_some_and(|since| now - since >= MAX_CLAIM_DELAY),
            detail,
            context,
            base_payload,
            approvers,
            break_glass,
            bypass_session,
            started_session,
            resubmitted_rejection,
            newer_pending,
            held_by,
            others_of_run,
            refusals_if_enforced,
            can_reveal_earlier_secrets,
            is_earlier_restricted,
            can_reveal_base_secrets,
            memory,
        }
    };
    blocking(build).await
}

async fn find_others_to_review(
    tx: &Tx,
    caller: &Caller,
    current: &RequestWithFacts,
    now: Timestamp,
) -> Result<Vec<RequestId>, Error> {
    let needs_caller = |request: &Request| {
        request.superseded_by.is_none() && request.awaits_review_by(caller.member, &current.facts, now)
    };
    let request = &current.loaded.request;
    if request.verified_run.run.is_none() || !needs_caller(request) {
        return Ok(Vec::new());
    }
    let others = same_run::pending_anywhere(tx, caller.reader(), request, now).await?;
    Ok(others
        .iter()
        .rev()
        .filter(|other| needs_caller(other))
        .take(MAX_BULK_REVIEW_REQUESTS - 1)
        .map(|other| other.id)
        .collect())
}

async fn find_held_by(tx: &Tx, current: &RequestWithFacts, now: Timestamp) -> Result<Option<RequestRef>, Error> {
    let request = &current.loaded.request;
    let newer = match request.state_at(now) {
        StateName::Pending => find_outdating_request(tx, current, now).await?,
        _ => request.ran_since,
    };
    Ok(newer.map(|(id, number)| RequestRef { id, number }))
}

fn predict_refusals(system: &System, current: &RequestWithFacts, timeline: &[EventView]) -> Vec<Violation> {
    // Only the opening event has the starter as the job named them.
    let starter = match timeline.first().and_then(EventView::detail) {
        Some(EventDetail::RequestOpened { triggered_by, .. }) => triggered_by,
        _ => None,
    };
    let request = &current.loaded.request;
    let mut violations = request.refusals_if_enforced(starter.as_ref(), &current.facts.roster);
    add_starter_advice(system, request.requester, starter.as_ref(), None, &mut violations);
    violations
}

/// Returns since when the job that opened the request could have claimed it.
fn ready_for_job_since(detail: &RequestDetail) -> Option<Timestamp> {
    let request = &detail.request;
    let is_for_job = request.via_token && request.executor.is_none() && request.admission.is_none();
    if request.state != StateName::Approved || !is_for_job || !request.blocked_by.is_empty() {
        return None;
    }
    let made_ready = |kind| matches!(kind, Some(EventKind::RequestApproved | EventKind::RequestReady));
    detail.timeline.iter().rfind(|event| made_ready(event.kind)).map(|event| event.at)
}

fn askable(current: &RequestWithFacts, member: MemberId) -> Vec<Ref> {
    let (request, roster) = (&current.loaded.request, &current.facts.roster);
    if !request.is_requested_by(member) {
        return Vec::new();
    }
    let recipients = request.nudge_recipients(member, roster).unwrap_or_default();
    recipients.into_iter().map(|id| Ref::new(id.0, roster.member_name(id))).collect()
}
