//! Compares a release with its base, the last deployment.

use crate::changes::{compare_states, has_secrets};
use governance::Timestamp;
use governance::payloads::comparison::{Base, Comparison};
use governance::payloads::payload::Payload;
use governance::reporting::evidence::ApprovalBasis;
use governance::request::Request;

/// `request` must have succeeded.
pub fn describe_base(request: &Request, basis: Option<ApprovalBasis>, payload: &Payload, now: Timestamp) -> Base {
    let is_by_another = |approval: governance::policy::Approval| {
        !request.is_requested_by(approval.by) && !request.is_requested_by(approval.of)
    };
    let approved_by_others = match basis {
        Some(ApprovalBasis::Approved) => true,
        Some(ApprovalBasis::SelfApproved) => request.approvals().any(is_by_another),
        _ => false,
    };
    Base {
        id: request.id,
        number: request.number,
        deployed_at: request.state_since(now),
        approved_by_others,
        has_secrets: has_secrets(payload),
    }
}

/// Compares a payload that has no `before` with that of the base. Returns `None` unless they describe states of
/// the same thing. Takes as long as reading the payload twice.
pub fn compare_with_base(payload: Payload, base: Base, base_payload: Payload) -> Option<Comparison> {
    if payload.has_before() {
        return None;
    }
    let changes = compare_states(&payload.after(base_payload)?)?;
    Some(Comparison {
        base,
        summary: changes.summary,
        image: changes.image,
        unchanged_dangers: changes.unchanged_dangers,
        compare_url: None,
        same_as: None,
        leg: None,
        is_updated: false,
        change_count: Some(changes.change_count),
        version: changes.version,
    })
}
