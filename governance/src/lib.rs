//! Countersign's domain logic: policies, quorums, requests, break-glass sessions and the audit chain.
//!
//! The crate is pure: no clock, no randomness, no I/O. State is passed in as [`Facts`]. A decision returns an
//! [`Outcome`] (the new state and its events) or a [`Refusal`]. The same code runs in the server, the browser and the
//! CLI. The crate `reader` reads payloads, and `messages` builds email, chat and webhook messages.
//!
//! # One approval
//!
//! ```
//! use governance::event::Actor;
//! use governance::ids::ClaimId;
//! use governance::request::{ReviewInput, Verdict};
//! use governance::samples::{self, ANA, CY, EL, PRODUCTION};
//! use governance::{Place, Refusal, Request, StateName};
//!
//! // The policy asks for two approvals from two teams, with one from SRE and one from a tech lead.
//! let facts = samples::facts_with([(samples::production_gate(), Place::Environment(PRODUCTION))]);
//! let now = samples::noon();
//! let approval_by = |member| ReviewInput::new(member, Verdict::Approve);
//!
//! // El asks to deploy to production, and can't approve that.
//! let request = Request::open(samples::request_input(), &facts, now)?.request;
//! let own_review = request.clone().review(approval_by(EL), &facts, now);
//! assert_eq!(own_review, Err(Refusal::NotEligible));
//!
//! // Ana is a tech lead in SRE. Cy adds the second approval and the second team.
//! let request = request.review(approval_by(ANA), &facts, now)?.request;
//! assert_eq!(request.state_at(now), StateName::Pending);
//! let request = request.review(approval_by(CY), &facts, now)?.request;
//! assert_eq!(request.state_at(now), StateName::Approved);
//!
//! // El takes the one right to run it, for the payload that was approved.
//! let claim = ClaimId(uuid::Uuid::from_u128(1));
//! let digest = request.digest;
//! let decision = request.claim(&facts, Actor::member(EL), claim, digest, now)?;
//! assert_eq!(decision.answer, Ok(claim));
//! assert_eq!(decision.outcome.request.state_at(now), StateName::Executing);
//! # Ok::<(), Refusal>(())
//! ```
//!
//! - The [`Roster`] in the facts has an organization's people: its members, teams and roles.
//! - The [`Resources`] has what they act on: its projects, environments, clusters and actions.
//! - A [`EventDetail`](event::EventDetail) is the content of an event, such as "approved", without who and when.
//!
//! # The core
//!
//! | module | purpose |
//! |---|---|
//! | [`policy`] | templates, conditions, approvers, quorums, bindings and policy matching |
//! | [`evaluation`] | quorum evaluation, with explanations and missing approvals |
//! | [`gate`] | the decision on a newly opened request |
//! | [`request`] | the request lifecycle: review, supersede, nudge, cancel, expire, claim, result |
//! | [`break_glass`] | sessions that bypass the gate, their limits and their mandatory review |
//! | [`event`] | events as data and as sentences |
//! | [`audit`] | the hash chain that proves the integrity of the audit log |
//! | [`facts`], [`refusal`] | what every rule reads, and all reasons for refusing, with their messages |
//! | [`ids`] | a type for each kind of ID |
//! | [`wire`] | JSON types shared by the web app, the REST API and the CLI |
//! | [`samples`] | a small company, for tests and examples |
//!
//! # The other modules
//!
//! | folder | purpose |
//! |---|---|
//! | [`organization`] | people, their targets and their logins |
//! | [`payloads`] | what a request would change, and its dangers |
//! | [`timing`] | when and in which order requests can run |
//! | [`delivery`] | who runs a request, and who hears of it |
//! | [`authoring`] | writing and trying policies |
//! | [`reporting`] | reading the audit log |
//! | [`support`] | names and text |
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
pub mod authoring;
pub mod break_glass;
pub mod delivery;
#[allow(clippy::disallowed_methods, reason = "implements `ApproverPool`")]
pub mod evaluation;
pub mod event;
pub mod facts;
pub mod gate;
pub mod ids;
pub mod organization;
pub mod payloads;
pub mod policy;
pub mod refusal;
pub mod reporting;
pub mod request;
pub mod samples;
pub mod support;
pub mod timing;
pub mod wire;

// Released migrations, which never change, import these two paths.
#[doc(hidden)]
pub mod evidence {
    pub use crate::reporting::evidence::environment_name_id;
}
#[doc(hidden)]
pub mod resources {
    pub use crate::Target;
}

pub use facts::{Facts, Settings, Superseding};
pub use gate::{Gate, GateDecision};
pub use organization::action::{Action, ActionType, Category, Executor, Risk};
pub use organization::factor::{Confirmation, Factor};
pub use organization::people::{CodeHost, Member, OrgRole, Permission, Requesters, Roster, ServiceAccount, Team};
pub use organization::resources::{Cluster, Environment, Project, Resources, Target};
pub use payloads::payload::{Digest, Payload};
pub use policy::{Binding, Mode, Place, Policy, PolicySet, Scope, Template};
pub use refusal::{Refusal, Violation};
pub use request::{Outcome, Request, State, StateName};
pub use support::fields::{FieldError, FieldErrors};
pub use support::shared::Shared;

/// A UTC timestamp. Callers always pass the time in, because this crate never reads the clock.
pub type Timestamp = chrono::DateTime<chrono::Utc>;
