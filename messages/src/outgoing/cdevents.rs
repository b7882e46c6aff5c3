//! Approval events in the format of the CDEvents 0.6.0 draft (schemas `approvalcreated`, `approvalupdated`,
//! `approvalclosed`). The draft's `approvalupdated` must carry a decision, so other events of a pending request use
//! Countersign's own types.

use super::cloud_event::{ApprovalStep, page_url};
use governance::event::{EventDetail, EventKind};
use governance::policy::Scope;
use governance::request::Verdict;
use governance::wire::events::EventView;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The CDEvents version in which a webhook receives approval events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub enum CdEventsVersion {
    /// The format of 0.4.1. That version has no approval events, so their types and fields are Countersign's own.
    #[default]
    #[serde(rename = "0.4.1")]
    V04,
    /// The 0.6.0 draft, which defines approval events.
    #[serde(rename = "0.6.0-draft")]
    V06,
}

impl CdEventsVersion {
    /// All versions, newest first.
    pub const ALL: [Self; 2] = [Self::V06, Self::V04];

    /// Returns the version string that CDEvents uses.
    pub const fn key(self) -> &'static str {
        match self {
            Self::V04 => "0.4.1",
            Self::V06 => "0.6.0-draft",
        }
    }

    /// Returns whether this version sends the event kind as a CDEvents approval event.
    pub(super) const fn is_approval_event(self, kind: EventKind) -> bool {
        match (self, ApprovalStep::from_kind(kind)) {
            (_, None) => false,
            (Self::V06, Some(ApprovalStep::Updated)) => {
                matches!(kind, EventKind::RequestReviewed | EventKind::RequestEscalated)
            }
            (_, Some(_)) => true,
        }
    }
}

/// Builds the draft's `subject.content` for an approval event.
pub(super) fn subject_content(approval: ApprovalStep, event: &EventView, public_url: &str) -> Value {
    let mut content = json!({
        "approvalDetailsUrl": page_url(event, public_url).unwrap_or_else(|| public_url.to_owned()),
        "resourceTargetUrl": target_url(event, public_url),
    });
    if approval == ApprovalStep::Created {
        content["requestor"] = json!(actor_urn(event));
        return content;
    }
    content["responder"] = json!(actor_urn(event));
    content["decision"] = json!(decision(approval, event));
    if let ApprovalStep::Closed(status) = approval {
        content["status"] = json!(status);
    }
    content
}

/// Returns the draft's `decision` value. The draft requires one even if no one decided, so cancelled and expired
/// requests are `deferred`.
fn decision(approval: ApprovalStep, event: &EventView) -> &'static str {
    match (approval, event.detail()) {
        (ApprovalStep::Closed(status @ ("approved" | "rejected")), _) => status,
        (_, Some(EventDetail::RequestReviewed { verdict: Verdict::Approve, .. })) => "approved",
        (_, Some(EventDetail::RequestReviewed { verdict: Verdict::Reject, .. })) => "rejected",
        (_, Some(EventDetail::RequestEscalated { .. })) => "escalated",
        _ => "deferred",
    }
}

/// Returns the actor's URN: a member, or Countersign itself.
fn actor_urn(event: &EventView) -> String {
    match &event.actor {
        Some(actor) => format!("urn:countersign:member:{}", actor.id),
        None => "urn:countersign:system".to_owned(),
    }
}

/// Returns the URL of the target's settings page.
fn target_url(event: &EventView, public_url: &str) -> String {
    let kind = event.resource.map_or(Scope::Organization, |resource| resource.kind);
    let segment = match kind {
        Scope::Organization => return format!("{public_url}/settings/organization"),
        Scope::Project => "projects",
        Scope::Environment => "environments",
        Scope::Cluster => "clusters",
    };
    let id = event.resource.map(|resource| resource.id).unwrap_or_default();
    format!("{public_url}/settings/{segment}/{id}")
}
