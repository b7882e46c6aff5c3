//! Reads Kubernetes admission reviews as protected actions. The crate is pure, and decides nothing about policies.
//!
//! [`classify`] turns a [`Review`] into a [`Change`], or says that it changes nothing worth asking about. Two tries of
//! one command give the same [`Change::digest`], and any other effect gives another. An approved [`Manifest`] or Helm
//! [`Release`] covers the changes that apply exactly its objects.
//!
//! A [`Proposal`] is what a request asks for: the actions, targets and difference of one or more changes. [`Usage`] says
//! how often an approved change passes. A [`Configuration`] makes Kubernetes ask.
//!
//! No value of a Secret gets past [`classify`]: a [`SecretKey`] replaces each with a keyed hash.
//!
//! Objects are plain JSON, because the gate must handle every kind, custom ones too.

#[macro_use(t)]
extern crate words;

words::track!();

mod application;
mod argocd;
mod change;
mod classify;
mod clean;
mod configuration;
mod coverage;
mod create;
mod documents;
mod generated;
mod helm;
mod hotfix;
mod json;
pub mod live;
mod manifest;
mod memory;
mod outline;
mod passed;
mod proposal;
mod release;
mod removals;
mod review;
mod routine;
mod secrets;
mod sync_command;
mod sync_history;
mod sync_notes;
mod sync_plan;
mod undo;
mod update;
mod usage;

pub use argocd::ArgoCdAccounts;
pub use change::{Change, Classified, ObjectRef, Obstacle, Reuse, Sync, Tool};
pub use classify::{Context, classify, classify_unread};
pub use configuration::{Configuration, Endpoint, Outdated, PATH};
pub use coverage::{Coverage, RunCoverage};
pub use hotfix::Hotfix;
pub use manifest::{Difference, Manifest, ManifestError};
pub use memory::{Allowance, parsed_bytes, review_bytes, yaml_bytes};
pub use passed::Passed;
pub use proposal::Proposal;
pub use release::{Release, ReleaseHistory, Terms};
pub use review::{Answer, InvalidReview, MAX_REVIEW_BYTES, Operation, Review};
pub use secrets::SecretKey;
pub use sync_command::SyncCommand;
pub use sync_plan::SyncPlan;
pub use usage::{PERMIT_TTL, TOOL_PERMIT_TTL, Usage};
