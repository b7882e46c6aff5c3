//! Tests of the commands that call a server. They run real processes against a scripted stub server. Tests against a
//! real server are in `server/tests`.
#![allow(clippy::unwrap_used, reason = "a test may fail by panicking, in helpers as well")]

mod argocd;
mod ci;
mod claiming;
mod commands;
mod credentials;
mod docs;
mod executing;
mod fake_server;
mod interrupting;
mod outages;
mod pipelines;
mod process;
mod stub;
mod terminal;
mod tokens;
mod waiting;
