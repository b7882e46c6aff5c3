//! Former names and forms of public items, so that programs written against earlier releases still compile. Don't use them in new code.
//!
//! Each module here holds the aliases of one public module, which re-exports them. Aliases of methods follow.
#![allow(deprecated, clippy::wrong_self_convention, clippy::type_complexity, clippy::should_implement_trait)]

pub mod action {
    #[deprecated = "use `ParseActionError`"] pub use crate::action::ParseActionError as NoAction;
    #[deprecated = "use `Scope`"] pub use crate::Scope as Aim;
}

pub mod audience {
    #[deprecated = "use `PlannedNotification`"] pub use crate::audience::PlannedNotification as News;
    #[deprecated = "use `AwaitedApprovers`"] pub use crate::audience::AwaitedApprovers as Waiting;
    #[deprecated = "use `expiry_warning_period`"] pub fn soon(request_ttl: chrono::TimeDelta) -> chrono::TimeDelta { crate::audience::expiry_warning_period(request_ttl) }
    #[deprecated = "use `expiry_warning_recipients`"] pub fn expiring(request: &crate::Request, settings: &crate::Settings, roster: &crate::Roster, now: crate::Timestamp) -> Option<std::collections::BTreeSet<crate::ids::MemberId>> { crate::audience::expiry_warning_recipients(request, settings, roster, now) }
}

pub mod audit {
    #[deprecated = "use `MAX_DIGESTS_PER_LINE`"] pub const MOST_DIGESTS: usize = crate::audit::MAX_DIGESTS_PER_LINE;
    #[deprecated = "use `TrustedKeys`"] pub use crate::audit::TrustedKeys as Keys;
    #[deprecated = "use `OmittedEvents`"] pub use crate::audit::OmittedEvents as Omitted;
    #[deprecated = "use `RetainedHash`"] pub use crate::audit::RetainedHash as Left;
    #[deprecated = "use `VerificationSummary`"] pub use crate::audit::VerificationSummary as Intact;
}

pub mod break_glass {
    #[deprecated = "use `SessionTransition`"] pub use crate::break_glass::SessionTransition as Step;
    #[deprecated = "use `SessionEnd`"] pub use crate::break_glass::SessionEnd as End;
    #[deprecated = "use `OwedReview`"] pub use crate::break_glass::OwedReview as Owed;
    #[deprecated = "use `SessionHistory`"] pub use crate::break_glass::SessionHistory as Past;
    #[deprecated = "use `ReviewUrgency`"] pub use crate::break_glass::ReviewUrgency as Standing;
    #[deprecated = "use `is_holder_authorized`"] pub fn may_hold(session: &crate::break_glass::Session, roster: &crate::Roster) -> bool { crate::break_glass::is_holder_authorized(session, roster) }
    #[deprecated = "use `SessionReviewReport`"] pub use crate::break_glass::SessionReviewReport as Account;
    #[deprecated = "use `NewSession`"] pub use crate::break_glass::NewSession as Wish;
}

#[cfg(feature = "cases")]
pub mod cases {
    #[deprecated = "use `ReportValue`"] pub use crate::cases::ReportValue as Shown;
}

pub mod changes {
    #[deprecated = "use `AppliedChanges`"] pub use crate::changes::AppliedChanges as Applied;
    #[deprecated = "use `ChangeError`"] pub use crate::changes::ChangeError as Obstacle;
    #[deprecated = "use `ChangeStep`"] pub use crate::changes::ChangeStep as Step;
}

#[cfg(feature = "difference")]
pub mod difference {
    #[deprecated = "use `read_changes(payload).summary().to_text(max_lines)`"] pub fn summarize_changes(payload: &crate::Payload, max_lines: usize) -> Vec<String> { crate::difference::read_changes(payload).summary().to_text(max_lines) }
    #[deprecated = "use `DiffLine`"] pub use crate::difference::DiffLine as Side;
    #[deprecated = "use `TextComparison`"] pub use crate::difference::TextComparison as Texts;
    #[deprecated = "use `quoted_string_end`"] pub fn quoted(line: &str, start: usize) -> usize { crate::difference::quoted_string_end(line, start) }
    #[deprecated = "use `pretty_print_json`"] pub fn laid_out(text: &str, sort_keys: bool) -> Option<String> { crate::difference::pretty_print_json(text, sort_keys) }
    #[deprecated = "use `normalize_json_pair`"] pub fn laid_out_alike(before: &str, after: &str, language: crate::difference::Language) -> Option<(String, String)> { crate::difference::normalize_json_pair(before, after, language) }
    #[deprecated = "use `changed_ranges`"] pub fn marks(before: &str, after: &str) -> (Vec<std::ops::Range<usize>>, Vec<std::ops::Range<usize>>) { crate::difference::changed_ranges(before, after) }
    #[deprecated = "use `SECRET_MASK`"] pub const DOTS: &str = crate::difference::SECRET_MASK;
    #[deprecated = "use `secrets_in_line`"] pub fn on_line(secrets: &[std::ops::Range<usize>], start: usize, line: &str) -> Vec<std::ops::Range<usize>> { crate::difference::secrets_in_line(secrets, start, line) }
    #[deprecated = "use `find_secrets`"] pub fn secrets(text: &str, language: crate::difference::Language) -> Vec<std::ops::Range<usize>> { crate::difference::find_secrets(text, language) }
    #[deprecated = "use `read_changes(payload).summary().to_text(max_lines)`"] pub fn telling_changes(payload: &crate::Payload, max_lines: usize) -> Vec<String> { crate::difference::summarize_changes(payload, max_lines) }
}

pub mod evaluation {
    #[deprecated = "use `suggestion`"] pub use crate::evaluation::suggestion as finish;
    #[deprecated = "use `contributors`"] pub use crate::evaluation::contributors as part;
    #[deprecated = "use `MissingRequirement`"] pub use crate::evaluation::MissingRequirement as Missing;
    #[deprecated = "use `FeasibilityOutlook`"] pub use crate::evaluation::FeasibilityOutlook as Outlook;
    #[deprecated = "use `blocked_requesters`"] pub fn for_every_requester(policy: &crate::Policy, roster: &crate::Roster) -> Vec<(crate::ids::MemberId, Vec<String>)> { crate::evaluation::blocked_requesters(policy, roster) }
    #[deprecated = "use `ApproverSuggestion`"] pub use crate::evaluation::ApproverSuggestion as Finish;
    #[deprecated = "use `ApproverSlot`"] pub use crate::evaluation::ApproverSlot as Slot;
    #[deprecated = "use `suggest_approvers`"] pub fn finish(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, requester: impl Into<crate::Requesters>, roster: &crate::Roster) -> Option<crate::evaluation::ApproverSuggestion> { crate::evaluation::suggest_approvers(policies, approved, requester, roster) }
    #[deprecated = "use `ApprovalNeedCheck`"] pub use crate::evaluation::ApprovalNeedCheck as Needed;
    #[deprecated = "use `GroupedNeed`"] pub use crate::evaluation::GroupedNeed as Need;
    #[deprecated = "use `can_contribute`"] pub fn takes_part(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, approval: impl Into<crate::policy::Approval>, requester: impl Into<crate::Requesters>, roster: &crate::Roster) -> bool { crate::evaluation::can_contribute(policies, approved, approval, requester, roster) }
    #[deprecated = "use `possible_contributors`"] pub fn taking_part(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, requester: impl Into<crate::Requesters>, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { crate::evaluation::possible_contributors(policies, approved, requester, roster) }
    #[deprecated = "use `BoundedSearchResult`"] pub use crate::evaluation::BoundedSearchResult as Few;
    #[deprecated = "use `SearchBudget`"] pub use crate::evaluation::SearchBudget as Looks;
    #[deprecated = "use `SmallestApproverSet`"] pub use crate::evaluation::SmallestApproverSet as Smallest;
    #[deprecated = "use `find_at_most`"] pub fn few_enough(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, candidates: &std::collections::BTreeSet<crate::ids::MemberId>, max_size: usize, requester: Option<crate::ids::MemberId>, roster: &crate::Roster, budget: &crate::evaluation::SearchBudget) -> crate::evaluation::BoundedSearchResult { crate::evaluation::find_at_most(policies, approved, candidates, max_size, requester, roster, budget) }
    #[deprecated = "moved to `impact`"] pub use crate::impact::{Impact, PolicyImpact, RequestImpact, impact};
    #[deprecated = "moved to `impact`"] pub mod impact { pub use crate::impact::{Impact, PolicyImpact, RequestImpact, impact, takes}; }
}

pub mod evaluation_contributors {
    #[deprecated = "use `possible_contributors`"] pub fn taking_part(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, requester: impl Into<crate::Requesters>, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { crate::evaluation::contributors::possible_contributors(policies, approved, requester, roster) }
    #[deprecated = "use `can_contribute`"] pub fn takes_part(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, approval: impl Into<crate::policy::Approval>, requester: impl Into<crate::Requesters>, roster: &crate::Roster) -> bool { crate::evaluation::contributors::can_contribute(policies, approved, approval, requester, roster) }
}

pub mod evaluation_evaluate {
    #[deprecated = "use `MissingRequirement`"] pub use crate::evaluation::evaluate::MissingRequirement as Missing;
}

pub mod evaluation_feasibility {
    #[deprecated = "use `blocked_requesters`"] pub fn for_every_requester(policy: &crate::Policy, roster: &crate::Roster) -> Vec<(crate::ids::MemberId, Vec<String>)> { crate::evaluation::feasibility::blocked_requesters(policy, roster) }
    #[deprecated = "use `FeasibilityOutlook`"] pub use crate::evaluation::feasibility::FeasibilityOutlook as Outlook;
}

pub mod evaluation_smallest {
    #[deprecated = "use `SmallestApproverSet`"] pub use crate::evaluation::smallest::SmallestApproverSet as Smallest;
    #[deprecated = "use `BoundedSearchResult`"] pub use crate::evaluation::smallest::BoundedSearchResult as Few;
    #[deprecated = "use `find_at_most`"] pub fn few_enough(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, candidates: &std::collections::BTreeSet<crate::ids::MemberId>, max_size: usize, requester: Option<crate::ids::MemberId>, roster: &crate::Roster, budget: &crate::evaluation::SearchBudget) -> crate::evaluation::BoundedSearchResult { crate::evaluation::smallest::find_at_most(policies, approved, candidates, max_size, requester, roster, budget) }
    #[deprecated = "use `SearchBudget`"] pub use crate::evaluation::smallest::SearchBudget as Looks;
}

pub mod evaluation_suggestion {
    #[deprecated = "use `ApproverSuggestion`"] pub use crate::evaluation::suggestion::ApproverSuggestion as Finish;
    #[deprecated = "use `ApproverSlot`"] pub use crate::evaluation::suggestion::ApproverSlot as Slot;
    #[deprecated = "use `suggest_approvers`"] pub fn finish(policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, requester: impl Into<crate::Requesters>, roster: &crate::Roster) -> Option<crate::evaluation::ApproverSuggestion> { crate::evaluation::suggestion::suggest_approvers(policies, approved, requester, roster) }
}

pub mod event {
    #[deprecated = "use `frozen_environment`"] pub fn parse_freeze_message(freeze: &str) -> (&str, Option<&str>) { crate::event::frozen_environment(freeze).unwrap_or((freeze, None)) }
    #[deprecated = "use `alert_recipients`"] pub fn alerted(kind: crate::event::EventKind, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { crate::event::alert_recipients(kind, roster) }
    #[deprecated = "use `affected_members`"] pub fn concerned(event: &crate::event::Event, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { crate::event::affected_members(event, roster) }
    #[deprecated = "use `AttributedEvent`"] pub use crate::event::AttributedEvent as Deed;
    #[deprecated = "use `frozen_environment`"] pub fn frozen(freeze: &str) -> (&str, Option<&str>) { crate::event::parse_freeze_message(freeze) }
    #[deprecated = "use `to_plain_text`"] pub fn written(kind: Option<crate::event::EventKind>, text: &str) -> String { crate::event::to_plain_text(kind, text) }
    #[deprecated = "moved to `audience`"] pub use crate::audience::{Audience, CHANGES_MEMBERSHIP, News, Waiting, audience, expiring, soon};
    #[deprecated = "use `Request::awaited_approvers`"] pub fn waits_for(request: &crate::Request, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { request.awaited_approvers(roster) }
}

pub mod execution {
    #[deprecated = "use `ExecutorRoute`"] pub use crate::execution::ExecutorRoute as Charge;
    #[deprecated = "use `find_executor`"] pub fn in_charge<'a>(executors: &'a [crate::execution::ExecutorRoute], action: crate::Action, target: &crate::Target, directory: &crate::Directory) -> Option<&'a crate::execution::ExecutorRoute> { crate::execution::find_executor(executors, action, target, directory) }
    #[deprecated = "use `ACKNOWLEDGEMENT_TIMEOUT`"] pub const ACKNOWLEDGED_WITHIN: chrono::TimeDelta = crate::execution::ACKNOWLEDGEMENT_TIMEOUT;
    #[deprecated = "use `SendAttemptResult`"] pub use crate::execution::SendAttemptResult as Answered;
    #[deprecated = "use `ReportEffect`"] pub use crate::execution::ReportEffect as CalledBack;
    #[deprecated = "use `ExecutionProgress`"] pub use crate::execution::ExecutionProgress as Course;
    #[deprecated = "use `GiveUpReason`"] pub use crate::execution::GiveUpReason as GivenUp;
    #[deprecated = "use `DEFAULT_LIMIT_MINUTES`"] pub const LIMIT_DEFAULT: u32 = crate::execution::DEFAULT_LIMIT_MINUTES;
    #[deprecated = "use `ExecutionClosed`"] pub use crate::execution::ExecutionClosed as Spent;
}

pub mod gate {
    #[deprecated = "use `Proposed::decide`"] pub fn decide_over(facts: &crate::Facts, by: &crate::event::Actor, action: crate::Action, targets: &[crate::Target], reason: &str, at: crate::Timestamp) -> crate::GateDecision { decide_assessed(facts, by, action, targets, crate::danger::Assessment::NO_PAYLOAD, reason, at) }
    #[deprecated = "use `Proposed::decide`"] pub fn decide_assessed(facts: &crate::Facts, by: &crate::event::Actor, action: crate::Action, targets: &[crate::Target], assessment: crate::danger::Assessment, reason: &str, at: crate::Timestamp) -> crate::GateDecision { crate::gate::Proposed { by, actions: &[action], targets, assessment, reason: Some(reason), options: &Default::default() }.decide(facts, at) }
}

pub mod impact {
    #[deprecated = "use `reduces_access`"] pub fn takes(before: &crate::Roster, after: &crate::Roster) -> bool { crate::impact::reduces_access(before, after) }
    #[deprecated = "use `reopened_requests`"] pub fn reopened(before: &crate::Roster, after: &crate::Roster, requests: &[crate::Request]) -> Vec<crate::impact::ReopenedRequest> { crate::impact::reopened_requests(before, after, requests) }
    #[deprecated = "use `expiring_requests`"] pub fn expiring(requests: Vec<crate::Request>, now: crate::Timestamp) -> Vec<crate::impact::ExpiringRequest> { crate::impact::expiring_requests(requests, now) }
    #[deprecated = "use `BlockedPolicies`"] pub use crate::impact::BlockedPolicies as Blocked;
    #[deprecated = "use `LockoutAudience`"] pub use crate::impact::LockoutAudience as Reader;
}

pub mod insights {
    #[deprecated = "use `MutualApprovers`"] pub use crate::insights::MutualApprovers as Pair;
    #[deprecated = "use `MemberCounts`"] pub use crate::insights::MemberCounts as Person;
    #[deprecated = "use `QuickApprover`"] pub use crate::insights::QuickApprover as Quick;
    #[deprecated = "use `WaitOutcome`"] pub use crate::insights::WaitOutcome as End;
    #[deprecated = "use `FinishedWait`"] pub use crate::insights::FinishedWait as Ended;
    #[deprecated = "use `HISTORY_EVENT_KINDS`"] pub const STORY: [crate::event::EventKind; 7] = crate::insights::HISTORY_EVENT_KINDS;
    #[deprecated = "use `HistoryEvent`"] pub use crate::insights::HistoryEvent as Told;
}

pub mod labels {
    #[deprecated = "use `MAX_LABELS`"] pub const MOST: usize = crate::labels::MAX_LABELS;
    #[deprecated = "use `validate`"] pub fn checked(errors: &mut crate::FieldErrors, field: &str, labels: &crate::labels::Labels) -> crate::labels::Labels { crate::labels::validate(errors, field, labels) }
    #[deprecated = "use `parse_multi_valued`"] pub fn typed(text: &str) -> std::collections::BTreeMap<String, std::collections::BTreeSet<String>> { crate::labels::parse_multi_valued(text) }
    #[deprecated = "use `parse_labels`"] pub fn typed_labels(text: &str) -> crate::labels::Labels { crate::labels::parse_labels(text) }
    #[deprecated = "use `EffectiveLabels`"] pub use crate::labels::EffectiveLabels as LabelsAt;
}

pub mod machine_text {
    #[deprecated = "use `MAX_TEXT_CHARS`"] pub const TEXT_MOST: usize = crate::machine_text::MAX_TEXT_CHARS;
    #[deprecated = "use `Truncation`"] pub use crate::machine_text::Truncation as Keep;
}

pub mod markdown {
    #[deprecated = "use `strip_markdown`"] pub fn words(text: &str) -> String { crate::markdown::strip_markdown(text) }
}

pub mod names {
    #[deprecated = "use `exact_or_only`"] pub fn declared<'a, T>(found: &[&'a T], text: &str, name: impl Fn(&'a T) -> &'a str) -> Option<&'a T> { crate::names::exact_or_only(found, text, name) }
}

pub mod payload {
    #[deprecated = "use `digest_to_compare`"] pub fn same_content(approved: crate::Digest, presented: crate::Digest, payload: Option<&crate::Payload>) -> crate::Digest { crate::payload::digest_to_compare(approved, presented, payload) }
}

pub mod people {
    #[deprecated = "use `summarize_names`"] pub fn in_words<'a>(names: impl IntoIterator<Item = &'a str>, count: u64) -> String { crate::people::summarize_names(names, count) }
    #[deprecated = "use `parse_people_list`"] pub fn typed_list(text: &str) -> Vec<String> { crate::people::parse_people_list(text) }
}

pub mod policy {
    pub use super::policy_resolve::{resolve_assessed, resolve_over};
    #[deprecated = "use `describe`"] pub use crate::policy::describe as words;
    #[deprecated = "use `RECOVERY_ACTIONS`"] pub const WAYS_OUT: [crate::Action; 2] = crate::policy::RECOVERY_ACTIONS;
    #[deprecated = "use `PolicyMatch`"] pub use crate::policy::PolicyMatch as Matched;
    #[deprecated = "moved to `policy_file`"] pub use crate::policy_file::PolicyFile;
    #[deprecated = "moved to `policy_file`"] pub mod file { pub use crate::policy_file::{BindingEntry, Plan, Planned, PolicyFile, Verb}; }
    #[deprecated = "moved to `preview`"] pub mod preview { pub use crate::preview::{Approving, Draft, Preview, When}; }
}

pub mod policy_approvers {
    #[deprecated = "use `EligibilityReason`"] pub use crate::policy::approvers::EligibilityReason as Ground;
    #[deprecated = "use `IneligibilityReason`"] pub use crate::policy::approvers::IneligibilityReason as Bar;
    #[deprecated = "use `ApprovalReach`"] pub use crate::policy::approvers::ApprovalReach as Reach;
}

pub mod policy_change {
    #[deprecated = "moved to `changes`"] pub use crate::changes::{Applied, Obstacle, Step};
}

pub mod policy_describe {
    #[deprecated = "use `describe_fields`"] pub fn words(template: &crate::Template, roster: &crate::Roster, known_actions: &crate::action::Actions) -> Vec<crate::policy::describe::FieldWords> { crate::policy::describe::describe_fields(template, roster, known_actions) }
}

pub mod policy_guard {
    #[deprecated = "use `CoverageLoss`"] pub use crate::policy::guard::CoverageLoss as Loss;
}

pub mod policy_presets {
    #[deprecated = "use `recovery_action_keys`"] pub fn ways_out() -> Vec<String> { crate::policy::presets::recovery_action_keys() }
}

pub mod policy_protects {
    #[deprecated = "use `RECOVERY_ACTIONS`"] pub const WAYS_OUT: [crate::Action; 2] = crate::policy::protects::RECOVERY_ACTIONS;
}

pub mod policy_quorum {
    #[deprecated = "use `with_article`"] pub fn a(name: &str) -> String { crate::policy::quorum::with_article(name) }
    #[deprecated = "write the plural yourself"] pub fn count_of(count: usize, noun: &str) -> String { format!("{count} {noun}{}", if count == 1 { "" } else { "s" }) }
}

pub mod policy_resolve {
    #[deprecated = "use `PolicySet::resolve`"] pub fn resolve_assessed(set: &crate::PolicySet, action: crate::Action, targets: &[crate::Target], assessment: crate::danger::Assessment, directory: &crate::Directory, zone: crate::zone::Tz, at: crate::Timestamp) -> crate::policy::Resolution { set.resolve(&crate::policy::ResolveInput { assessment, ..crate::policy::ResolveInput::new(&[action], targets, at) }, directory, zone) }
    #[deprecated = "use `PolicySet::resolve`"] pub fn resolve_over(set: &crate::PolicySet, action: crate::Action, targets: &[crate::Target], directory: &crate::Directory, zone: crate::zone::Tz, at: crate::Timestamp) -> crate::policy::Resolution { crate::policy::resolve_assessed(set, action, targets, crate::danger::Assessment::NO_PAYLOAD, directory, zone, at) }
    #[deprecated = "use `PolicyMatch`"] pub use crate::policy::resolve::PolicyMatch as Matched;
}

pub mod preview {
    #[deprecated = "use `DraftPreview`"] pub use crate::preview::DraftPreview as Draft;
    #[deprecated = "use `SchedulePreview`"] pub use crate::preview::SchedulePreview as When;
    #[deprecated = "use `ApproverGroup`"] pub use crate::preview::ApproverGroup as Approving;
}

pub mod replay {
    #[deprecated = "use `PastRequest`"] pub use crate::replay::PastRequest as Past;
    #[deprecated = "use `PastEnforcement`"] pub use crate::replay::PastEnforcement as Then;
    #[deprecated = "use `DifferenceGroup`"] pub use crate::replay::DifferenceGroup as Group;
    #[deprecated = "use `MAX_LISTED_REQUESTS`"] pub const LISTED: usize = crate::replay::MAX_LISTED_REQUESTS;
    #[deprecated = "use `AffectedRequest`"] pub use crate::replay::AffectedRequest as Listed;
    #[deprecated = "use `ReplayTally`"] pub use crate::replay::ReplayTally as Tally;
    #[deprecated = "use `DecisionTimes`"] pub use crate::replay::DecisionTimes as Pace;
}

pub mod request {
    #[deprecated = "use `BypassRecord`"] pub use crate::request::BypassRecord as Bypassed;
    #[deprecated = "use `DueReminder`"] pub use crate::request::DueReminder as Step;
    #[deprecated = "use `UpcomingReminder`"] pub use crate::request::UpcomingReminder as Upcoming;
    #[deprecated = "use `MatchedPolicyDiff`"] pub use crate::request::MatchedPolicyDiff as PolicySince;
    #[deprecated = "use `ResubmissionChanges`"] pub use crate::request::ResubmissionChanges as Since;
    #[deprecated = "use `BulkReviewMismatch`"] pub use crate::request::BulkReviewMismatch as Difference;
    #[deprecated = "use `BulkReviewKey`"] pub use crate::request::BulkReviewKey as Matter;
    #[deprecated = "use `MAX_BULK_REVIEW_REQUESTS`"] pub const TOGETHER_MOST: usize = crate::request::MAX_BULK_REVIEW_REQUESTS;
    #[deprecated = "use `check_bulk_review`"] pub fn check_together(requests: &[crate::Request]) -> Result<(), crate::FieldErrors> { crate::request::check_bulk_review(requests) }
    #[deprecated = "moved to `people`"] pub use crate::people::in_words;
    #[deprecated = "use `RequestInput`"] pub use crate::request::RequestInput as Ask;
    #[deprecated = "use `ReminderStage`"] pub use crate::request::ReminderStage as Told;
}

pub mod samples {
    #[deprecated = "use `request_input`"] pub fn ask() -> crate::request::RequestInput { crate::samples::request_input() }
}

pub mod simulation {
    #[deprecated = "use `dry_run_with_options`"] pub fn dry_run_assessed(input: &crate::request::RequestInput, assessment: crate::danger::Assessment, reviews: &[(crate::ids::MemberId, crate::request::Verdict)], facts: &crate::Facts, at: crate::Timestamp) -> crate::simulation::DryRun { crate::simulation::dry_run_with_options(input, &Default::default(), assessment, reviews, facts, at) }
    #[deprecated = "use `DryRun`"] pub use crate::simulation::DryRun as Played;
    #[deprecated = "use `dry_run`"] pub fn play(input: &crate::request::RequestInput, reviews: &[(crate::ids::MemberId, crate::request::Verdict)], facts: &crate::Facts, at: crate::Timestamp) -> crate::simulation::DryRun { crate::simulation::dry_run(input, reviews, facts, at) }
    #[deprecated = "use `missing_permission`"] pub fn lacks(input: &crate::request::RequestInput, roster: &crate::Roster) -> Option<crate::permission::Permission> { crate::simulation::missing_permission(input, roster) }
    #[deprecated = "use `PolicySimulation`"] pub use crate::simulation::PolicySimulation as Tried;
    #[deprecated = "use `SimulatedPolicyStatus`"] pub use crate::simulation::SimulatedPolicyStatus as Standing;
}

pub mod single_sign_on {
    #[deprecated = "use `ProviderIdentity`"] pub use crate::single_sign_on::ProviderIdentity as Described;
}

pub mod terminal {
    #[deprecated = "use `TerminalStyle`"] pub use crate::terminal::TerminalStyle as Ink;
    #[deprecated = "use `style_code_len`"] pub fn code(text: &str) -> Option<usize> { crate::terminal::style_code_len(text) }
    #[deprecated = "use `strip_colours`"] pub fn uncoloured(text: &str) -> std::borrow::Cow<'_, str> { crate::terminal::strip_colours(text) }
    #[deprecated = "use `collapse_progress`"] pub fn settled(text: &str) -> std::borrow::Cow<'_, str> { crate::terminal::collapse_progress(text) }
}

pub mod visible {
    #[deprecated = "use `sanitize`"] pub fn shown(text: &str) -> String { crate::visible::sanitize(text) }
    #[deprecated = "use `strip_deceptive`"] pub fn honest(text: &str) -> String { crate::visible::strip_deceptive(text) }
    #[deprecated = "use `find_deceptive`"] pub fn deceiving(text: &str) -> Vec<usize> { crate::visible::find_deceptive(text) }
}

pub mod wire_break_glass {
    #[deprecated = "use `SessionParts`"] pub use crate::wire::break_glass::SessionParts as Shown;
    #[deprecated = "use `SessionPayload`"] pub use crate::wire::break_glass::SessionPayload as WishView;
}

pub mod wire_live {
    #[deprecated = "use `LiveUpdate`"] pub use crate::wire::live::LiveUpdate as LiveNews;
}

pub mod wire_policies {
    /// `PATCH /policy-bindings/{id}`.
    #[deprecated = "no operation takes it"]
    #[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
    #[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
    #[serde(deny_unknown_fields)]
    pub struct ModeBody { pub mode: crate::Mode }
}

pub mod wire_replays {
    #[deprecated = "use `DEFAULT_REPLAY_DAYS`"] pub const DAYS: u32 = crate::wire::replays::DEFAULT_REPLAY_DAYS;
    #[deprecated = "use `MAX_REPLAY_DAYS`"] pub const DAYS_MOST: u32 = crate::wire::replays::MAX_REPLAY_DAYS;
    #[deprecated = "use `MAX_REPLAY_PLACES`"] pub const PLACES_MOST: usize = crate::wire::replays::MAX_REPLAY_PLACES;
}

pub mod wire_requests {
    #[deprecated = "use `MAX_PAYLOAD_BYTES`"] pub const PAYLOAD_MOST: usize = crate::wire::requests::MAX_PAYLOAD_BYTES;
    #[deprecated = "moved to `machine_text`"] pub use crate::machine_text::TEXT_MOST;
}

#[cfg(feature = "cases")]
#[doc(hidden)]
impl crate::cases::Problem {
    #[deprecated = "use `from_field_error`"] pub fn of_field(text: &str, error: &crate::FieldError) -> Self { Self::from_field_error(text, error) }
}

#[cfg(feature = "cases")]
#[doc(hidden)]
impl crate::policy_file::PolicyFile {
    #[deprecated = "use `warnings`"] pub fn doubts(text: &str) -> Vec<crate::cases::Problem> { Self::warnings(text) }
}

#[cfg(feature = "difference")]
#[doc(hidden)]
impl crate::difference::Language {
    #[deprecated = "use `from_media_type`"] pub fn of(media_type: &str) -> Self { Self::from_media_type(media_type) }
    #[deprecated = "use `from_path`"] pub fn of_path(path: &str) -> Self { Self::from_path(path) }
    #[deprecated = "use `is_foldable`"] pub fn folds(self) -> bool { Self::is_foldable(self) }
}

#[cfg(feature = "difference")]
#[doc(hidden)]
impl<'a> crate::difference::TextComparison<'a> {
    #[deprecated = "use `line_ending_change`"] pub fn ends(&self) -> Option<(&'static str, &'static str)> { Self::line_ending_change(self) }
    #[deprecated = "use `has_changes`"] pub fn any_change(&self) -> bool { Self::has_changes(self) }
}

#[doc(hidden)]
impl crate::Action {
    #[deprecated = "use `describe_with_target`"] pub fn on(self, target: &str) -> String { Self::describe_with_target(self, target) }
    #[deprecated = "use `required_permissions`"] pub const fn needs(self) -> &'static [crate::permission::Permission] { Self::required_permissions(self) }
    #[deprecated = "use `BUILT_IN`"] pub const ALL: [Self; 16] = Self::BUILT_IN;
}

#[doc(hidden)]
impl crate::Confirmation {
    #[deprecated = "use `TTL`"] pub const LASTS: chrono::TimeDelta = Self::TTL;
    #[deprecated = "use `is_valid_at`"] pub fn counts(&self, now: crate::Timestamp) -> bool { Self::is_valid_at(self, now) }
    #[deprecated = "use `require`"] pub fn of_act(confirmation: Option<Self>, now: crate::Timestamp) -> Result<crate::Factor, crate::Refusal> { Self::require(confirmation, now) }
}

#[doc(hidden)]
impl crate::Digest {
    #[deprecated = "use `compute`"] pub fn of(bytes: impl AsRef<[u8]>) -> Self { Self::compute(bytes) }
}

#[doc(hidden)]
impl crate::Directory {
    #[deprecated = "use `resolve_cluster`"] pub fn placed(&self, target: crate::Target) -> crate::Target { Self::resolve_cluster(self, target) }
    #[deprecated = "use `project_lookup_error`"] pub fn no_project(&self, text: &str) -> String { Self::project_lookup_error(self, text) }
    #[deprecated = "use `environment_lookup_error`"] pub fn no_environment(&self, project: Option<crate::ids::ProjectId>, text: &str) -> String { Self::environment_lookup_error(self, project, text) }
    #[deprecated = "use `environment_path_lookup_error`"] pub fn no_environment_path(&self, text: &str) -> String { Self::environment_path_lookup_error(self, text) }
    #[deprecated = "use `cluster_lookup_error`"] pub fn no_cluster(&self, text: &str) -> String { Self::cluster_lookup_error(self, text) }
}

#[doc(hidden)]
impl crate::FieldErrors {
    #[deprecated = "use `message_for`"] pub fn of(&self, field: &str) -> Option<&str> { Self::message_for(self, field) }
}

#[doc(hidden)]
impl crate::Place {
    #[deprecated = "use `for_target`"] pub fn of(target: &crate::Target, directory: &crate::Directory) -> impl Iterator<Item = Self> + use<> { Self::for_target(target, directory) }
    #[deprecated = "use `contains_target`"] pub fn holds(&self, target: &crate::Target, directory: &crate::Directory) -> bool { Self::contains_target(self, target, directory) }
    #[deprecated = "use `describe`"] pub fn in_words(&self, directory: &crate::Directory) -> String { Self::describe(self, directory) }
}

#[doc(hidden)]
impl crate::PolicySet {
    #[deprecated = "use `lookup_error`"] pub fn no_policy(&self, text: &str) -> String { Self::lookup_error(self, text) }
    #[deprecated = "use `coverage_losses`"] pub fn lost(&self, before: &crate::Directory, after: &crate::Directory) -> Vec<crate::policy::guard::CoverageLoss> { Self::coverage_losses(self, before, after) }
    #[deprecated = "use `loss_from_moved_name`"] pub fn lost_by_name<'a>(&'a self, arg1: (crate::Place, &'a crate::Directory), now: &Self, arg3: (crate::Place, &crate::Directory)) -> Option<&'a crate::Policy> { Self::loss_from_moved_name(self, arg1, now, arg3) }
    #[deprecated = "use `loss_from_redefinition`"] pub fn lost_by(&self, after: &crate::action::Definition, directory: &crate::Directory) -> Option<crate::policy::guard::CoverageLoss> { Self::loss_from_redefinition(self, after, directory) }
    #[deprecated = "use `using_organization_zone`"] pub fn tied_to_the_zone(&self, directory: &crate::Directory) -> Vec<&str> { Self::using_organization_zone(self, directory) }
}

#[doc(hidden)]
impl crate::Refusal {
    #[deprecated = "use `message_about`"] pub fn about(&self, member: &str) -> String { Self::message_about(self, member) }
}

#[doc(hidden)]
impl crate::Request {
    #[deprecated = "use `add_review`: this counts every review as confirmed with a passkey"] pub fn review(self, facts: &crate::Facts, by: crate::ids::MemberId, verdict: crate::request::Verdict, comment: &str, now: crate::Timestamp) -> Result<crate::Outcome, crate::Refusal> { self.review_with_options(facts, by, verdict, comment, None, Some(crate::factor::Confirmation { by: crate::factor::Factor::Passkey, at: now }), now) }
    #[deprecated = "use `can_stop`, which covers every wait"] pub fn can_stop_in_cool_off(&self, member: crate::ids::MemberId, facts: &crate::Facts, now: crate::Timestamp) -> bool { self.cool_off(now).is_some() && self.can_stop(member, facts, now) }
    #[deprecated = "use `open_with`"] pub fn open_with_options(input: crate::request::RequestInput, options: crate::options::RequestOptions, admission: Option<crate::request::Admission>, assessment: crate::danger::Assessment, facts: &crate::Facts, now: crate::Timestamp) -> Result<crate::Outcome, crate::Refusal> { Self::open_with(crate::request::OpenInput::new(input).with_options(options).with_assessment(assessment).with_admission(admission), facts, now) }
    #[deprecated = "use `add_review`"] pub fn review_with_options(self, facts: &crate::Facts, reviewer: impl Into<crate::policy::Approval>, verdict: crate::request::Verdict, comment: &str, newer: Option<u64>, confirmation: Option<crate::Confirmation>, now: crate::Timestamp) -> Result<crate::Outcome, crate::Refusal> { self.add_review(crate::request::ReviewInput::new(reviewer, verdict).with_comment(comment).despite_newer(newer).with_confirmation(confirmation), facts, now) }
    #[deprecated = "use `open_with`"] pub fn open_assessed(input: crate::request::RequestInput, assessment: crate::danger::Assessment, facts: &crate::Facts, now: crate::Timestamp) -> Result<crate::Outcome, crate::Refusal> { Self::open_with_options(input, Default::default(), None, assessment, facts, now) }
    #[deprecated = "use `nudge_recipients`"] pub fn nudged(&self, by: crate::ids::MemberId, roster: &crate::Roster) -> Result<Vec<crate::ids::MemberId>, crate::Refusal> { Self::nudge_recipients(self, by, roster) }
    #[deprecated = "use `check_nudge_timing`"] pub fn nudge_due(&self, now: crate::Timestamp) -> Result<(), crate::Refusal> { Self::check_nudge_timing(self, now) }
    #[deprecated = "use `changes_since`"] pub fn since(&self, earlier: &Self) -> crate::request::ResubmissionChanges { Self::changes_since(self, earlier) }
    #[deprecated = "use `next_reminder_check`"] pub fn next_look(&self) -> Option<crate::Timestamp> { Self::next_reminder_check(self) }
    #[deprecated = "use `reminder_recheck_at`"] pub fn look_again(&self, now: crate::Timestamp) -> crate::Timestamp { Self::reminder_recheck_at(self, now) }
    #[deprecated = "use `upcoming_reminder`"] pub fn upcoming(&self, roster: &crate::Roster, now: crate::Timestamp) -> Option<crate::request::UpcomingReminder> { Self::upcoming_reminder(self, roster, now) }
    #[deprecated = "use `due_reminders`"] pub fn due(&self, roster: &crate::Roster, now: crate::Timestamp) -> Vec<crate::request::DueReminder> { Self::due_reminders(self, roster, now) }
    #[deprecated = "use `escalation_recipients`"] pub fn escalated_to(&self, team: crate::ids::TeamId, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { Self::escalation_recipients(self, team, roster) }
    #[deprecated = "use `supersede_key`"] pub fn aim(&self) -> Option<String> { Self::supersede_key(self) }
    #[deprecated = "use `outdatable_since`"] pub fn current_since(&self) -> Option<crate::Timestamp> { Self::outdatable_since(self) }
    #[deprecated = "use `supersede_by`"] pub fn give_way(self, newer: &Self, facts: &crate::Facts, now: crate::Timestamp) -> Option<crate::Outcome> { Self::supersede_by(self, newer, facts, now) }
    #[deprecated = "use `requested_changes`"] pub fn asked_changes(&self, payload: &crate::Payload, now: crate::Timestamp) -> Option<crate::policy::ChangeSet> { Self::requested_changes(self, payload, now) }
    #[deprecated = "use `is_requested_by`"] pub fn is_of(&self, member: crate::ids::MemberId) -> bool { Self::is_requested_by(self, member) }
    #[deprecated = "use `smallest_approver_set`"] pub fn finish(&self, roster: &crate::Roster) -> Option<crate::evaluation::ApproverSuggestion> { Self::smallest_approver_set(self, roster) }
    #[deprecated = "use `is_stale`"] pub fn stale(&self, now: crate::Timestamp) -> bool { Self::is_stale(self, now) }
    #[deprecated = "use `check_can_manage`"] pub fn acts_for(&self, member: crate::ids::MemberId, facts: &crate::Facts) -> Result<(), crate::Refusal> { Self::check_can_manage(self, member, facts) }
    #[deprecated = "use `expire_with_session`"] pub fn lose_session(self, now: crate::Timestamp) -> Option<crate::Outcome> { Self::expire_with_session(self, now) }
    #[deprecated = "use `claim_for_executor`"] pub fn claim_for(self, facts: &crate::Facts, executor: &str, claim: crate::ids::ClaimId, digest: crate::Digest, now: crate::Timestamp) -> Result<crate::request::ClaimDecision, crate::Refusal> { Self::claim_for_executor(self, facts, executor, claim, digest, now) }
    #[deprecated = "use `report_for_executor`"] pub fn report_for(self, facts: &crate::Facts, executor: &str, claim: crate::ids::ClaimId, result: Result<String, String>, now: crate::Timestamp) -> Result<crate::Outcome, crate::Refusal> { Self::report_for_executor(self, facts, executor, claim, result, now) }
    #[deprecated = "use `give_up_on_executor`"] pub fn give_up_on(self, facts: &crate::Facts, executor: &str, claim: crate::ids::ClaimId, reason: crate::execution::GiveUpReason, now: crate::Timestamp) -> Result<crate::Outcome, crate::Refusal> { Self::give_up_on_executor(self, facts, executor, claim, reason, now) }
    #[deprecated = "use `remaining_approvers`"] pub fn finishers(&self, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { Self::remaining_approvers(self, roster) }
    #[deprecated = "use `awaited_approvers`"] pub fn waits_for(&self, roster: &crate::Roster) -> std::collections::BTreeSet<crate::ids::MemberId> { Self::awaited_approvers(self, roster) }
    #[deprecated = "use `needs_member`"] pub fn needs(&self, member: crate::ids::MemberId, roster: &crate::Roster) -> bool { Self::needs_member(self, member, roster) }
    #[deprecated = "use `review_options`"] pub fn names(&self, member: crate::ids::MemberId, roster: &crate::Roster) -> Vec<crate::policy::Approval> { Self::review_options(self, member, roster) }
    #[deprecated = "use `add_review`"] pub fn review_knowing(self, facts: &crate::Facts, name: impl Into<crate::policy::Approval>, verdict: crate::request::Verdict, comment: &str, newer: Option<u64>, confirmation: Option<crate::Confirmation>, now: crate::Timestamp) -> Result<crate::Outcome, crate::Refusal> { Self::review_with_options(self, facts, name, verdict, comment, newer, confirmation, now) }
}

#[doc(hidden)]
impl crate::Roster {
    #[deprecated = "use `has_permission`"] pub fn may(&self, id: crate::ids::MemberId, permission: crate::permission::Permission) -> bool { Self::has_permission(self, id, permission) }
    #[deprecated = "use `can_request`"] pub fn may_ask_for(&self, id: crate::ids::MemberId, action: crate::Action) -> bool { Self::can_request(self, id, action) }
    #[deprecated = "use `is_ambiguous_member`"] pub fn names_several(&self, text: &str) -> bool { Self::is_ambiguous_member(self, text) }
    #[deprecated = "use `member_lookup_error`"] pub fn no_member(&self, text: &str) -> String { Self::member_lookup_error(self, text) }
    #[deprecated = "use `team_lookup_error`"] pub fn no_team(&self, text: &str) -> String { Self::team_lookup_error(self, text) }
    #[deprecated = "use `role_lookup_error`"] pub fn no_role(&self, text: &str) -> String { Self::role_lookup_error(self, text) }
    #[deprecated = "use `find_job_starter`"] pub fn who_started(&self, text: &str) -> Option<&crate::Member> { Self::find_job_starter(self, text) }
    #[deprecated = "use `find_by_identity`"] pub fn who_is(&self, text: &str) -> Option<&crate::Member> { Self::find_by_identity(self, text) }
}

#[doc(hidden)]
impl crate::Scope {
    #[deprecated = "use `qualify_name`"] pub fn named(self, name: &str) -> String { Self::qualify_name(self, name) }
}

#[doc(hidden)]
impl crate::StateName {
    #[deprecated = "use `can_supersede`"] pub const fn stands(self) -> bool { Self::can_supersede(self) }
}

#[doc(hidden)]
impl crate::Target {
    #[deprecated = "use `for_environment`"] pub const fn of(environment: &crate::Environment) -> Self { Self::for_environment(environment) }
    #[deprecated = "use `enclosing`"] pub fn around(targets: &std::collections::BTreeSet<Self>) -> Self { Self::enclosing(targets) }
}

#[doc(hidden)]
impl crate::Template {
    #[deprecated = "use `describe_approvers`"] pub fn approvers_in_words(&self, roster: &crate::Roster) -> Option<String> { Self::describe_approvers(self, roster) }
}

#[doc(hidden)]
impl crate::Violation {
    #[deprecated = "use `is_reason_required`"] pub fn is_of_reason(&self) -> bool { Self::is_reason_required(self) }
    #[deprecated = "use `is_temporary`"] pub fn can_pass(&self) -> bool { Self::is_temporary(self) }
}

#[doc(hidden)]
impl crate::action::ActionBody {
    #[deprecated = "use `MAX_SCHEMA_CHARS`"] pub const LONGEST_SCHEMA: usize = Self::MAX_SCHEMA_CHARS;
    #[deprecated = "use `from_action`"] pub fn of(action: &crate::action::CustomAction) -> Self { Self::from_action(action) }
    #[deprecated = "use `without_defaults`"] pub fn brief(action: &crate::action::CustomAction) -> Self { Self::without_defaults(action) }
}

#[doc(hidden)]
impl crate::action::Actions {
    #[deprecated = "use `definition_or_placeholder`"] pub fn meaning(&self, action: crate::Action) -> crate::action::Definition { Self::definition_or_placeholder(self, action) }
    #[deprecated = "use `custom_for`"] pub fn own(&self, action: crate::Action) -> Option<&crate::action::CustomAction> { Self::custom_for(self, action) }
}

#[doc(hidden)]
impl crate::action::CustomKey {
    #[deprecated = "use `MAX_BYTES`"] pub const MOST: usize = Self::MAX_BYTES;
}

#[doc(hidden)]
impl crate::action::Definition {
    #[deprecated = "use `for_built_in`"] pub fn of_built_in(action: crate::Action) -> Option<&'static Self> { Self::for_built_in(action) }
    #[deprecated = "use `placeholder`"] pub fn plain(action: crate::Action) -> Self { Self::placeholder(action) }
    #[deprecated = "use `except_phrase`"] pub fn doing(&self) -> std::borrow::Cow<'static, str> { Self::except_phrase(self) }
    #[deprecated = "use `uses_to_preposition`"] pub fn leads_to(&self) -> bool { Self::uses_to_preposition(self) }
    #[deprecated = "use `start_label`"] pub fn start(&self) -> &'static str { Self::start_label(self) }
}

#[doc(hidden)]
impl crate::analysis::Change {
    #[deprecated = "use `label`"] pub const fn strength(self) -> &'static str { Self::label(self) }
    #[deprecated = "use `sentence`"] pub const fn says(self) -> &'static str { Self::sentence(self) }
}

#[doc(hidden)]
impl crate::audit::Hash {
    #[deprecated = "use `sha256`"] pub fn of(bytes: impl AsRef<[u8]>) -> Self { Self::sha256(bytes) }
}

#[doc(hidden)]
impl crate::audit::TrustedKeys {
    #[deprecated = "use `contains`"] pub fn knows(&self, key: &crate::audit::PublicKey) -> bool { Self::contains(self, key) }
}

#[doc(hidden)]
impl crate::audit::Verifier {
    #[deprecated = "use `verify_line`"] pub fn take(&mut self, line: crate::audit::Line) -> Result<(), crate::audit::Fault> { Self::verify_line(self, line) }
}

#[doc(hidden)]
impl crate::break_glass::FollowUp {
    #[deprecated = "use `is_overdue`"] pub fn overdue(&self, today: chrono::NaiveDate) -> bool { Self::is_overdue(self, today) }
    #[deprecated = "use `validate_due_date`"] pub fn due_ahead(due: chrono::NaiveDate, zone: crate::zone::Tz, at: crate::Timestamp) -> Result<(), String> { Self::validate_due_date(due, zone, at) }
    #[deprecated = "use `check_can_complete`"] pub fn finishable(&self, by: crate::ids::MemberId, roster: &crate::Roster) -> Result<(), crate::Refusal> { Self::check_can_complete(self, by, roster) }
}

#[doc(hidden)]
impl crate::break_glass::Grant {
    #[deprecated = "use `describe_scope`"] pub fn scope_says(&self, directory: &crate::Directory) -> String { Self::describe_scope(self, directory) }
}

#[doc(hidden)]
impl crate::break_glass::Limits {
    #[deprecated = "use `start_of_month`"] pub fn month_of(at: crate::Timestamp, zone: crate::zone::Tz) -> crate::Timestamp { Self::start_of_month(at, zone) }
    #[deprecated = "use `is_frequent_use`"] pub fn frequent(&self, history: &crate::break_glass::SessionHistory) -> bool { Self::is_frequent_use(self, history) }
}

#[doc(hidden)]
impl crate::break_glass::OwedReview {
    #[deprecated = "use `for_session`"] pub fn by(session: &crate::break_glass::Session, limits: &crate::break_glass::Limits, at: crate::Timestamp) -> Option<Self> { Self::for_session(session, limits, at) }
    #[deprecated = "use `is_overdue`"] pub fn overdue(&self, at: crate::Timestamp) -> bool { Self::is_overdue(self, at) }
    #[deprecated = "use `urgency`"] pub fn standing(&self, at: crate::Timestamp) -> crate::break_glass::ReviewUrgency { Self::urgency(self, at) }
}

#[doc(hidden)]
impl crate::break_glass::Session {
    #[deprecated = "use `end_time`"] pub fn until(&self) -> crate::Timestamp { Self::end_time(self) }
    #[deprecated = "use `is_active`"] pub fn active(&self, at: crate::Timestamp) -> bool { Self::is_active(self, at) }
    #[deprecated = "use `has_ended`"] pub fn over(&self, at: crate::Timestamp) -> bool { Self::has_ended(self, at) }
    #[deprecated = "use `check_can_revoke`"] pub fn revocable(&self, by: crate::ids::MemberId, roster: &crate::Roster, at: crate::Timestamp) -> Result<(), crate::Refusal> { Self::check_can_revoke(self, by, roster, at) }
    #[deprecated = "use `revoke_if_holder_lost_access`"] pub fn lose_holder(self, by: crate::event::Actor, facts: &crate::Facts, at: crate::Timestamp) -> Option<crate::break_glass::SessionTransition> { Self::revoke_if_holder_lost_access(self, by, facts, at) }
    #[deprecated = "use `check_can_review`"] pub fn reviewable(&self, by: crate::ids::MemberId, reviewed: bool, roster: &crate::Roster, at: crate::Timestamp) -> Result<(), crate::Refusal> { Self::check_can_review(self, by, reviewed, roster, at) }
}

#[doc(hidden)]
impl crate::break_glass::Sessions {
    #[deprecated = "use `effective_now`"] pub fn instant(&self, now: crate::Timestamp) -> crate::Timestamp { Self::effective_now(self, now) }
    #[deprecated = "use `ended`"] pub fn over(&self, now: crate::Timestamp) -> impl Iterator<Item = &crate::break_glass::Session> { Self::ended(self, now) }
    #[deprecated = "use `for_holder`"] pub fn of(&self, holder: crate::ids::MemberId, now: crate::Timestamp) -> Option<&crate::break_glass::Session> { Self::for_holder(self, holder, now) }
    #[deprecated = "use `find_usable`"] pub fn in_force(&self, id: crate::ids::BreakGlassSessionId, roster: &crate::Roster, now: crate::Timestamp) -> Option<&crate::break_glass::Session> { Self::find_usable(self, id, roster, now) }
}

#[doc(hidden)]
impl crate::changes::ChangeError {
    #[deprecated = "use `message`"] pub fn says(&self) -> String { Self::message(self) }
}

#[doc(hidden)]
impl crate::erasure::Person {
    #[deprecated = "use `alias_email`"] pub fn address(&self) -> String { Self::alias_email(self) }
    #[deprecated = "use `collect_former_name`"] pub fn learn(&mut self, change: &str) { Self::collect_former_name(self, change) }
    #[deprecated = "use `collect_former_identities`"] pub fn learn_own(&mut self, change: &str) { Self::collect_former_identities(self, change) }
    #[deprecated = "use `collect_former_email`"] pub fn learn_address(&mut self, change: &str) { Self::collect_former_email(self, change) }
    #[deprecated = "use `is_job_starter`"] pub fn started(&self, names: &str) -> bool { Self::is_job_starter(self, names) }
    #[deprecated = "use `redact_names`"] pub fn line(&self, text: &str) -> String { Self::redact_names(self, text) }
    #[deprecated = "use `redact_session_end_reason`"] pub fn end(&self, because: &str) -> String { Self::redact_session_end_reason(self, because) }
}

#[doc(hidden)]
impl crate::evaluation::ApproverSuggestion {
    #[deprecated = "use `describe`"] pub fn says(&self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::evaluation::GroupedNeed {
    #[deprecated = "use `from_policies`"] pub fn all<'a>(policies: impl IntoIterator<Item = (&'a str, Option<String>)>) -> Vec<Self> { Self::from_policies(policies) }
    #[deprecated = "use `format_lines`"] pub fn in_words(all: &[Self]) -> Vec<String> { Self::format_lines(all) }
}

#[doc(hidden)]
impl crate::evaluation::MissingRequirement {
    #[deprecated = "use `describe`"] pub fn says(&self, roster: &crate::Roster) -> String { Self::describe(self, roster) }
}

#[doc(hidden)]
impl crate::evaluation::PolicyVerdict {
    #[deprecated = "use `describe_missing`"] pub fn needs(&self, policy: &crate::Policy, roster: &crate::Roster) -> Option<String> { Self::describe_missing(self, policy, roster) }
    #[deprecated = "use `needed_approvals`"] pub fn needed(&self, policy: &crate::Policy, roster: &crate::Roster) -> crate::policy::approvals::NeededApprovals { Self::needed_approvals(self, policy, roster) }
}

#[doc(hidden)]
impl crate::evaluation::SearchBudget {
    #[deprecated = "use `consume`"] pub fn take(&self, steps: usize) { Self::consume(self, steps) }
    #[deprecated = "use `is_exhausted`"] pub fn spent(&self) -> bool { Self::is_exhausted(self) }
}

#[doc(hidden)]
impl crate::evaluation::matching::Matching {
    #[deprecated = "use `augmentable_teams`"] pub fn open(&self, team_count: usize) -> Vec<bool> { Self::augmentable_teams(self, team_count) }
}

#[doc(hidden)]
impl crate::event::Alert {
    #[deprecated = "use `for_kind`"] pub const fn of(kind: crate::event::EventKind) -> Option<Self> { Self::for_kind(kind) }
}

#[doc(hidden)]
impl crate::event::Notice<'_> {
    #[deprecated = "use `outcome_phrase`"] pub fn fate(&self) -> Option<&'static str> { Self::outcome_phrase(self) }
    #[deprecated = "use `plain_text`"] pub fn written(&self) -> Option<String> { Self::plain_text(self) }
}

#[doc(hidden)]
impl crate::event::NotificationKind {
    #[deprecated = "use `description`"] pub const fn says(self) -> &'static str { Self::description(self) }
}

#[doc(hidden)]
impl crate::execution::ExecutionProgress {
    #[deprecated = "use `can_send`"] pub fn sends(&self, now: crate::Timestamp) -> bool { Self::can_send(self, now) }
    #[deprecated = "use `on_response`"] pub fn answered(self, status: Option<u16>, attempts: u32, now: crate::Timestamp, retry_at: crate::Timestamp) -> crate::execution::SendAttemptResult { Self::on_response(self, status, attempts, now, retry_at) }
    #[deprecated = "use `on_report`"] pub fn called_back(self, report: crate::execution::Report, now: crate::Timestamp) -> Result<crate::execution::ReportEffect, crate::execution::ExecutionClosed> { Self::on_report(self, report, now) }
}

#[doc(hidden)]
impl crate::execution::ExecutorRoute {
    #[deprecated = "use `handles`"] pub fn carries_out(&self, action: crate::Action) -> bool { Self::handles(self, action) }
}

#[doc(hidden)]
impl crate::execution::GiveUpReason {
    #[deprecated = "use `message`"] pub fn says(&self) -> String { Self::message(self) }
}

#[doc(hidden)]
impl crate::impact::Impact {
    #[deprecated = "use `summary`"] pub fn says(&self) -> String { Self::summary(self) }
}

#[doc(hidden)]
impl crate::insights::Counts {
    #[deprecated = "use `truncate_pairs`"] pub fn keep_few_pairs(&mut self) { Self::truncate_pairs(self) }
    #[deprecated = "use `quick_approvers`"] pub fn quick(&self) -> Vec<crate::insights::QuickApprover> { Self::quick_approvers(self) }
    #[deprecated = "use `mutual_approvers`"] pub fn pairs(&self) -> Vec<crate::insights::MutualApprovers> { Self::mutual_approvers(self) }
}

#[doc(hidden)]
impl crate::insights::FinishedWait {
    #[deprecated = "use `from_events`"] pub fn of(history: &[crate::insights::HistoryEvent]) -> Option<Self> { Self::from_events(history) }
}

#[doc(hidden)]
impl crate::insights::Span {
    #[deprecated = "use `contains`"] pub fn holds(&self, day: chrono::NaiveDate) -> bool { Self::contains(self, day) }
}

#[doc(hidden)]
impl crate::insights::WaitOutcome {
    #[deprecated = "use `is_decision`"] pub const fn decided(self) -> bool { Self::is_decision(self) }
}

#[doc(hidden)]
impl crate::people::Delegation {
    #[deprecated = "use `is_active_at`"] pub fn holds(&self, zone: crate::zone::Tz, at: crate::Timestamp) -> bool { Self::is_active_at(self, zone, at) }
}

#[doc(hidden)]
impl crate::pipelines::TrustedPipeline {
    #[deprecated = "use `describe`"] pub fn says(&self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::policy::Approval {
    #[deprecated = "use `available_to`"] pub fn each_by(member: crate::ids::MemberId, roster: &crate::Roster) -> impl Iterator<Item = Self> { Self::available_to(member, roster) }
    #[deprecated = "use `is_available`"] pub fn is_free(self, reviews: impl IntoIterator<Item = Self>) -> bool { Self::is_available(self, reviews) }
    #[deprecated = "use `describe`"] pub fn in_words(self, roster: &crate::Roster) -> String { Self::describe(self, roster) }
}

#[doc(hidden)]
impl crate::policy::ChangeSet {
    #[deprecated = "use `with_current_versions`"] pub fn before(&self, facts: &crate::Facts) -> Option<Self> { Self::with_current_versions(self, facts) }
    #[deprecated = "use `affected_targets`"] pub fn touches(&self, facts: &crate::Facts) -> std::collections::BTreeSet<crate::Target> { Self::affected_targets(self, facts) }
    #[deprecated = "use `apply`"] pub fn applied(&self, facts: &crate::Facts) -> Result<crate::changes::AppliedChanges, crate::changes::ChangeError> { Self::apply(self, facts) }
}

#[doc(hidden)]
impl crate::policy::Conditions {
    #[deprecated = "use `matches_time`"] pub fn hold_at(&self, at: crate::Timestamp, organization_zone: crate::zone::Tz) -> bool { Self::matches_time(self, at, organization_zone) }
    #[deprecated = "use `matches_target`"] pub fn hold_for(&self, target: &crate::Target, directory: &crate::Directory) -> bool { Self::matches_target(self, target, directory) }
    #[deprecated = "use `matches_environment`"] pub fn hold_in(&self, environment: Option<&str>) -> bool { Self::matches_environment(self, environment) }
}

#[doc(hidden)]
impl crate::policy::Eligibility {
    #[deprecated = "use `is_eligible`"] pub const fn holds(&self) -> bool { Self::is_eligible(self) }
}

#[doc(hidden)]
impl crate::policy::PolicyBody {
    #[deprecated = "use `from_template`"] pub fn of(template: &crate::Template, roster: &crate::Roster) -> Self { Self::from_template(template, roster) }
}

#[doc(hidden)]
impl crate::policy::RequiredLabels {
    #[deprecated = "use `matches`"] pub fn hold(&self, labels: &crate::labels::EffectiveLabels<'_>) -> bool { Self::matches(self, labels) }
    #[deprecated = "use `implies`"] pub fn include(&self, others: &Self) -> bool { Self::implies(self, others) }
}

#[doc(hidden)]
impl crate::policy::Week {
    #[deprecated = "use `from_conditions`"] pub fn of(conditions: &crate::policy::Conditions) -> Self { Self::from_conditions(conditions) }
    #[deprecated = "use `for_opposite_time_match`"] pub fn of_the_other_match(conditions: &crate::policy::Conditions) -> Option<Self> { Self::for_opposite_time_match(conditions) }
    #[deprecated = "use `describe`"] pub fn says(self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::policy::approvals::NeededApprovals {
    #[deprecated = "use `summarize`"] pub fn in_brief<'a>(policies: impl IntoIterator<Item = &'a Self>, people: usize) -> String { Self::summarize(policies, people) }
}

#[doc(hidden)]
impl crate::policy::approvers::ApprovalReach {
    #[deprecated = "use `new`"] pub fn of(policy: &crate::Policy, approval: impl Into<crate::policy::Approval>, roster: &crate::Roster) -> Self { Self::new(policy, approval, roster) }
}

#[doc(hidden)]
impl crate::policy::approvers::EligibilityReason {
    #[deprecated = "use `describe`"] pub fn says(&self, roster: &crate::Roster) -> String { Self::describe(self, roster) }
}

#[doc(hidden)]
impl crate::policy::approvers::IneligibilityReason {
    #[deprecated = "use `message`"] pub const fn says(&self) -> &'static str { Self::message(self) }
}

#[doc(hidden)]
impl crate::policy::clocks::ZoneTable {
    #[deprecated = "use `new`"] pub fn of(from: crate::Timestamp, days: u32) -> Self { Self::new(from, days) }
}

#[doc(hidden)]
impl crate::policy::next_days::ClockChange {
    #[deprecated = "use `describe`"] pub fn says(&self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::policy::next_days::LocalTime {
    #[deprecated = "use `new`"] pub fn of(at: crate::Timestamp, zone: crate::zone::Tz, clocks: &impl crate::policy::clocks::Clocks) -> Self { Self::new(at, zone, clocks) }
}

#[doc(hidden)]
impl crate::policy::next_days::Span {
    #[deprecated = "use `describe`"] pub fn says(&self) -> String { Self::describe(self) }
    #[deprecated = "use `format_duration`"] pub fn lasts(&self) -> String { Self::format_duration(self) }
}

#[doc(hidden)]
impl crate::policy_file::BindingEntry {
    #[deprecated = "use `new`"] pub fn of(policy: &str, place: &crate::Place, mode: crate::Mode, directory: &crate::Directory) -> Self { Self::new(policy, place, mode, directory) }
}

#[doc(hidden)]
impl crate::policy_file::PolicyFile {
    #[deprecated = "use `from_facts`"] pub fn of(facts: &crate::Facts) -> Self { Self::from_facts(facts) }
}

#[doc(hidden)]
impl crate::preview::DraftPreview {
    #[deprecated = "use `new`"] pub fn of(body: &crate::policy::PolicyBody, roster: &crate::Roster, actions: &crate::action::Actions, organization_zone: crate::zone::Tz, now: crate::Timestamp) -> Self { Self::new(body, roster, actions, organization_zone, now) }
    #[deprecated = "use `with_clocks`"] pub fn by(clocks: &impl crate::policy::clocks::Clocks, body: &crate::policy::PolicyBody, roster: &crate::Roster, actions: &crate::action::Actions, organization_zone: crate::zone::Tz, now: crate::Timestamp) -> Self { Self::with_clocks(clocks, body, roster, actions, organization_zone, now) }
}

#[doc(hidden)]
impl crate::preview::Preview {
    #[deprecated = "use `new`"] pub fn of(template: &crate::Template, roster: &crate::Roster, actions: &crate::action::Actions, organization_zone: crate::zone::Tz, clocks: &impl crate::policy::clocks::Clocks, now: crate::Timestamp) -> Self { Self::new(template, roster, actions, organization_zone, clocks, now) }
}

#[doc(hidden)]
impl crate::replay::Coverage<'_> {
    #[deprecated = "use `applies_to_request`"] pub fn of(&self, past: &crate::replay::PastRequest) -> Option<bool> { Self::applies_to_request(self, past) }
}

#[doc(hidden)]
impl crate::replay::DecisionTimes {
    #[deprecated = "use `from_durations`"] pub fn of(durations: Vec<chrono::TimeDelta>) -> Option<Self> { Self::from_durations(durations) }
    #[deprecated = "use `estimate_total_wait`"] pub fn of_all(&self, requests: u64) -> (chrono::TimeDelta, chrono::TimeDelta) { Self::estimate_total_wait(self, requests) }
}

#[doc(hidden)]
impl crate::replay::Difference {
    #[deprecated = "use `description`"] pub const fn says(self) -> &'static str { Self::description(self) }
}

#[doc(hidden)]
impl crate::replay::PastEnforcement {
    #[deprecated = "use `from_matched`"] pub fn of(policy: crate::ids::TemplateId, matched: &[crate::policy::PolicyMatch]) -> Option<Self> { Self::from_matched(policy, matched) }
}

#[doc(hidden)]
impl crate::request::BulkReviewKey {
    #[deprecated = "use `common_key`"] pub fn of_all(keys: &[Self]) -> Result<Self, Vec<(usize, crate::request::BulkReviewMismatch)>> { Self::common_key(keys) }
}

#[doc(hidden)]
impl crate::request::BypassRecord {
    #[deprecated = "use `from_event`"] pub fn of_event(happening: &crate::event::Happening, at: crate::Timestamp) -> Option<Self> { Self::from_event(happening, at) }
    #[deprecated = "use `from_event`"] pub fn told(happening: &crate::event::Happening, at: crate::Timestamp) -> Option<Self> { Self::from_event(happening, at) }
}

#[doc(hidden)]
impl crate::request::ResubmissionChanges {
    #[deprecated = "use `has_changes`"] pub fn any(&self) -> bool { Self::has_changes(self) }
}

#[doc(hidden)]
impl crate::request::Review {
    #[deprecated = "use `attribution`"] pub fn name(&self) -> crate::policy::Approval { Self::attribution(self) }
}

#[doc(hidden)]
impl crate::simulation::PolicySimulation {
    #[deprecated = "use `is_enforced`"] pub fn enforced(&self) -> bool { Self::is_enforced(self) }
    #[deprecated = "use `is_satisfied`"] pub fn satisfied(&self) -> bool { Self::is_satisfied(self) }
}

#[doc(hidden)]
impl crate::simulation::Simulation {
    #[deprecated = "use `summary`"] pub fn says(&self, facts: &crate::Facts) -> String { Self::summary(self, facts) }
}

#[doc(hidden)]
impl crate::single_sign_on::SignOnRules {
    #[deprecated = "use `roles_on_join`"] pub fn joins_with(&self, person: &crate::single_sign_on::ProviderIdentity<'_>) -> std::collections::BTreeSet<crate::ids::OrgRoleId> { Self::roles_on_join(self, person) }
    #[deprecated = "use `without_deleted`"] pub fn present(self, roster: &crate::Roster) -> Self { Self::without_deleted(self, roster) }
    #[deprecated = "use `apply_to_member`"] pub fn applied(&self, member: &crate::Member, person: &crate::single_sign_on::ProviderIdentity<'_>) -> crate::Member { Self::apply_to_member(self, member, person) }
}

#[doc(hidden)]
impl crate::terminal::TerminalStyle {
    #[deprecated = "use `apply_code`"] pub fn after(self, code: &str) -> Self { Self::apply_code(self, code) }
    #[deprecated = "use `apply_codes_in`"] pub fn through(self, text: &str) -> Self { Self::apply_codes_in(self, text) }
}

#[doc(hidden)]
impl crate::wire::actions::ActionView {
    #[deprecated = "use `for_action`"] pub fn of(action: crate::Action, actions: &crate::action::Actions) -> Option<Self> { Self::for_action(action, actions) }
}

#[doc(hidden)]
impl crate::wire::audit::VerificationView {
    #[deprecated = "use `summary`"] pub fn says(&self) -> String { Self::summary(self) }
}

#[doc(hidden)]
impl crate::wire::break_glass::BypassView {
    #[deprecated = "use `for_request`"] pub fn of(request: &crate::Request, facts: &crate::Facts, now: crate::Timestamp) -> Option<Self> { Self::for_request(request, facts, now) }
}

#[doc(hidden)]
impl crate::wire::break_glass::LimitsBody {
    #[deprecated = "use `from_limits`"] pub fn of(limits: &crate::break_glass::Limits) -> Self { Self::from_limits(limits) }
}

#[doc(hidden)]
impl crate::wire::break_glass::PlaceView {
    #[deprecated = "use `from_place`"] pub fn of(place: &crate::Place, directory: &crate::Directory) -> Self { Self::from_place(place, directory) }
    #[deprecated = "use `describe`"] pub fn in_words(&self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::replay::ReplayTally {
    #[deprecated = "use `count` or `groups`"] pub fn changes_nothing(&self) -> bool { self.groups.values().all(|group| group.count == 0) }
}

#[doc(hidden)]
impl crate::wire::break_glass::ScopeBody {
    #[deprecated = "set the fields"]
    pub fn from_places(places: &std::collections::BTreeSet<crate::Place>, directory: &crate::Directory) -> Self {
        let mut body = Self::default();
        for place in places {
            let entry = crate::policy_file::BindingEntry::new("", place, crate::policy::Mode::Enforce, directory);
            body.organization |= entry.organization == Some(true);
            body.projects.extend(entry.project);
            body.environments.extend(entry.environment);
            body.clusters.extend(entry.cluster);
        }
        body
    }
    #[deprecated = "set the fields"] pub fn of(places: &std::collections::BTreeSet<crate::Place>, directory: &crate::Directory) -> Self { Self::from_places(places, directory) }
}

#[doc(hidden)]
impl crate::wire::break_glass::SessionPayload {
    #[deprecated = "use `read`"] pub fn asked(action: crate::Action, payload: &crate::Payload) -> Option<Self> { Self::read(action, payload) }
    #[deprecated = "use `new_session`"] pub fn wish(&self) -> Option<crate::break_glass::NewSession> { Self::new_session(self) }
    #[deprecated = "use `from_new_session`"] pub fn of(new_session: &crate::break_glass::NewSession, tokens: Vec<crate::ids::Ref>, directory: &crate::Directory) -> Self { Self::from_new_session(new_session, tokens, directory) }
}

#[doc(hidden)]
impl crate::wire::break_glass::SessionView {
    #[deprecated = "use `new`"] pub fn of(parts: crate::wire::break_glass::SessionParts<'_>, facts: &crate::Facts, viewer: crate::ids::MemberId, base_url: &str, now: crate::Timestamp) -> Self { Self::new(parts, facts, viewer, base_url, now) }
}

#[doc(hidden)]
impl crate::wire::delegations::Absence {
    #[deprecated = "use `for_policy`"] pub fn among(policy: &crate::Policy, requester: impl Into<crate::Requesters>, reviews: &[crate::request::Review], roster: &crate::Roster) -> Vec<Self> { Self::for_policy(policy, requester, reviews, roster) }
    #[deprecated = "use `describe`"] pub fn says(&self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::wire::delegations::DelegationView {
    #[deprecated = "use `from_delegation`"] pub fn of(delegation: &crate::people::Delegation, roster: &crate::Roster) -> Self { Self::from_delegation(delegation, roster) }
}

#[doc(hidden)]
impl crate::wire::directory::TokenScope {
    #[deprecated = "use `PIPELINE_DEFAULTS`"] pub const USUAL: [Self; 3] = Self::PIPELINE_DEFAULTS;
    #[deprecated = "use `description`"] pub const fn says(self) -> &'static str { Self::description(self) }
}

#[doc(hidden)]
impl crate::wire::events::EventView {
    #[deprecated = "use `actor_name`"] pub fn who(&self) -> String { Self::actor_name(self) }
}

#[doc(hidden)]
impl crate::wire::policies::Gated {
    #[deprecated = "use `from_request`"] pub fn of(request: &crate::Request) -> Self { Self::from_request(request) }
}

#[doc(hidden)]
impl crate::wire::privacy::Retention {
    #[deprecated = "use `describe`"] pub fn says(self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::wire::replays::WaitingView {
    #[deprecated = "use `estimate`"] pub fn of(times: &crate::replay::DecisionTimes, tally: &crate::replay::ReplayTally) -> Self { Self::estimate(times, tally) }
}

#[doc(hidden)]
impl crate::wire::requests::ClaimBody {
    #[deprecated = "use `new`"] pub const fn of(payload_digest: crate::Digest) -> Self { Self::new(payload_digest) }
}

#[doc(hidden)]
impl crate::wire::requests::FinishView {
    #[deprecated = "use `new`"] pub fn of(finish: &crate::evaluation::ApproverSuggestion, roster: &crate::Roster) -> Self { Self::new(finish, roster) }
}

#[doc(hidden)]
impl crate::wire::requests::GateAnswer {
    #[deprecated = "use `new`"] pub fn of(state: crate::StateName, violations: Vec<crate::Violation>) -> Self { Self::new(state, violations) }
}

#[doc(hidden)]
impl crate::wire::requests::PolicyChangeSummary {
    #[deprecated = "use `new`, with `ChangeSet::headlines_only`"] pub fn names_only(changes: &[crate::policy_file::Planned]) -> Option<Self> {
        let names = std::collections::BTreeSet::from_iter(changes.iter().map(|change| change.policy.clone()));
        (!names.is_empty()).then(|| Self { text: crate::list::abridge(names.into_iter()), effect: None })
    }
}

#[doc(hidden)]
impl crate::wire::requests::RequestView {
    #[deprecated = "use `new`"] pub fn of(request: &crate::Request, media_type: Option<String>, facts: &crate::Facts, viewer: crate::wire::requests::Viewer, base_url: &str, now: crate::Timestamp) -> Self { Self::new(request, media_type, facts, viewer, base_url, now) }
}

#[doc(hidden)]
impl crate::wire::requests::ReviewView {
    #[deprecated = "use `reviewer_label`"] pub fn who(&self) -> String { Self::reviewer_label(self) }
}

#[doc(hidden)]
impl crate::wire::requests::TargetView {
    #[deprecated = "use `from_target`"] pub fn of(target: &crate::Target, directory: &crate::Directory) -> Self { Self::from_target(target, directory) }
}

#[doc(hidden)]
impl crate::wire::simulations::SimulationBody {
    #[deprecated = "use `from_request`"] pub fn of(request: &crate::Request, facts: &crate::Facts) -> Self { Self::from_request(request, facts) }
}

#[doc(hidden)]
impl crate::wire::simulations::SimulationView {
    #[deprecated = "use `from_scenario`"] pub fn of(scenario: &crate::wire::simulations::Scenario, facts: &crate::Facts) -> Self { Self::from_scenario(scenario, facts) }
}

#[doc(hidden)]
impl crate::wire::studio::StudioFacts {
    #[deprecated = "use `from_facts`"] pub fn of(facts: &crate::Facts, now: crate::Timestamp) -> Self { Self::from_facts(facts, now) }
    #[deprecated = "use `with_editor`"] pub fn read_by(self, reader: crate::ids::MemberId) -> Self { Self::with_editor(self, reader) }
}

#[doc(hidden)]
impl<'a> crate::evaluation::ApprovalNeedCheck<'a> {
    #[deprecated = "use `is_needed_by`"] pub fn by(&self, policies: &[&crate::Policy], approved: &std::collections::BTreeSet<crate::policy::Approval>, requester: impl Into<crate::Requesters>) -> bool { Self::is_needed_by(self, policies, approved, requester) }
}

#[doc(hidden)]
impl<'a> crate::impact::BlockedPolicies<'a> {
    #[deprecated = "use `new`"] pub fn by(roster: &'a crate::Roster) -> Self { Self::new(roster) }
    #[deprecated = "use `is_blocked`"] pub fn has(&mut self, policy: &'a crate::Policy, requesters: crate::Requesters) -> bool { Self::is_blocked(self, policy, requesters) }
}

#[doc(hidden)]
impl<'a> crate::labels::EffectiveLabels<'a> {
    #[deprecated = "use `merged`"] pub fn of(labels: impl IntoIterator<Item = &'a crate::labels::Labels>) -> Self { Self::merged(labels) }
}

#[doc(hidden)]
impl<'a> crate::replay::Replay<'a> {
    #[deprecated = "use `add_request`"] pub fn see(&mut self, past: &crate::replay::PastRequest) -> Option<crate::replay::Difference> { Self::add_request(self, past) }
}

#[doc(hidden)]
impl crate::event::Happening {
    #[deprecated = "use `system_actor_name`"] pub fn doer(&self) -> String { self.system_actor_name() }
}

#[doc(hidden)]
impl crate::event::EventKind {
    #[deprecated = "use `is_delegation_event`"] pub const fn is_of_delegation(self) -> bool { self.is_delegation_event() }
    #[deprecated = "use `resulting_state`"] pub const fn brings(self) -> Option<crate::state::StateName> { self.resulting_state() }
}

#[doc(hidden)]
impl crate::Permission {
    #[deprecated = "use `description`"] pub const fn says(self) -> &'static str { self.description() }
}

#[doc(hidden)]
impl crate::pipelines::Rerun {
    /// Plans the next look, unless the round has lasted 30 minutes, and its re-run 5. It then fails with `reason`.
    #[deprecated = "use `plan_next_look`, because a round ends with its job"]
    pub fn look_again(&mut self, now: crate::Timestamp, reason: crate::pipelines::RerunFailure) -> Result<(), crate::pipelines::RerunFailure> {
        use chrono::TimeDelta;
        let usual_end = *self.ready_at.get_or_insert(now) + TimeDelta::minutes(30);
        let end = self.started_at.map_or(usual_end, |started_at| usual_end.max(started_at + TimeDelta::minutes(5)));
        if now >= end {
            return Err(reason);
        }
        self.next_at = Some(now + TimeDelta::seconds(30));
        Ok(())
    }
}

#[doc(hidden)]
impl crate::superseding::Contender {
    /// Has no number of the earlier success, so a rollback names itself.
    #[deprecated = "use `arrive`"] pub fn arrive_after(&mut self, later_runs: &[Self], has_deployed: bool) { self.arrive(later_runs, has_deployed.then_some(self.number)) }
}
