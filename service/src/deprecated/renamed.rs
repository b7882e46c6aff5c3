//! Former names of public items, so that programs written against earlier releases still compile. Don't use them in new code.
//!
//! Each module here holds the aliases of one public module, which re-exports them. Aliases of methods follow.
#![allow(deprecated, clippy::wrong_self_convention, clippy::type_complexity, clippy::should_implement_trait)]

pub mod accounts_browsers {
    #[deprecated = "use `KNOWN_BROWSER_TTL`"] pub const KNOWN: chrono::TimeDelta = crate::accounts::browsers::KNOWN_BROWSER_TTL;
    #[deprecated = "use `new_browser_id`"] pub fn new_mark() -> String { crate::accounts::browsers::new_browser_id() }
    #[deprecated = "use `record_login`"] pub async fn note_login(system: &crate::System, login: governance::ids::LoginId, browser: &crate::accounts::browsers::Browser, browser_id: Option<&str>) -> Result<(), crate::Error> { crate::accounts::browsers::record_login(system, login, browser, browser_id).await }
}

pub mod accounts_email {
    #[deprecated = "use `is_member_verified`"] pub async fn is_verified_of(system: &crate::System, caller: &crate::Caller, member: governance::ids::MemberId) -> Result<bool, crate::Error> { crate::accounts::email::is_member_verified(system, caller, member).await }
}

pub mod accounts_factors {
    #[deprecated = "use `list`"] pub async fn own(system: &crate::System, login: governance::ids::LoginId) -> Result<crate::accounts::factors::OwnFactors, crate::Error> { crate::accounts::factors::list(system, login).await }
    #[deprecated = "use `enforce_requirement`"] pub async fn admit(system: &crate::System, caller: &crate::Caller, login: governance::ids::LoginId) -> Result<bool, crate::Error> { crate::accounts::factors::enforce_requirement(system, caller, login).await }
    #[deprecated = "use `memberships_not_requiring_factor`"] pub async fn open_without(system: &crate::System, login: governance::ids::LoginId) -> Result<Vec<governance::wire::accounts::Membership>, crate::Error> { crate::accounts::factors::memberships_not_requiring_factor(system, login).await }
    #[deprecated = "use `AddedFactor`"] pub use crate::accounts::factors::AddedFactor as Added;
    #[deprecated = "use `AuthenticatorSetup`"] pub use crate::accounts::factors::AuthenticatorSetup as App;
    #[deprecated = "use `FactorResponse`"] pub use crate::accounts::factors::FactorResponse as Answer;
    #[deprecated = "use `verify_second_step`"] pub async fn prove(system: &crate::System, login: governance::ids::LoginId, answer: crate::accounts::factors::FactorResponse<'_>) -> Result<Option<governance::Confirmation>, crate::Error> { crate::accounts::factors::verify_second_step(system, login, answer).await }
}

pub mod accounts_providers {
    #[deprecated = "use `ProviderLinkStatus`"] pub use crate::accounts::providers::ProviderLinkStatus as Linked;
    #[deprecated = "use `count_attempt`"] pub fn attempt(system: &crate::System, address: std::net::IpAddr) -> Result<(), crate::Error> { crate::accounts::providers::count_attempt(system, address) }
    #[deprecated = "use `ProviderManagedFields`"] pub use crate::accounts::providers::ProviderManagedFields as Managed;
}

pub mod actions {
    #[deprecated = "use `list`"] pub async fn known(system: &crate::System, caller: &crate::Caller) -> Result<governance::action::Actions, crate::Error> { crate::actions::list(system, caller).await }
    #[deprecated = "use `policy_counts`"] pub async fn protected(system: &crate::System, caller: &crate::Caller) -> Result<std::collections::BTreeMap<governance::Action, usize>, crate::Error> { crate::actions::policy_counts(system, caller).await }
    #[deprecated = "use `protecting_policies`"] pub async fn protecting(system: &crate::System, caller: &crate::Caller, action: governance::Action) -> Result<Vec<governance::ids::Ref>, crate::Error> { crate::actions::protecting_policies(system, caller, action).await }
}

pub mod audit {
    #[deprecated = "use `AuditFilter`"] pub use crate::audit::AuditFilter as Filter;
    #[deprecated = "use `SigningKeyUnavailable`"] pub use crate::audit::SigningKeyUnavailable as Keyless;
    #[deprecated = "use `try_signing_key`"] pub async fn signer(system: &crate::System) -> Result<Result<governance::audit::SigningKey, crate::audit::SigningKeyUnavailable>, crate::Error> { crate::audit::try_signing_key(system).await }
}

pub mod bindings {
    #[deprecated = "use `BindingFilter`"] pub use crate::bindings::BindingFilter as Filter;
}

pub mod break_glass {
    #[deprecated = "use `BreakGlassFilter`"] pub use crate::break_glass::BreakGlassFilter as Filter;
    #[deprecated = "use `OwnActiveSession`"] pub use crate::break_glass::OwnActiveSession as Mine;
    #[deprecated = "use `OtherActiveSession`"] pub use crate::break_glass::OtherActiveSession as Other;
    #[deprecated = "use `VisibleActiveSessions`"] pub use crate::break_glass::VisibleActiveSessions as Running;
    #[deprecated = "use `active_sessions`"] pub async fn running(system: &crate::System, caller: &crate::Caller) -> Result<crate::break_glass::VisibleActiveSessions, crate::Error> { crate::break_glass::active_sessions(system, caller).await }
    #[deprecated = "use `SessionDetails`"] pub use crate::break_glass::SessionDetails as Story;
    #[deprecated = "use `requests_expiring_on_end`"] pub async fn lapsing(system: &crate::System, caller: &crate::Caller, id: governance::ids::BreakGlassSessionId) -> Result<Vec<governance::wire::requests::RequestView>, crate::Error> { crate::break_glass::requests_expiring_on_end(system, caller, id).await }
    #[deprecated = "use `details`"] pub async fn story(system: &crate::System, caller: &crate::Caller, id: governance::ids::BreakGlassSessionId) -> Result<crate::break_glass::SessionDetails, crate::Error> { crate::break_glass::details(system, caller, id).await }
    #[deprecated = "use `pending_starts`"] pub async fn waiting(system: &crate::System, caller: &crate::Caller, only_own: bool) -> Result<Vec<governance::wire::requests::RequestView>, crate::Error> { crate::break_glass::pending_starts(system, caller, only_own).await }
    #[deprecated = "use `AlertedMember`"] pub use crate::break_glass::AlertedMember as Told;
    #[deprecated = "use `SessionFilter`"] pub use crate::break_glass::SessionFilter as Wanted;
}

pub mod clock {
    #[deprecated = "use `ManualClock`"] pub use crate::clock::ManualClock as SetClock;
}

pub mod copy {
    #[deprecated = "use `copy_installation`"] pub async fn installation(from: &crate::store::Store, to: &crate::store::Store) -> Result<u64, crate::Error> { crate::copy::copy_installation(from, to).await }
}

pub mod delegations {
    #[deprecated = "use `list_for_member`"] pub async fn of_member(system: &crate::System, caller: &crate::Caller, member: governance::ids::MemberId) -> Result<Vec<governance::wire::delegations::DelegationView>, crate::Error> { crate::delegations::list_for_member(system, caller, member).await }
    #[deprecated = "use `list_own`"] pub async fn own(system: &crate::System, caller: &crate::Caller) -> Result<crate::delegations::OwnDelegations, crate::Error> { crate::delegations::list_own(system, caller).await }
}

pub mod directory_duplicates {
    #[deprecated = "use `make_primary`"] pub async fn keep(system: &crate::System, caller: &crate::Caller, id: governance::ids::MemberId, confirmed: Option<governance::Digest>) -> Result<governance::wire::directory::MemberView, crate::Error> { crate::directory::duplicates::make_primary(system, caller, id, confirmed).await }
}

pub mod directory_members {
    #[deprecated = "use `MemberFilter`"] pub use crate::directory::members::MemberFilter as Filter;
}

pub mod executors {
    #[deprecated = "use `find_for_place`"] pub async fn of(system: &crate::System, caller: &crate::Caller, place: governance::Place) -> Result<Option<governance::wire::executors::ExecutorView>, crate::Error> { crate::executors::find_for_place(system, caller, place).await }
}

pub mod home {
    #[deprecated = "use `SetupProgress`"] pub use crate::home::SetupProgress as SetUp;
    #[deprecated = "use `setup_status`"] pub async fn set_up(system: &crate::System, caller: &crate::Caller) -> Result<Option<crate::home::SetupProgress>, crate::Error> { crate::home::setup_progress(system, caller).await }
    #[deprecated = "use `recent_failures`"] pub async fn troubles(system: &crate::System, caller: &crate::Caller, since: governance::Timestamp) -> Result<Vec<governance::wire::requests::RequestView>, crate::Error> { crate::home::recent_failures(system, caller, since).await }
}

pub mod insights {
    #[deprecated = "use `PeriodComparison`"] pub use crate::insights::PeriodComparison as Compared;
    #[deprecated = "use `RecentFigures`"] pub use crate::insights::RecentFigures as Recent;
    #[deprecated = "use `recent_figures`"] pub async fn recent(system: &crate::System, caller: &crate::Caller) -> Result<crate::insights::RecentFigures, crate::Error> { crate::insights::recent_figures(system, caller).await }
    #[deprecated = "use `NamedSegment`"] pub use crate::insights::NamedSegment as NamedPart;
    #[deprecated = "use `RequestSegment`"] pub use crate::insights::RequestSegment as Part;
    #[deprecated = "use `resolve_segment_names`"] pub async fn named_part(system: &crate::System, caller: &crate::Caller, segment: crate::insights::RequestSegment) -> Result<crate::insights::NamedSegment, crate::Error> { crate::insights::resolve_segment_names(system, caller, segment).await }
    #[deprecated = "use `InsightsCsv`"] pub use crate::insights::InsightsCsv as Table;
    #[deprecated = "use `export_csv`"] pub async fn table(system: &crate::System, caller: &crate::Caller, period: governance::insights::Period, until: Option<chrono::NaiveDate>) -> Result<crate::insights::InsightsCsv, crate::Error> { crate::insights::export_csv(system, caller, period, until).await }
}

pub mod live {
    #[deprecated = "use `load_update`"] pub async fn news(system: &crate::System, caller: &crate::Caller, since: i64) -> Result<governance::wire::live::LiveUpdate, crate::Error> { crate::live::load_update(system, caller, since).await }
    #[deprecated = "use `LiveSubscription`"] pub use crate::live::LiveSubscription as Follow;
}

pub mod mail {
    #[deprecated = "use `MailOverview`"] pub use crate::mail::MailOverview as Overview;
}

pub mod notifications {
    #[deprecated = "use `mark_session_alerts_read`"] pub async fn open_session(system: &crate::System, caller: &crate::Caller, session: governance::ids::BreakGlassSessionId) -> Result<(), crate::Error> { crate::notifications::mark_session_alerts_read(system, caller, session).await }
    #[deprecated = "use `mark_alerts_read`"] pub async fn read_alerts(system: &crate::System, caller: &crate::Caller, body: &governance::wire::notifications::AlertsReadBody) -> Result<governance::wire::notifications::Unread, crate::Error> { crate::notifications::mark_alerts_read(system, caller, body).await }
    #[deprecated = "use `NotificationBell`"] pub use crate::notifications::NotificationBell as Bell;
    #[deprecated = "use `MAX_UNREAD_COUNT`"] pub const UNREAD_MOST: u64 = crate::notifications::MAX_UNREAD_COUNT;
    #[deprecated = "use `mark_request_read`"] pub async fn open_request(system: &crate::System, caller: &crate::Caller, request: governance::ids::RequestId) -> Result<(), crate::Error> { crate::notifications::mark_request_read(system, caller, request).await }
}

pub mod page {
    #[deprecated = "use `MAX_PAGE_SIZE`"] pub const MOST: u64 = crate::page::MAX_PAGE_SIZE;
    #[deprecated = "use `PageRequest`"] pub use crate::page::PageRequest as Seek;
}

pub mod policies {
    #[deprecated = "use `findings_for_new_policy`"] pub async fn findings_of_new(system: &crate::System, caller: &crate::Caller, body: &governance::policy::PolicyBody) -> Result<Vec<governance::analysis::PolicyFinding>, crate::Error> { crate::policies::findings_for_new_policy(system, caller, body).await }
    #[deprecated = "use `pending_changes`"] pub async fn pending(system: &crate::System, caller: &crate::Caller) -> Result<Vec<crate::policies::PendingChange>, crate::Error> { crate::policies::pending_changes(system, caller).await }
    #[deprecated = "use `find_locking_policies`"] pub async fn locking(system: &crate::System, organization: Option<&str>) -> Result<Vec<governance::impact::PolicyImpact>, crate::Error> { crate::policies::find_locking_policies(system, organization).await }
    #[deprecated = "use `force_unbind`"] pub async fn release(system: &crate::System, organization: Option<&str>, policy: &str) -> Result<Vec<String>, crate::Error> { crate::policies::force_unbind(system, organization, policy).await }
    #[deprecated = "use `PolicySaveResult`"] pub use crate::policies::PolicySaveResult as Saved;
    #[deprecated = "use `production_policies_not_covering`"] pub async fn not_covering(system: &crate::System, caller: &crate::Caller, environment: &str) -> Result<Vec<String>, crate::Error> { crate::policies::production_policies_not_covering(system, caller, environment).await }
    #[deprecated = "use `editor_facts`"] pub async fn studio(system: &crate::System, caller: &crate::Caller) -> Result<governance::wire::studio::StudioFacts, crate::Error> { crate::policies::editor_facts(system, caller).await }
}

pub mod policies_files {
    #[deprecated = "use `ApplyOptions`"] pub use crate::policies::files::ApplyOptions as Applying;
}

pub mod replay {
    #[deprecated = "use `replay_policy`"] pub async fn of_policy(system: &crate::System, caller: &crate::Caller, id: governance::ids::TemplateId, body: &governance::wire::replays::ReplayBody) -> Result<governance::wire::replays::ReplayView, crate::Error> { crate::replay::replay_policy(system, caller, id, body).await }
    #[deprecated = "use `replay_draft`"] pub async fn of_draft(system: &crate::System, caller: &crate::Caller, body: &governance::wire::replays::DraftReplayBody) -> Result<governance::wire::replays::ReplayView, crate::Error> { crate::replay::replay_draft(system, caller, body).await }
}

pub mod requests {
    #[deprecated = "use `list_matching`"] pub async fn list_opened_in(system: &crate::System, caller: &crate::Caller, filter: &crate::requests::RequestListFilter, period: crate::requests::OpenedIn, seek: &crate::page::PageRequest) -> Result<governance::wire::Page<governance::wire::requests::RequestView>, crate::Error> { crate::requests::list_matching(system, caller, &crate::requests::RequestQuery { period, counts_approvers: false, ..filter.into() }, seek).await }
    #[deprecated = "use `list_matching`"] pub async fn list_opened_in_with_counts(system: &crate::System, caller: &crate::Caller, filter: &crate::requests::RequestListFilter, period: crate::requests::OpenedIn, seek: &crate::page::PageRequest) -> Result<governance::wire::Page<governance::wire::requests::RequestView>, crate::Error> { crate::requests::list_matching(system, caller, &crate::requests::RequestQuery { period, counts_approvers: true, ..filter.into() }, seek).await }
    #[deprecated = "use `open_with_options`"] pub async fn open_bound(system: &crate::System, caller: &crate::Caller, body: governance::wire::requests::OpenBody, bound: &governance::payload::BoundInputs, key: Option<&crate::Idempotency>) -> Result<crate::requests::OpenedRequest, crate::Error> { crate::requests::open_with_options(system, caller, body, bound, &Default::default(), key).await }
    #[deprecated = "use `list_matching`"] pub async fn list_with_counts(system: &crate::System, caller: &crate::Caller, filter: &crate::requests::RequestListFilter, seek: &crate::page::PageRequest) -> Result<governance::wire::Page<governance::wire::requests::RequestView>, crate::Error> { crate::requests::list_opened_in_with_counts(system, caller, filter, Default::default(), seek).await }
    #[deprecated = "use `InboxCounts`"] pub use crate::requests::InboxCounts as Counts;
    #[deprecated = "use `RequestListFilter`"] pub use crate::requests::RequestListFilter as Filter;
    #[deprecated = "use `StatusFilter`"] pub use crate::requests::StatusFilter as Status;
    #[deprecated = "use `RequestLine`"] pub use crate::requests::RequestLine as Line;
    #[deprecated = "use `count_on_older_versions`"] pub async fn on_older_versions(system: &crate::System, caller: &crate::Caller, policy: governance::ids::TemplateId) -> Result<u64, crate::Error> { crate::requests::count_on_older_versions(system, caller, policy).await }
    #[deprecated = "use `OpenedRequest`"] pub use crate::requests::OpenedRequest as Opened;
    #[deprecated = "use `show_for_bulk_review`"] pub async fn show_many(system: &crate::System, caller: &crate::Caller, ids: &[governance::ids::RequestId]) -> Result<Vec<governance::wire::requests::RequestView>, crate::Error> { crate::requests::show_for_bulk_review(system, caller, ids).await }
    #[deprecated = "use `RequestDetail`"] pub use crate::requests::RequestDetail as Detail;
    #[deprecated = "use `ResubmittedRequest`"] pub use crate::requests::ResubmittedRequest as Earlier;
    #[deprecated = "use `RequestPreview`"] pub use crate::requests::RequestPreview as Preview;
    #[deprecated = "use `MAX_WAIT`"] pub const LONGEST_WAIT: std::time::Duration = crate::requests::MAX_WAIT;
    #[deprecated = "use `KnownState`"] pub use crate::requests::KnownState as Known;
}

pub mod retention {
    #[deprecated = "use `ExpiredPayloads`"] pub use crate::retention::ExpiredPayloads as Outdated;
    #[deprecated = "use `next_expired_batch`"] pub async fn outdated(system: &crate::System) -> Result<Option<crate::retention::ExpiredPayloads>, crate::Error> { crate::retention::next_expired_batch(system).await }
    #[deprecated = "use `PayloadExport`"] pub use crate::retention::PayloadExport as Export;
}

pub mod search {
    #[deprecated = "use `MAX_RESULTS_PER_KIND`"] pub const MOST: usize = crate::search::MAX_RESULTS_PER_KIND;
    #[deprecated = "use `SearchResults`"] pub use crate::search::SearchResults as Found;
    #[deprecated = "use `SearchTerms`"] pub use crate::search::SearchTerms as Words;
}

pub mod service_accounts_job {
    #[deprecated = "use `count_failed_attempt`"] pub fn attempt(system: &crate::System, address: std::net::IpAddr) -> Result<(), crate::Error> { crate::service_accounts::job::count_failed_attempt(system, address) }
    #[deprecated = "use `is_trusted_issuer`"] pub async fn trusts(system: &crate::System, issuer: &str) -> Result<bool, crate::Error> { crate::service_accounts::job::is_trusted_issuer(system, issuer).await }
    #[deprecated = "use `RequestedServiceAccount`"] pub use crate::service_accounts::job::RequestedServiceAccount as Wanted;
}

pub mod simulations {
    #[deprecated = "use `scenario_from_request`"] pub async fn of_request(system: &crate::System, caller: &crate::Caller, id: governance::ids::RequestId) -> Result<governance::wire::simulations::SimulationBody, crate::Error> { crate::simulations::body_from_request(system, caller, id).await }
}

pub mod store {
    #[deprecated = "use `ChangeNotifier`"] pub use crate::store::ChangeNotifier as Changes;
    #[deprecated = "use `TxConnection`"] pub use crate::store::TxConnection as Statements;
}

pub mod store_audit {
    #[deprecated = "use `ChainVerificationError`"] pub use crate::store::audit::ChainVerificationError as Unsound;
}

pub mod store_search {
    #[deprecated = "use `RequestCursor`"] pub use crate::store::requests::search::RequestCursor as Cursor;
}

pub mod webhooks {
    #[deprecated = "use `MAX_WEBHOOKS`"] pub const MOST: usize = crate::webhooks::MAX_WEBHOOKS;
}

#[doc(hidden)]
impl crate::Caller {
    #[deprecated = "use `require_scope`"] pub fn scope(&self, needed: governance::wire::directory::TokenScope) -> Result<(), crate::Error> { Self::require_scope(self, needed) }
    #[deprecated = "use `require_in_person`"] pub fn in_person(&self, action: &str) -> Result<(), crate::Error> { Self::require_in_person(self, action) }
}

#[doc(hidden)]
impl crate::Idempotency {
    #[deprecated = "use `for_form`"] pub fn of_form(form: &str, kind: &str, body: &impl serde::Serialize) -> Result<Option<Self>, crate::Error> { Self::for_form(form, kind, body) }
    #[deprecated = "use `created_id`"] pub async fn made(&self, system: &crate::System, caller: &crate::Caller) -> Result<Option<uuid::Uuid>, crate::Error> { Self::created_id(self, system, caller).await }
}

#[doc(hidden)]
impl crate::accounts::browsers::Browser {
    #[deprecated = "use `describe`"] pub fn in_words(&self) -> String { Self::describe(self) }
}

#[doc(hidden)]
impl crate::accounts::factors::Proof {
    #[deprecated = "use `is_recent`"] pub fn counts(&self, now: governance::Timestamp) -> bool { Self::is_recent(self, now) }
}

#[doc(hidden)]
impl crate::audit::export::Format {
    #[deprecated = "use `key`"] pub const fn word(self) -> &'static str { Self::key(self) }
}

#[doc(hidden)]
impl crate::break_glass::SessionFilter {
    #[deprecated = "use `key`"] pub const fn word(self) -> &'static str { Self::key(self) }
}

#[doc(hidden)]
impl crate::page::PageRequest {
    #[deprecated = "use `parse_cursor`"] pub fn place<T: std::str::FromStr>(&self) -> Result<Option<T>, crate::Error> { Self::parse_cursor(self) }
    #[deprecated = "use `truncate_to_page`"] pub fn cut<T>(&self, items: &mut Vec<T>, cursor: impl Fn(&T) -> String) -> Option<String> { Self::truncate_to_page(self, items, cursor) }
}

#[doc(hidden)]
impl crate::search::SearchTerms {
    #[deprecated = "use `parse`"] pub fn of(text: &str) -> Self { Self::parse(text) }
    #[deprecated = "use `matches`"] pub fn are_in(&self, text: &str) -> bool { Self::matches(self, text) }
    #[deprecated = "use `matches_across`"] pub fn are_in_any(&self, texts: &[&str]) -> bool { Self::matches_across(self, texts) }
}

#[doc(hidden)]
impl crate::store::Store {
    #[deprecated = "use `statement_count`"] pub fn statements(&self) -> u64 { Self::statement_count(self) }
}
