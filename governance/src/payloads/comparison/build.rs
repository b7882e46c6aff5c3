//! Builds a comparison. That needs the reader of payloads, which the browser doesn't have.

use super::{Base, Comparison};
use crate::Timestamp;
use crate::difference::{compare_states, has_secrets};
use crate::evidence::ApprovalBasis;
use crate::payload::Payload;
use crate::request::Request;

impl Base {
    /// `request` must have succeeded.
    pub fn new(request: &Request, basis: Option<ApprovalBasis>, payload: &Payload, now: Timestamp) -> Self {
        let is_by_another = |approval: crate::policy::Approval| {
            !request.is_requested_by(approval.by) && !request.is_requested_by(approval.of)
        };
        let approved_by_others = match basis {
            Some(ApprovalBasis::Approved) => true,
            Some(ApprovalBasis::SelfApproved) => request.approvals().any(is_by_another),
            _ => false,
        };
        Self {
            id: request.id,
            number: request.number,
            deployed_at: request.state_since(now),
            approved_by_others,
            has_secrets: has_secrets(payload),
        }
    }
}

impl Comparison {
    /// Compares a payload that has no `before` with that of the base. Returns `None` unless they describe states of
    /// the same thing. Takes as long as reading the payload twice.
    pub fn new(payload: Payload, base: Base, base_payload: Payload) -> Option<Self> {
        if payload.has_before() {
            return None;
        }
        let changes = compare_states(&payload.after(base_payload)?)?;
        Some(Self {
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
}
