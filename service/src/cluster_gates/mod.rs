//! The gates of clusters: Kubernetes asks about each change, and the policies answer (docs/guides/kubernetes.md).
//!
//! ```text
//! denied change → draft → request → approved → the same change again: claim → permit → result
//! ```
//!
//! | step | module |
//! |---|---|
//! | find the gate, and whether anything protects the change | `authenticate`, `review` |
//! | let a protected change pass, or deny it | `enforce`, with `permit` for listed changes and `manifests` for the others |
//! | pass what a running request's payload has | `runs`, and `run_syncs` for Argo CD |
//! | pass what an approval includes | `way_back` after a failed Helm release, `hooks`, and `access` |
//! | turn denied changes into a request | `draft`, `syncs`, `upkeep`, `submit_draft` |
//! | end a permit | `permit`, `finish`, `upkeep` |
//!
//! The crate `admission` reads the reviews. No review is stored or logged.
//!
//! # Invariants
//!
//! - An approval is used up in the same transaction that answers Kubernetes.
//! - No value of a Secret is stored, and no hash of one is shown.
//! - A Helm release, or a pipeline's sync in Argo CD, deletes only objects whose removal its approvers saw.

pub(crate) mod access;
mod access_targets;
mod authenticate;
mod change;
mod connect;
mod denials;
mod discard_draft;
mod draft;
mod draft_secrets;
mod enforce;
mod finish;
mod hooks;
mod manifests;
mod passed;
mod permit;
mod read;
mod review;
mod rotate_key;
mod run_syncs;
mod runs;
mod show;
mod show_draft;
mod states;
mod submit_draft;
mod syncs;
pub mod upkeep;
mod way_back;

pub use access_targets::{AccessTarget, access_targets};
pub use admission::{MAX_REVIEW_BYTES, PATH};
pub use authenticate::{GateCaller, authenticate};
pub use change::update;
pub use connect::{configuration, connect};
pub use discard_draft::discard_draft;
pub use draft_secrets::can_reveal_draft_secrets;
pub use passed::passed;
pub use review::review;
pub use rotate_key::rotate_key;
pub use show::show;
pub use show_draft::{DraftView, show_draft};
pub use states::{GateState, states};
pub use submit_draft::submit_draft;
