//! Compares a release with its base, the last deployment.

use crate::changes::{Reading, compare_states, has_secrets};
use governance::Timestamp;
use governance::payloads::comparison::{Base, Comparison};
use governance::payloads::payload::Payload;
use governance::reporting::evidence::ApprovalBasis;
use governance::request::Request;

/// A request that has succeeded, with its payload.
pub struct Deployed<'a> {
    pub request: &'a Request,
    pub basis: Option<ApprovalBasis>,
    pub payload: Payload,
}

fn describe_base(request: &Request, basis: Option<ApprovalBasis>, has_secrets: bool, now: Timestamp) -> Base {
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
        has_secrets,
    }
}

/// Compares a payload that has no `before` with that of the base. Returns `None` unless they describe states of
/// the same thing. `alone` is the payload's own reading, if there is one already. Also returns the reading of both.
pub fn compare_with_base(
    payload: Payload,
    alone: Option<&Reading>,
    base: Deployed<'_>,
    now: Timestamp,
) -> Option<(Comparison, Reading)> {
    if payload.has_before() {
        return None;
    }
    // The base's own `before` isn't read below.
    let has_older_secrets = base.payload.has_before() && has_secrets(&base.payload);
    let both = payload.after(base.payload)?;
    let changes = compare_states(&both, alone)?;
    let has_secrets = has_older_secrets || changes.reading.has_secrets(&both.texts().1?, both.media_type());

    let comparison = Comparison {
        base: describe_base(base.request, base.basis, has_secrets, now),
        summary: changes.summary,
        image: changes.image,
        unchanged_dangers: changes.unchanged_dangers,
        compare_url: None,
        same_as: None,
        leg: None,
        is_updated: false,
        change_count: Some(changes.change_count),
        version: changes.version,
    };
    Some((comparison, changes.reading))
}
