//! Tests of the HTML that components render.
//!
//! All modules share one test binary, because linking one per file takes longer than running the tests.
#![cfg(feature = "ssr")]
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod accounts;
mod audit;
mod break_glass;
mod executors;
mod html;
mod notifications;
mod payloads;
mod policies;
mod requests;
mod settings;
mod simulator;
mod webhooks;
