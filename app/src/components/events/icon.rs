//! The icon and colour of each kind of event.

use governance::event::EventKind;
use governance::wire::events::EventView;

use crate::kit::{Glyph, Tone};

/// Returns an event's icon and colour. Only bypasses get the hazard colour.
pub fn icon_and_tone(event: &EventView) -> (Glyph, Tone) {
    use EventKind as K;
    // Show an unreadable event as an error.
    let Some(kind) = event.kind else { return (Glyph::TriangleAlert, Tone::Danger) };
    let (icon, tone) = match kind {
        K::RequestOpened => (Glyph::Plus, Tone::Neutral),
        K::RequestReviewed if event.detail["verdict"] == "reject" => (Glyph::X, Tone::Danger),
        K::RequestReviewed => (Glyph::Check, Tone::Ok),
        K::ReviewRetracted => (Glyph::Undo2, Tone::Warn),
        K::RequestCommented if event.detail["changesRequested"] == true => (Glyph::MessageSquare, Tone::Warn),
        K::RequestCommented => (Glyph::MessageSquare, Tone::Neutral),
        K::RequestApproved => (Glyph::CheckCheck, Tone::Ok),
        K::RequestRejected => (Glyph::X, Tone::Danger),
        K::RequestCancelled => (Glyph::Ban, Tone::Neutral),
        K::RequestExpired => (Glyph::Hourglass, Tone::Warn),
        K::RequestSuperseded => (Glyph::Layers, Tone::Warn),
        K::RequestNudged | K::RequestReminded => (Glyph::Clock, Tone::Accent),
        K::RequestEscalated => (Glyph::Users, Tone::Warn),
        K::RequestReevaluated | K::RequestResumed | K::OlderAllowed => (Glyph::RotateCcw, Tone::Accent),
        K::RequestWaiting => (Glyph::Hourglass, Tone::Info),
        K::RequestReady => (Glyph::Play, Tone::Ok),
        K::ScheduleCreated | K::ScheduleChanged => (Glyph::Snowflake, Tone::Neutral),
        K::RequestReopened => (Glyph::RotateCcw, Tone::Warn),
        K::RequestClaimed => (Glyph::Play, Tone::Info),
        K::ClaimRefused => (Glyph::TriangleAlert, Tone::Danger),
        K::RequestSucceeded => (Glyph::CircleCheck, Tone::Ok),
        K::RequestFailed => (Glyph::CircleX, Tone::Danger),
        K::AuditBroken => (Glyph::TriangleAlert, Tone::Danger),
        K::BreakGlassBypassed => (Glyph::Siren, Tone::Hazard),
        K::BreakGlassReviewed if event.detail["justified"] == false => (Glyph::X, Tone::Danger),
        K::BreakGlassStarted => (Glyph::Siren, Tone::Warn),
        K::BreakGlassRevoked => (Glyph::Ban, Tone::Neutral),
        K::BreakGlassExpired => (Glyph::Hourglass, Tone::Neutral),
        K::BreakGlassFrequent | K::BreakGlassReviewOverdue | K::FollowUpOverdue => (Glyph::TriangleAlert, Tone::Danger),
        K::BreakGlassReviewDue => (Glyph::Clock, Tone::Warn),
        K::BreakGlassReviewed => (Glyph::Check, Tone::Ok),
        K::FollowUpAsked => (Glyph::Clock, Tone::Neutral),
        K::FollowUpDone => (Glyph::CircleCheck, Tone::Ok),
        K::PolicyCreated | K::PolicyChanged => (Glyph::ShieldCheck, Tone::Neutral),
        K::PolicyArchived | K::ActionArchived | K::ScheduleArchived => (Glyph::Archive, Tone::Warn),
        K::ActionCreated | K::ActionChanged | K::ActionRestored => (Glyph::Zap, Tone::Neutral),
        K::BindingCreated | K::BindingChanged => (Glyph::Link, Tone::Neutral),
        K::BindingRemoved => (Glyph::Unlink, Tone::Warn),
        K::ProjectDeleted
        | K::EnvironmentDeleted
        | K::ClusterDeleted
        | K::TeamDeleted
        | K::OrgRoleDeleted
        | K::WebhookDeleted
        | K::ExecutorDeleted => (Glyph::Trash2, Tone::Warn),
        K::ProjectCreated | K::ProjectChanged => (Glyph::Box, Tone::Neutral),
        K::EnvironmentCreated | K::EnvironmentChanged | K::EnvironmentLabelled => (Glyph::Layers, Tone::Neutral),
        K::EnvironmentFrozen => (Glyph::Snowflake, Tone::Info),
        K::EnvironmentUnfrozen => (Glyph::SunSnow, Tone::Neutral),
        K::ClusterCreated | K::ClusterChanged | K::ClusterLabelled | K::ClusterGateChanged => {
            (Glyph::Server, Tone::Neutral)
        }
        K::MemberInvited | K::MemberJoined | K::MemberConfirmed | K::MemberReactivated => {
            (Glyph::UserPlus, Tone::Neutral)
        }
        K::MemberChanged | K::MemberSynced => (Glyph::User, Tone::Neutral),
        K::MemberErased | K::PayloadsRemoved => (Glyph::Trash2, Tone::Neutral),
        K::ProviderLinked | K::ProviderUnlinked => (Glyph::Link, Tone::Neutral),
        K::LoginLinkCreated => (Glyph::KeyRound, Tone::Warn),
        K::MemberDeactivated | K::InvitationRevoked => (Glyph::Ban, Tone::Warn),
        K::DelegationCreated | K::DelegationStarted => (Glyph::ArrowRightLeft, Tone::Neutral),
        K::DelegationEnded => (Glyph::Undo2, Tone::Neutral),
        K::TeamCreated | K::TeamChanged => (Glyph::Users, Tone::Neutral),
        K::OrgRoleCreated | K::OrgRoleChanged => (Glyph::Lock, Tone::Neutral),
        K::WebhookCreated | K::WebhookChanged => (Glyph::ArrowRightLeft, Tone::Neutral),
        K::ExecutorCreated | K::ExecutorChanged => (Glyph::Play, Tone::Neutral),
        K::ServiceAccountCreated | K::ServiceAccountChanged => (Glyph::KeyRound, Tone::Neutral),
        K::WebhookDisabled => (Glyph::Ban, Tone::Warn),
        K::TokenIssued
        | K::TokenRotated
        | K::TokenConfirmed
        | K::WebhookSecretRotated
        | K::ExecutorSecretRotated
        | K::FactorAdded
        | K::RecoveryCodesRenewed => (Glyph::KeyRound, Tone::Neutral),
        K::TokenRevoked | K::PasswordLinkCreated | K::FactorRemoved | K::RecoveryCodeUsed => {
            (Glyph::KeyRound, Tone::Warn)
        }
        K::OrganizationCreated | K::OrganizationChanged => (Glyph::Building2, Tone::Neutral),
        K::AuditExported => (Glyph::Download, Tone::Neutral),
    };
    // An approval with a new right must not look safer than the others.
    let is_too_calm = matches!(tone, Tone::Neutral | Tone::Ok) && event.prominent && event.session.is_none();
    (icon, if is_too_calm { Tone::Warn } else { tone })
}
