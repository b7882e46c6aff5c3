//! Shows a draft: the denied changes of a command that isn't a request yet.

use super::review::ask_policies;
use super::{denials, draft};
use crate::memory::MAX_WAIT;
use crate::store::cluster_gates::permits::Stage;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::event::Actor;
use governance::ids::RequestId;
use governance::payloads::change_summary::ChangeSummary;
use governance::request::ReadLimit;
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::{Action, Payload, Timestamp, Violation};

#[derive(Clone, Debug)]
pub struct DraftView {
    /// The ID that the request will have.
    pub id: RequestId,
    /// The action that names the request, followed by the others.
    pub actions: Vec<Action>,
    /// The target's name.
    pub target: String,
    pub requester: Ref,
    /// One line for each change.
    pub changes: Vec<String>,
    pub payload: Payload,
    pub summary: ChangeSummary,
    /// The approvals that the request will need, in words. Empty if it needs none.
    pub needs: String,
    pub needs_reason: bool,
    /// The freezes that keep the request from being opened.
    pub violations: Vec<Violation>,
    /// The time at which the draft is deleted. `None` while it's about to become a request by itself.
    pub expires_at: Option<Timestamp>,
    /// Whether the caller can submit and discard the draft.
    pub can_manage: bool,
}

/// Returns `None` unless `id` is a draft, such as after it has become a request. A private target's draft
/// exists only for its own member, and for those who read all of the target's requests.
#[operation]
pub async fn show_draft(system: &System, caller: &Caller, id: RequestId) -> Result<Option<DraftView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let Some(found) = draft::read(system, caller.organization, id, MAX_WAIT).await? else { return Ok(None) };
    let limit = ReadLimit::for_member(caller.member, &facts.roster).filter(|_| found.permit.member != caller.member);
    if limit.is_some_and(|limit| limit.hides(&found.access_scope(&facts))) {
        return Ok(None);
    }
    let draft::ReadDraft { permit, proposal, summary } = found;
    let actor = Actor::member(permit.member);
    let decision =
        ask_policies(&facts, actor, &proposal.actions, &proposal.targets, summary.assessment(), system.now());
    Ok(Some(DraftView {
        id,
        target: facts.resources.name(&proposal.target()),
        requester: Ref::new(permit.member.0, facts.roster.member_name(permit.member)),
        payload: proposal.payload(),
        actions: proposal.actions,
        changes: proposal.titles,
        summary,
        needs: if decision.enforced().next().is_some() { denials::needs(&decision, &facts) } else { String::new() },
        needs_reason: denials::needs_reason(&decision),
        violations: decision.violations,
        expires_at: (permit.stage == Stage::Blocked).then_some(permit.due_at),
        can_manage: draft::check_can_manage(&permit, caller.member, &facts).is_ok(),
    }))
}
