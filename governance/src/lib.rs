//! What Countersign decides, and nothing else.
//!
//! Everything here is pure: no clock, no randomness, no I/O. Facts come in as values
//! ([`Facts`]), a decision comes out as an [`Outcome`] (the new state together with the events
//! that tell of it) or as a [`Refusal`] (a reason for a no). The same code runs in the server,
//! in the browser and in the command line tool. What is sent by email, chat and webhook is decided in the crate `messages`.
//!
//! # Map
//!
//! | module | what it decides |
//! |---|---|
//! | [`action`], [`resources`], [`people`] | what can be asked for, where, and by whom |
//! | [`policy`] | templates, conditions, approvers, quorums, bindings, and which of them match |
//! | [`evaluation`] | whether a quorum holds, why, and what is missing |
//! | [`changes`], [`impact`] | what comes of changes of policies and of members, and what they would make impossible |
//! | [`gate`] | what happens to a request when it is opened |
//! | [`analysis`] | what policies do over every request of a year: findings, weaker or stronger |
//! | [`break_glass`] | sessions that bypass the gate, within limits, and the review that each owes |
//! | [`request`] | the request's life: review, supersede, nudge, cancel, expire, claim, result |
//! | [`factor`] | whether an approval or a session is confirmed with a passkey or a code |
//! | [`simulation`], [`replay`] | what would come of a request; what a policy would have done to past ones
//! | [`insights`] | how long requests waited for a decision, counted day by day |
//! | [`pipelines`] | which jobs a service account trusts, and who started them |
//! | [`execution`] | which webhook carries a request out, and how far it has come |
//! | [`event`], [`audience`] | what is told of it, as data and as sentences; who hears of it |
//! | [`names`], [`letters`] | when two spellings are one name; capitals and accents |
//! | [`labels`] | labels of environments and clusters, as they are typed, stored and compared |
//! | [`time`], [`zone`] | local days, lengths of time in words, and time zones |
//! | [`audit`] | the hash chain over events: what proves that a log is whole |
//! | [`erasure`] | which words of events are someone's personal data, and what replaces them |
//! | [`markdown`] | what people write, as words without marks |
//! | [`machine_text`] | what pipelines and executors write, as it is stored |
//! | [`visible`], [`terminal`] | which characters deceive; colours and progress of programs |
//! | [`difference`] | what changes from one text to another, and which of it is secret |
//! | [`refusal`] | every reason for a no, in words |
//! | [`single_sign_on`], [`scim`] | who can join with the account of a provider, what groups give, and what it sends about people |
//! | [`wire`] | the JSON that web, REST and command line share |
//! | [`cases`], [`policy_file`], [`preview`] | the policy test file, policies as files, and what a draft would do |
//! | [`nearest`](mod@nearest) | the name that was probably meant by one that does not exist |
//!
//! Modules import each other one way only, so that each can be read after those below it. `tests/imports.rs` holds that.
//!
//! # Invariants
//!
//! - No quorum, no approval: a request becomes approved only when every enforced matched policy
//!   is satisfied, when none matched, or when a break-glass session bypassed them.
//! - More approvals never un-satisfy a policy.
//! - The requester never counts for a policy whose `requesterCanApprove` is false.
//! - A claim is taken once; nothing leads from executing back to approved.
//! - An [`Outcome`] cannot be built without an event.

#[macro_use(t)]
extern crate words;

words::track!();

pub mod action;
mod actor;
pub mod analysis;
pub mod audience;
pub mod audit;
pub mod break_glass;
#[cfg(feature = "cases")]
pub mod cases;
pub mod changes;
#[cfg(feature = "difference")]
pub mod difference;
pub mod erasure;
pub mod evaluation;
pub mod event;
pub mod execution;
pub mod factor;
pub mod facts;
pub mod fields;
mod finding;
pub mod gate;
pub mod ids;
pub mod impact;
pub mod insights;
pub mod labels;
pub mod letters;
pub mod machine_text;
pub mod markdown;
mod memo;
pub mod names;
pub mod nearest;
#[cfg(feature = "openapi")]
mod openapi;
pub mod payload;
pub mod people;
mod permission;
pub mod pipelines;
pub mod policy;
pub mod policy_file;
pub mod preview;
pub mod refusal;
pub mod replay;
pub mod request;
mod requesters;
pub mod resources;
pub mod samples;
pub mod scim;
mod scope;
mod sessions;
pub mod shared;
pub mod simulation;
pub mod single_sign_on;
mod state;
pub mod terminal;
pub mod time;
pub mod visible;
pub mod wire;
#[cfg(feature = "cases")]
pub mod yaml;
pub mod zone;

pub use action::{Action, ActionType, Category, Executor, Risk};
pub use factor::{Confirmation, Factor};
pub use facts::{Facts, Settings, Superseding};
pub use fields::{FieldError, FieldErrors};
pub use gate::{Gate, GateDecision};
pub use payload::{Digest, Payload};
pub use people::{CodeHost, Member, OrgRole, Permission, Requesters, Roster, ServiceAccount, Team};
pub use policy::{Binding, Mode, Place, Policy, PolicySet, Scope, Template};
pub use refusal::{Refusal, Violation};
pub use request::{Outcome, Request, State, StateName};
pub use resources::{Cluster, Directory, Environment, Project, Target};
pub use shared::Shared;

/// An instant, always UTC, always passed in.
pub type Timestamp = chrono::DateTime<chrono::Utc>;
