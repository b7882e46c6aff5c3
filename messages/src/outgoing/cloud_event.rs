//! Builds the body of a delivery as CloudEvents 1.0 JSON.
//!
//! A request's events up to its decision use CDEvents terms. An approval is created when the request is opened, updated
//! while it's pending, and closed when it's decided or ends. A request that needs no approval, or that break-glass
//! bypasses, is created and closed at once. If a request loses its approval, the approval is updated, and closed again
//! later. Events after the approval (claimed, succeeded, failed, refused) aren't approval events.
//!
//! The mapping above is Countersign's own, because CDEvents 0.4.1 has no approval events. [`CdEventsVersion::V06`]
//! follows the 0.6.0 draft instead.
//!
//! All other events have the type `dev.countersign.` plus the kind's key. Both forms carry the audit log's view of the
//! event, with the organization and the URL of the related page.

use super::cdevents::{self, CdEventsVersion};
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::DeliveryId;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use governance::wire::requests::request_url;
use serde_json::{Value, json};

/// The CloudEvents type of a test delivery.
pub const TEST_TYPE: &str = "dev.countersign.webhook.test";

/// The CDEvents lifecycle step of an approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ApprovalStep {
    Created,
    Updated,
    /// Holds the outcome, such as "approved".
    Closed(&'static str),
}

impl ApprovalStep {
    /// Returns `None` if the event kind isn't about an approval. The match is exhaustive, so every new kind must be
    /// classified.
    pub(super) const fn from_kind(kind: EventKind) -> Option<Self> {
        use EventKind as K;
        match kind {
            K::RequestOpened => Some(Self::Created),
            K::RequestReviewed
            | K::ReviewRetracted
            | K::RequestCommented
            | K::RequestReopened
            | K::RequestSuperseded
            | K::RequestNudged
            | K::RequestReminded
            | K::RequestEscalated
            | K::RequestReevaluated => Some(Self::Updated),
            K::RequestApproved => Some(Self::Closed("approved")),
            K::RequestRejected => Some(Self::Closed("rejected")),
            K::RequestCancelled => Some(Self::Closed("cancelled")),
            K::RequestExpired => Some(Self::Closed("expired")),
            K::RequestResumed
            | K::RequestWaiting
            | K::RequestReady
            | K::ScheduleCreated
            | K::ScheduleChanged
            | K::ScheduleArchived
            | K::OlderAllowed
            | K::RequestClaimed
            | K::ClaimRefused
            | K::RequestSucceeded
            | K::RequestFailed
            | K::BreakGlassStarted
            | K::BreakGlassBypassed
            | K::BreakGlassRevoked
            | K::BreakGlassExpired
            | K::BreakGlassFrequent
            | K::BreakGlassReviewDue
            | K::BreakGlassReviewOverdue
            | K::BreakGlassReviewed
            | K::FollowUpAsked
            | K::FollowUpOverdue
            | K::FollowUpDone
            | K::PolicyCreated
            | K::PolicyChanged
            | K::PolicyArchived
            | K::BindingCreated
            | K::BindingChanged
            | K::BindingRemoved
            | K::ProjectCreated
            | K::ProjectChanged
            | K::ProjectDeleted
            | K::EnvironmentCreated
            | K::EnvironmentChanged
            | K::EnvironmentLabelled
            | K::EnvironmentDeleted
            | K::EnvironmentFrozen
            | K::EnvironmentUnfrozen
            | K::ClusterCreated
            | K::ClusterChanged
            | K::ClusterLabelled
            | K::ClusterGateChanged
            | K::ClusterDeleted
            | K::MemberInvited
            | K::InvitationRevoked
            | K::MemberJoined
            | K::MemberChanged
            | K::MemberSynced
            | K::ProviderLinked
            | K::ProviderUnlinked
            | K::LoginLinkCreated
            | K::MemberDeactivated
            | K::MemberConfirmed
            | K::MemberReactivated
            | K::PasswordLinkCreated
            | K::FactorAdded
            | K::FactorRemoved
            | K::RecoveryCodeUsed
            | K::RecoveryCodesRenewed
            | K::MemberErased
            | K::DelegationCreated
            | K::DelegationStarted
            | K::DelegationEnded
            | K::TeamCreated
            | K::TeamChanged
            | K::TeamDeleted
            | K::ActionCreated
            | K::ActionChanged
            | K::ActionArchived
            | K::ActionRestored
            | K::OrgRoleCreated
            | K::OrgRoleChanged
            | K::OrgRoleDeleted
            | K::TokenIssued
            | K::TokenRotated
            | K::TokenConfirmed
            | K::TokenRevoked
            | K::ServiceAccountCreated
            | K::ServiceAccountChanged
            | K::WebhookCreated
            | K::WebhookChanged
            | K::WebhookDeleted
            | K::WebhookSecretRotated
            | K::WebhookDisabled
            | K::ExecutorCreated
            | K::ExecutorChanged
            | K::ExecutorDeleted
            | K::ExecutorSecretRotated
            | K::OrganizationCreated
            | K::OrganizationChanged
            | K::PayloadsRemoved
            | K::AuditExported
            | K::AuditBroken => None,
        }
    }

    const fn key(self) -> &'static str {
        match self {
            Self::Created => "created",
            Self::Updated => "updated",
            Self::Closed(_) => "closed",
        }
    }
}

/// Returns the CloudEvents type for an event kind. `kind` is `None` for an event that can't be parsed.
pub fn event_type(kind: Option<EventKind>, version: CdEventsVersion) -> String {
    match kind.map(|kind| (kind, ApprovalStep::from_kind(kind).filter(|_| version.is_approval_event(kind)))) {
        Some((_, Some(approval))) => format!("dev.cdevents.approval.{}.0.1.0", approval.key()),
        Some((kind, None)) => format!("dev.countersign.{}", kind.key()),
        None => "dev.countersign.unreadable".to_owned(),
    }
}

/// Builds the webhook body for an event. `public_url` is the server's public URL, without a trailing slash.
pub fn cloud_event(
    event: &EventView,
    organization: &OrganizationRef,
    public_url: &str,
    version: CdEventsVersion,
) -> Value {
    let source = source_url(organization, public_url);
    let kind = event_type(event.kind, version);
    let mut event_json = json!(event);
    event_json["organization"] = json!(organization);
    if let Some(url) = page_url(event, public_url) {
        event_json["url"] = json!(url);
    }
    let subject = event.request.as_ref().map(|request| request.id.to_string());
    let subject = subject.or_else(|| event.session.as_ref().map(|session| session.id.to_string()));
    let subject = subject.unwrap_or_else(|| event.subject.clone());
    let approval = event.kind.filter(|kind| version.is_approval_event(*kind)).and_then(ApprovalStep::from_kind);
    let data = match (approval, version) {
        (None, _) => event_json,
        (Some(approval), CdEventsVersion::V06) => json!({
            "context": {
                "specversion": version.key(), "id": event.id, "source": source, "type": kind, "timestamp": event.at,
            },
            "subject": {
                "id": subject, "source": source, "content": cdevents::subject_content(approval, event, public_url),
            },
            "customData": event_json,
            "customDataContentType": "application/json",
        }),
        (Some(approval), CdEventsVersion::V04) => json!({
            "context": {
                "version": version.key(), "id": event.id, "source": source, "type": kind, "timestamp": event.at,
            },
            "subject": {
                "id": subject, "source": source, "type": "approval", "content": subject_content(approval, event, public_url),
            },
            "customData": event_json,
            "customDataContentType": "application/json",
        }),
    };
    envelope(json!(event.id), &source, &kind, &subject, event.at, data)
}

/// Builds the body of a test delivery.
pub fn test_event(
    id: DeliveryId,
    at: Timestamp,
    webhook: &str,
    organization: &OrganizationRef,
    public_url: &str,
) -> Value {
    let data = json!({ "organization": organization, "sentence": t!(webhooks.test_sentence) });
    envelope(json!(id), &source_url(organization, public_url), TEST_TYPE, webhook, at, data)
}

/// Wraps `data` in a CloudEvents 1.0 envelope (JSON format §3).
pub(super) fn envelope(id: Value, source: &str, kind: &str, subject: &str, at: Timestamp, data: Value) -> Value {
    json!({
        "specversion": "1.0",
        "id": id,
        "source": source,
        "type": kind,
        "subject": subject,
        "time": at,
        "datacontenttype": "application/json",
        "data": data,
    })
}

/// Returns the CloudEvents `source` of an organization. Together with an event's `id`, it's globally unique.
pub(super) fn source_url(organization: &OrganizationRef, public_url: &str) -> String {
    format!("{public_url}/organizations/{}", organization.id)
}

/// Returns the URL of the event's request or break-glass session.
pub(crate) fn page_url(event: &EventView, public_url: &str) -> Option<String> {
    let request = event.request.as_ref().map(|request| request_url(public_url, request.id));
    request.or_else(|| event.session.as_ref().map(|session| format!("{public_url}/break-glass/{}", session.id)))
}

/// Builds `subject.content` for CDEvents 0.4.1, with the field names of its ticket events.
fn subject_content(approval: ApprovalStep, event: &EventView, public_url: &str) -> Value {
    let actor = event.actor_name();
    let mut content = json!({ "summary": event.subject });
    if let Some(url) = page_url(event, public_url) {
        content["uri"] = json!(url);
    }
    let actor_field = if approval == ApprovalStep::Created { "creator" } else { "updatedBy" };
    content[actor_field] = json!(actor);
    if let ApprovalStep::Closed(resolution) = approval {
        content["resolution"] = json!(resolution);
    }
    content
}
