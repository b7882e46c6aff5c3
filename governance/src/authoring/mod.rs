//! What helps people to write and change policies: analysis, previews, replays, simulations, files and their tests.
//! Also the findings that explain a decision.

#[allow(clippy::disallowed_methods, reason = "compares policies for any requester and roster")]
pub mod analysis;
#[cfg(feature = "cases")]
pub mod cases;
pub mod changes;
pub(crate) mod finding;
pub mod impact;
pub mod policy_file;
pub mod preview;
pub mod replay;
pub mod simulation;
