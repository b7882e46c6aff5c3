//! Reads Kubernetes admission reviews as protected actions. The crate is pure, and decides nothing about policies.
//!
//! [`classify`] turns a [`Review`] into a [`Change`], or says that it changes nothing worth asking about. Two tries of
//! one command give the same [`Change::digest`], and any other effect gives another. An approved [`Manifest`] or Helm
//! [`Release`] covers the changes that apply exactly its objects.
//!
//! No value of a Secret gets past [`classify`]: a [`SecretKey`] replaces each with a keyed hash.
//!
//! Objects are plain JSON, because the gate must handle every kind, custom ones too.

mod argocd;
mod change;
mod classify;
mod clean;
mod generated;
mod helm;
mod json;
mod manifest;
mod review;
mod secrets;
mod update;

pub use argocd::{ArgoCdAccounts, Sync};
pub use change::{Change, Classified, Context, ObjectRef, Obstacle, Reuse, Tool};
pub use classify::classify;
pub use helm::Release;
pub use manifest::{Manifest, ManifestError};
pub use review::{Answer, InvalidReview, MAX_REVIEW_BYTES, Operation, Review};
pub use secrets::SecretKey;
