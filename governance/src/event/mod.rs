//! Audit events as data and as sentences, and the members to alert about them (docs/reference/rules.md, section 10).

mod alerts;
mod kinds;
mod notice;
mod notification;
mod quiet;
mod quoting;
mod report_use;
mod sentence;

pub use crate::organization::actor::Actor;
pub use alerts::{Alert, BYPASS_BURST, affected_members, alert_recipients};
pub use kinds::{DelegationRef, EventDetail, EventKind, MemberRef, PolicyRef, TeamRef, TriggerRef};
pub use notice::{AttributedEvent, Notice};
pub use notification::NotificationKind;
pub use quiet::QuietHours;
pub use quoting::{has_comment, to_plain_text};
pub use report_use::ReportUse;
pub(crate) use sentence::describe_bypass;
#[cfg(feature = "report")]
pub(crate) use sentence::describe_freezes;
pub use sentence::frozen_environment;
pub(crate) use sentence::name_actions;

use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, MemberId, RequestId};
use crate::organization::resources::Target;
use crate::support::mode::Mode;

/// An event before the audit log assigns its sequence number.
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    pub at: Timestamp,
    pub actor: Actor,
    pub request: Option<RequestId>,
    pub session: Option<BreakGlassSessionId>,
    /// The affected target, including its hosting cluster. `None` for events about people, tokens and the organization.
    pub target: Option<Target>,
    /// A description of the subject that stays valid later: "#42 release.deploy to api / production", "team SRE".
    pub subject: String,
    /// The member who is personally affected. Unless they're the actor, they're alerted whatever their permissions.
    pub concerns: Option<MemberId>,
    /// The event's kind and details.
    pub detail: EventDetail,
}

impl Event {
    /// Whether the event must be highlighted wherever it's shown: break-glass events, refused claims, bindings that
    /// end or enter test mode, disabled webhooks and a broken audit log. So must events whose evidence
    /// [weakens protection](crate::reporting::evidence::Evidence::weakens).
    pub const fn prominent(&self) -> bool {
        self.session.is_some()
            || matches!(
                self.detail,
                EventDetail::ClaimRefused { .. }
                    | EventDetail::BindingRemoved { .. }
                    | EventDetail::BindingChanged { mode: Mode::Observe, .. }
                    | EventDetail::WebhookDisabled { .. }
                    | EventDetail::AuditBroken { .. }
            )
    }
}
