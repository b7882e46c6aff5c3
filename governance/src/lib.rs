//! Countersign's domain logic: policies, quorums, requests, break-glass sessions and the audit chain.
//!
//! The crate is pure: no clock, no randomness, no I/O. State is passed in as [`Facts`]. A decision returns an
//! [`Outcome`] (the new state and its events) or a [`Refusal`]. The same code runs in the server, the browser and the
//! CLI. The `messages` crate builds email, chat and webhook messages.
//!
//! # Modules
//!
//! | module | purpose |
//! |---|---|
//! | [`action`], [`resources`], [`people`] | actions, their targets, and members with their permissions |
//! | [`grants`] | who can request and approve in a restricted project or cluster |
//! | [`policy`] | templates, conditions, approvers, quorums, bindings and policy matching |
//! | [`evaluation`] | quorum evaluation, with explanations and missing approvals |
//! | [`changes`], [`impact`] | the effects of policy and membership changes, including unsatisfiable quorums |
//! | [`gate`] | the decision on a newly opened request |
//! | [`schedule`], [`options`], [`start`], [`queue`] | freeze calendars, planned starts, and when and in which order requests can run |
//! | [`superseding`] | whether a request takes the place of an older one |
//! | [`comparison`] | a release, compared with its target's last deployment |
//! | [`analysis`] | exhaustive policy analysis: findings, and whether an edit is weaker or stronger |
//! | [`break_glass`] | sessions that bypass the gate, their limits and their mandatory review |
//! | [`request`] | the request lifecycle: review, supersede, nudge, cancel, expire, claim, result |
//! | [`factor`] | confirmation of approvals and sessions with a passkey or a code |
//! | [`simulation`], [`replay`] | dry runs of a request, and replays of past requests against a policy |
//! | [`insights`] | daily statistics on how long requests waited for a decision |
//! | [`pipelines`] | the CI jobs that a service account trusts, and who started them |
//! | [`credentials`] | the tokens that a claim can return, and their subjects |
//! | [`execution`] | the choice of an executor webhook, and the progress of an execution |
//! | [`event`], [`audience`] | events as data and as sentences, and the members to notify |
//! | [`names`], [`letters`] | name comparison that ignores case and the encoding of accents |
//! | [`labels`] | parsing, storing and comparing labels of environments and clusters |
//! | [`time`], [`zone`] | local dates, duration formatting and time zones |
//! | [`audit`] | the hash chain that proves the integrity of the audit log |
//! | [`evidence`], [`report`] | the facts that events record about approvals, and the report that checks them |
//! | [`erasure`] | finding and replacing personal data in events |
//! | [`markdown`] | converting Markdown to plain text |
//! | [`machine_text`] | sanitizing text from pipelines and executors for storage |
//! | [`visible`], [`terminal`] | deceptive characters, and terminal colours and progress output |
//! | [`difference`] | text diffs, the reader of payloads, and secret redaction |
//! | [`danger`], [`change_summary`] | the dangers in a payload, and the summary that approvers read |
//! | [`refusal`] | all reasons for refusing an operation, with their messages |
//! | [`single_sign_on`], [`scim`] | joining through an identity provider, group mappings and provisioning |
//! | [`wire`] | JSON types shared by the web app, the REST API and the CLI |
//! | [`cases`], [`policy_file`], [`preview`] | policy test files, policies as files, and previews of drafts |
//! | [`nearest`](mod@nearest) | "did you mean" suggestions for unknown names |
//!
//! Modules have no import cycles, so each can be read after its dependencies. `tests/imports.rs` checks this.
//!
//! # Invariants
//!
//! - A request is approved only if every matched enforced policy is satisfied, no policy matched, or a break-glass
//!   session bypassed them.
//! - Adding approvals never makes a satisfied policy unsatisfied.
//! - The requester never counts for a policy whose `requesterCanApprove` is false.
//! - A request can be claimed only once. No transition leads from executing back to approved.
//! - An [`Outcome`] always has at least one event.

#[macro_use(t)]
extern crate words;

words::track!();

pub mod audit;
pub mod break_glass;
#[rustfmt::skip]
#[allow(clippy::disallowed_methods)]
mod deprecated;
#[allow(clippy::disallowed_methods, reason = "implements `ApproverPool`")]
pub mod evaluation;
pub mod event;
pub mod facts;
pub mod gate;
pub mod policy;
pub mod refusal;
pub mod request;
pub mod samples;
pub mod wire;

// These folders only group modules. A module's path is that of its re-export, such as `governance::schedule`.
mod authoring;
mod delivery;
mod organization;
mod payloads;
mod reporting;
mod support;
mod timing;

#[cfg(feature = "cases")]
pub use authoring::cases;
use authoring::finding;
pub use authoring::{analysis, changes, impact, policy_file, preview, replay, simulation};
pub use delivery::{audience, credentials, execution, pipelines, restore};
pub use organization::{action, factor, grants, labels, people, resources, scim, single_sign_on};
use organization::{actor, permission, requesters};
#[cfg(feature = "difference")]
pub use payloads::difference;
pub use payloads::{change_summary, comparison, danger, payload};
#[cfg(feature = "report")]
pub use reporting::report;
pub use reporting::{erasure, evidence, insights};
#[cfg(feature = "openapi")]
#[cfg(feature = "cases")]
pub use support::yaml;
pub use support::{fields, ids, letters, machine_text, markdown, names, nearest, shared, terminal, visible};
use support::{glob, list, memo, mode, scope, sessions, state};
pub use timing::{options, queue, schedule, start, superseding, time, zone};

pub use action::{Action, ActionType, Category, Executor, Risk};
pub use factor::{Confirmation, Factor};
pub use facts::{Facts, RequestFacts, Settings, Superseding};
pub use fields::{FieldError, FieldErrors};
pub use gate::{Gate, GateDecision};
pub use payload::{Digest, Payload};
pub use people::{CodeHost, Member, OrgRole, Permission, Requesters, Roster, ServiceAccount, Team};
pub use policy::{Binding, Mode, Place, Policy, PolicySet, Scope, Template};
pub use refusal::{Refusal, Violation};
pub use request::{Outcome, Request, State, StateName};
pub use resources::{Cluster, Directory, Environment, Project, Target};
pub use shared::Shared;

/// A UTC timestamp. Callers always pass the time in, because this crate never reads the clock.
pub type Timestamp = chrono::DateTime<chrono::Utc>;
