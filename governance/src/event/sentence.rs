//! Renders events as sentences that follow the actor's name ("Bo approved").

use super::ReportUse;
use super::{DelegationRef, EventDetail, MemberRef, PolicyRef, TriggerRef};
use crate::gate::Gate;
use crate::organization::action::{Action, Actions};
use crate::organization::factor::Factor;
use crate::organization::people::summarize_names;
use crate::policy::Mode;
use crate::refusal::Violation;
use crate::support::state::{ACCESS_ENDED, Basis, Verdict, says_access_stopped};
use crate::timing::time::{day_in_words, duration_in_words, length_in_words};
use chrono::TimeDelta;

impl EventDetail {
    /// Describes what the actor did: "approved", "requested approval". The event's subject is shown separately. The
    /// text is rendered on display and never stored, so its wording can change.
    pub fn sentence(&self) -> String {
        self.sentence_with(&Actions::default())
    }

    /// Like [`Self::sentence`], with the names of your own actions in place of their keys.
    pub fn sentence_with(&self, known: &Actions) -> String {
        let fixed = match self {
            Self::RequestOpened {
                gate, policies, resubmission_of, triggered_by, options, observed_schedules, ..
            } => {
                let names = join_policy_names(policies);
                let again = resubmission_of.map(|number| t!(events.opened_again, number)).unwrap_or_default();
                let job = triggered_by_suffix(triggered_by.as_ref());
                let opened = match gate {
                    Gate::Pending => t!(events.opened_pending, again, job),
                    // No policy was skipped, only a freeze, which the separate bypass event names.
                    Gate::Bypassed if names.is_empty() => t!(events.opened_under_break_glass, again, job),
                    Gate::Bypassed => t!(events.opened_skipping, again, job, policies = names),
                    Gate::Allowed => t!(events.opened_allowed, again, job),
                    Gate::Blocked => t!(events.opened_refused, job),
                };
                return opened + &opening_notes(&options.tickets, observed_schedules);
            }
            Self::RequestReviewed { verdict, on_behalf_of, confirmed, via, .. } => {
                let did = match verdict {
                    Verdict::Approve => t!(events.approved),
                    Verdict::Reject => t!(events.rejected),
                };
                let name = on_behalf_of.as_ref().map(|of| t!(events.reviewed_for, name = of.name)).unwrap_or_default();
                let with = match confirmed {
                    Some(Factor::Passkey) => t!(events.confirmed_passkey),
                    Some(Factor::Code) => t!(events.confirmed_code),
                    None => "",
                };
                let place = if via.is_some() { t!(events.reviewed_in_slack) } else { "" };
                return format!("{did}{name}{place}{with}");
            }
            Self::ReviewRetracted => t!(events.review_withdrawn),
            Self::RequestCommented { changes_requested: true, .. } => t!(events.changes_requested),
            Self::RequestCommented { .. } => t!(events.commented),
            Self::RequestApproved { basis } => match basis {
                Basis::Quorum => t!(events.approved_by_quorum),
                Basis::NoPolicy => t!(events.approved_without_policy),
                Basis::BreakGlass => t!(events.approved_by_break_glass),
            },
            Self::RequestRejected => t!(events.closed_as_rejected),
            Self::RequestCancelled { .. } => t!(events.cancelled),
            Self::RequestExpired { approved: false, .. } => t!(events.expired_undecided),
            Self::RequestExpired { approved: true, session_over: true } => {
                t!(events.expired_with_session)
            }
            Self::RequestExpired { approved: true, .. } => {
                t!(events.expired_not_run)
            }
            Self::RequestReopened { violations } => {
                return t!(events.reopened, violations = join_violations(violations));
            }
            Self::RequestSuperseded { by } => {
                return t!(events.superseded, newer = by);
            }
            Self::RequestNudged { members, count } => {
                return t!(
                    events.nudged,
                    names = summarize_names(members.iter().map(|member| member.name.as_str()), *count)
                );
            }
            Self::RequestReminded { policies, count } => {
                return t!(events.reminded, count = *count, policies = join_policy_names(policies));
            }
            Self::RequestEscalated { policies, team, count } => {
                let nobody = if *count == 0 { t!(events.escalated_to_no_one) } else { "" };
                return t!(events.escalated, team = team.name, no_one = nobody, policies = join_policy_names(policies));
            }
            Self::RequestReevaluated { policies, dropped, unconfirmed } => {
                return describe_reevaluation(policies, dropped, unconfirmed);
            }
            Self::RequestWaiting { violations, .. } => {
                return t!(timing.event_waiting, reasons = join_violations(violations));
            }
            Self::RequestReady => t!(timing.event_ready),
            Self::ScheduleCreated { change } => return t!(schedules.event_created, change),
            Self::ScheduleChanged { version, change } => return t!(schedules.event_changed, version, change),
            Self::ScheduleArchived => t!(schedules.event_archived),
            Self::RequestResumed => t!(events.resumed),
            Self::OlderAllowed { newer } => {
                return t!(events.older_allowed, newer);
            }
            Self::RequestClaimed { executor: None, .. } => t!(events.claimed),
            Self::RequestClaimed { executor: Some(executor), .. } => {
                return t!(events.sent_to_executor, place = executor);
            }
            Self::ClaimRefused { violations, executor: None } => {
                return t!(events.claim_refused, violations = join_violations(violations));
            }
            Self::ClaimRefused { violations, executor: Some(executor) } => {
                return t!(events.sending_refused, place = executor, violations = join_violations(violations));
            }
            Self::RequestSucceeded { .. } | Self::RequestFailed { .. } if self.ends_access() => t!(events.ended_access),
            Self::RequestSucceeded { .. } => t!(events.succeeded),
            Self::RequestFailed { executor: Some(executor), given_up: Some(why), .. } => {
                return why.sentence(executor);
            }
            Self::RequestFailed { .. } => t!(events.failed),
            Self::BreakGlassStarted { scope, actions, .. } => {
                return t!(events.break_glass_started, actions = name_actions(actions.iter().copied(), known), scope);
            }
            Self::BreakGlassBypassed { policies, freezes, .. } => return describe_bypass(policies, freezes),
            Self::BreakGlassRevoked { seconds, .. } => {
                return t!(events.break_glass_ended, duration = duration_in_words(TimeDelta::seconds(*seconds)));
            }
            Self::BreakGlassExpired { seconds } => {
                return t!(events.break_glass_expired, duration = duration_in_words(TimeDelta::seconds(*seconds)));
            }
            Self::BreakGlassFrequent { count, limit } => {
                return t!(events.break_glass_frequent, number = count, limit);
            }
            Self::BreakGlassReviewDue { .. } => t!(events.break_glass_review_due),
            Self::BreakGlassReviewOverdue { .. } => t!(events.break_glass_review_overdue),
            Self::BreakGlassReviewed { justified: true, .. } => t!(events.break_glass_justified),
            Self::BreakGlassReviewed { justified: false, .. } => t!(events.break_glass_not_justified),
            Self::FollowUpAsked { owner, due, .. } => {
                return t!(events.follow_up_requested, owner = owner.name, day = day_in_words(*due));
            }
            Self::FollowUpOverdue { owner, due, .. } => {
                return t!(events.follow_up_overdue, owner = owner.name, day = day_in_words(*due));
            }
            Self::FollowUpDone { owner: Some(owner), due: Some(due), .. } => {
                return t!(events.follow_up_of_owner_done, owner = owner.name, day = day_in_words(*due));
            }
            Self::FollowUpDone { .. } => t!(events.follow_up_done),
            Self::PolicyCreated { .. } => t!(events.policy_created),
            Self::PolicyChanged { version } => return t!(events.policy_changed, version),
            Self::PolicyArchived => t!(events.policy_archived),
            Self::BindingCreated { place, mode: Mode::Enforce } => return t!(events.binding_created, place),
            Self::BindingCreated { place, mode: Mode::Observe } => return t!(events.binding_created_to_test, place),
            Self::BindingChanged { place, mode: Mode::Enforce } => return t!(events.binding_enforced, place),
            Self::BindingChanged { place, mode: Mode::Observe } => return t!(events.binding_in_test_mode, place),
            Self::BindingRemoved { place, .. } => return t!(events.binding_removed, place),
            Self::ProjectCreated => t!(events.project_created),
            Self::ProjectChanged { change } if change.is_empty() => t!(events.project_changed),
            Self::ProjectDeleted => t!(events.project_deleted),
            Self::EnvironmentCreated => t!(events.environment_created),
            Self::EnvironmentChanged { change } if change.is_empty() => t!(events.environment_changed),
            Self::EnvironmentDeleted => t!(events.environment_deleted),
            Self::EnvironmentFrozen { .. } => t!(events.environment_frozen),
            Self::EnvironmentUnfrozen => t!(events.environment_unfrozen),
            Self::ClusterCreated => t!(events.cluster_created),
            Self::ClusterChanged { change } if change.is_empty() => t!(events.cluster_changed),
            Self::ClusterDeleted => t!(events.cluster_deleted),
            Self::MemberInvited { change } if change.is_empty() => t!(events.member_invited),
            Self::InvitationRevoked => t!(events.invitation_revoked),
            Self::MemberJoined => t!(events.member_joined),
            Self::ProjectChanged { change }
            | Self::EnvironmentChanged { change }
            | Self::ClusterChanged { change }
            | Self::MemberInvited { change }
            | Self::EnvironmentLabelled { change }
            | Self::ClusterLabelled { change }
            | Self::ClusterGateChanged { change }
            | Self::MemberChanged { change }
            | Self::MemberSynced { change, .. }
            | Self::TeamChanged { change }
            | Self::OrgRoleCreated { change }
            | Self::OrgRoleChanged { change }
            | Self::WebhookChanged { change }
            | Self::ExecutorChanged { change }
            | Self::ServiceAccountChanged { change }
            | Self::OrganizationChanged { change } => return change.clone(),
            Self::ProviderLinked { provider } => return t!(events.provider_linked, provider),
            Self::ProviderUnlinked => t!(events.provider_unlinked),
            Self::LoginLinkCreated => t!(events.login_link_created),
            Self::MemberDeactivated => t!(events.member_deactivated),
            Self::MemberConfirmed => t!(events.member_confirmed),
            Self::MemberReactivated => t!(events.member_reactivated),
            Self::PasswordLinkCreated { name, .. } => {
                return t!(events.password_link_created, name);
            }
            Self::FactorAdded { factor, name } => {
                return t!(events.factor_added, device = describe_factor(*factor, name));
            }
            Self::FactorRemoved { factor, name } => {
                return t!(events.factor_removed, device = describe_factor(*factor, name));
            }
            Self::RecoveryCodeUsed { left } => return t!(events.recovery_code_used, count = *left),
            Self::RecoveryCodesRenewed => t!(events.recovery_codes_renewed),
            Self::MemberErased { texts: false, .. } => t!(events.member_erased),
            Self::MemberErased { texts: true, .. } => t!(events.member_erased_with_texts),
            Self::DelegationCreated { delegation } => {
                let DelegationRef { delegate, first_day, last_day, .. } = delegation;
                let (first, last) = (day_in_words(*first_day), day_in_words(*last_day));
                let days = if first == last {
                    t!(events.delegation_day, day = first)
                } else {
                    t!(events.delegation_days, first, last)
                };
                return t!(events.delegation_created, delegate = delegate.name, days);
            }
            Self::DelegationStarted { delegation } => {
                let DelegationRef { delegator, delegate, last_day, .. } = delegation;
                let until = day_in_words(*last_day);
                return t!(events.delegation_started, delegate = delegate.name, delegator = delegator.name, until);
            }
            Self::DelegationEnded { delegation, .. } => {
                let DelegationRef { delegator, delegate, .. } = delegation;
                return t!(events.delegation_ended, delegate = delegate.name, delegator = delegator.name);
            }
            Self::TeamCreated => t!(events.team_created),
            Self::ActionCreated => t!(events.action_created),
            Self::ActionChanged { change } => return change.clone(),
            Self::ActionArchived => t!(events.action_archived),
            Self::ActionRestored => t!(events.action_restored),
            Self::TeamDeleted => t!(events.team_deleted),
            Self::OrgRoleDeleted => t!(events.org_role_deleted),
            Self::TokenIssued { scopes } => return t!(events.token_created, scopes = scopes.join(", ")),
            Self::TokenRotated { previous_hours } => {
                return describe_rotation(t!(events.secret_of_token), *previous_hours);
            }
            Self::TokenConfirmed => t!(events.token_confirmed),
            Self::TokenRevoked => t!(events.token_revoked),
            Self::ServiceAccountCreated { scopes } => {
                return t!(events.service_account_created, scopes = scopes.join(", "));
            }
            Self::WebhookCreated { host, events } => {
                let what = if *events == ["*"] { t!(events.all_events).to_owned() } else { events.join(", ") };
                return t!(events.webhook_created, events = what, host);
            }
            Self::WebhookDeleted => t!(events.webhook_deleted),
            Self::WebhookSecretRotated { previous_hours } => {
                return describe_rotation(t!(events.secret_of_webhook), *previous_hours);
            }
            Self::ExecutorCreated { host, actions } => {
                let names = name_actions(actions.iter().filter_map(|key| key.parse().ok()), known);
                let what = if actions.is_empty() { t!(events.all_approved_requests).to_owned() } else { names };
                return t!(events.executor_created, host, actions = what);
            }
            Self::ExecutorDeleted => t!(events.executor_deleted),
            Self::ExecutorSecretRotated { previous_hours } => {
                return describe_rotation(t!(events.secret_of_executor), *previous_hours);
            }
            Self::WebhookDisabled { description } => return t!(events.webhook_disabled, reason = description),
            Self::OrganizationCreated => t!(events.organization_created),
            Self::PayloadsRemoved { count, months } => {
                let months = t!(time.months, count = *months);
                return t!(events.payloads_removed, count = *count, months);
            }
            Self::AuditExported { through, .. } if self.report_use() == Some(ReportUse::Viewed) => {
                return t!(events.report_viewed, through);
            }
            Self::AuditExported { format, filter, through } => {
                return match filter.as_str() {
                    "" => t!(events.audit_exported, through, format),
                    filter => t!(events.audit_exported_in_part, through, format, filter),
                };
            }
            Self::AuditBroken { description, .. } => {
                return t!(events.audit_broken, fault = description);
            }
        };
        fixed.to_owned()
    }

    /// Returns the actor's name for an event that no member caused: the executor that reported a result ("The executor
    /// of project api"), the identity provider that synced groups, the server's administrator, or Countersign itself.
    pub fn system_actor_name(&self) -> String {
        match self {
            Self::RequestSucceeded { executor: Some(executor_name), .. }
            | Self::RequestFailed { executor: Some(executor_name), given_up: None, .. } => {
                t!(events.actor_executor, place = executor_name)
            }
            Self::BindingRemoved { by_administrator: true, .. }
            | Self::PasswordLinkCreated { by_administrator: true, .. }
            | Self::FactorRemoved { .. }
            | Self::MemberConfirmed
            | Self::TokenConfirmed
            | Self::ProviderUnlinked
            | Self::LoginLinkCreated => t!(events.actor_administrator).to_owned(),
            Self::MemberSynced { provider, .. } => provider.clone(),
            _ => "Countersign".to_owned(),
        }
    }

    /// Returns the event's free text: a comment, a reason or the detail of a result.
    pub fn text(&self) -> Option<&str> {
        let text = match self {
            Self::RequestReviewed { comment, .. }
            | Self::RequestCommented { comment, .. }
            | Self::RequestCancelled { comment } => comment,
            Self::RequestOpened { reason, .. }
            | Self::EnvironmentFrozen { reason }
            | Self::MemberErased { reason, .. }
            | Self::BreakGlassStarted { reason, .. } => reason,
            Self::BreakGlassBypassed { justification, .. } => justification,
            Self::DelegationCreated { delegation } => &delegation.note,
            Self::BreakGlassRevoked { because, .. } => because,
            Self::BreakGlassReviewed { account, .. } => account,
            Self::FollowUpAsked { what, .. } | Self::FollowUpOverdue { what, .. } | Self::FollowUpDone { what, .. } => {
                what
            }
            // The event's sentence already says why Countersign gave up on the executor.
            Self::RequestFailed { given_up: Some(_), .. } => return None,
            Self::RequestSucceeded { detail, .. } | Self::RequestFailed { detail, .. } => detail,
            _ => return None,
        };
        (!text.is_empty()).then_some(text.as_str())
    }

    /// Only the text of a stored result says that someone ended access.
    pub(crate) fn ends_access(&self) -> bool {
        match self {
            Self::RequestSucceeded { detail, executor: None } => detail == ACCESS_ENDED,
            Self::RequestFailed { detail, executor: None, .. } => says_access_stopped(detail),
            _ => false,
        }
    }
}

/// Names a new request's tickets, and the observed schedules that would have blocked it.
fn opening_notes(tickets: &[String], observed_schedules: &[String]) -> String {
    let tickets = (!tickets.is_empty()).then(|| format!(" ({})", tickets.join(", ")));
    let observed = observed_schedules.iter().map(|schedule| t!(timing.event_would_block, schedule));
    tickets.into_iter().chain(observed).collect()
}

/// Returns the suffix that names who started the requesting job: " for a job that Bo started".
pub(super) fn triggered_by_suffix(triggered_by: Option<&TriggerRef>) -> String {
    let name = triggered_by.map(|by| if by.name.is_empty() { t!(events.unknown_person) } else { &by.name });
    name.map(|name| t!(events.for_job, name)).unwrap_or_default()
}

/// Describes a second factor: "the passkey Laptop", or "an authenticator app" if it has its default name.
fn describe_factor(factor: Factor, name: &str) -> String {
    let kind = factor.name();
    match factor {
        _ if !name.eq_ignore_ascii_case(kind) => t!(events.device_named, kind, name),
        Factor::Passkey => t!(events.device_passkey, kind),
        Factor::Code => t!(events.device_app, kind),
    }
}

fn describe_rotation(secret_owner: &str, previous_hours: u32) -> String {
    if previous_hours == 0 {
        return t!(events.rotated_at_once, owner = secret_owner);
    }
    let hours = length_in_words(TimeDelta::hours(previous_hours.into()));
    t!(events.rotated_with_overlap, owner = secret_owner, duration = hours)
}

fn join_policy_names(policies: &[PolicyRef]) -> String {
    policies.iter().map(|policy| policy.name.as_str()).collect::<Vec<_>>().join(", ")
}

fn describe_reevaluation(policies: &[PolicyRef], dropped: &[PolicyRef], unconfirmed: &[MemberRef]) -> String {
    let newer =
        policies.iter().map(|policy| t!(events.version_applies, version = policy.version, policy = policy.name));
    let no_longer_applying = dropped.iter().map(|policy| t!(events.no_longer_applies, policy = policy.name));
    let must_reapprove = unconfirmed.iter().map(|member| t!(events.must_approve_again, name = member.name));
    t!(
        events.reevaluated,
        changes = newer.chain(no_longer_applying).chain(must_reapprove).collect::<Vec<_>>().join(", ")
    )
}

/// Lists the checks that break-glass skipped: "skipped Production (version 2), the freeze of production".
pub(crate) fn describe_bypass<'a>(
    policies: impl IntoIterator<Item = &'a PolicyRef>,
    freezes: impl IntoIterator<Item = &'a String>,
) -> String {
    let policies =
        policies.into_iter().map(|policy| t!(events.skipped_policy, policy = policy.name, version = policy.version));
    let freezes = freezes.into_iter().map(|freeze| describe_freeze(freeze));
    t!(events.skipped, checks = policies.chain(freezes).collect::<Vec<_>>().join(", "))
}

/// Lists the freezes and other waits that break-glass skipped.
#[cfg(feature = "report")]
pub(crate) fn describe_freezes(freezes: &[String]) -> String {
    if freezes.is_empty() {
        return t!(events.skipped_wait).to_owned();
    }
    // Both the request's approval and its claim can skip one.
    let distinct = std::collections::BTreeSet::from_iter(freezes.iter().map(|freeze| describe_freeze(freeze)));
    Vec::from_iter(distinct).join(", ")
}

fn describe_freeze(freeze: &str) -> String {
    frozen_environment(freeze)
        .map_or_else(|| freeze.to_owned(), |(environment, _)| t!(events.skipped_freeze, environment))
}

/// Names actions as pages do: "Deploy, Cluster Sync".
pub(crate) fn name_actions(actions: impl Iterator<Item = Action>, known: &Actions) -> String {
    Vec::from_iter(actions.map(|action| known.short_name(action))).join(", ")
}

/// Splits a freeze message ("production is frozen: Quarter end") into the environment and the reason.
/// Returns `None` for the other waits that break-glass skips, such as "the schedule Weekend freeze".
pub fn frozen_environment(skipped: &str) -> Option<(&str, Option<&str>)> {
    let (environment, reason) = skipped.split_once(" is frozen").filter(|_| !skipped.starts_with("the "))?;
    Some((environment, reason.strip_prefix(": ")))
}

/// Joins the violations' messages into one line.
pub(super) fn join_violations(violations: &[Violation]) -> String {
    violations.iter().map(|violation| violation.message.as_str()).collect::<Vec<_>>().join("; ")
}
