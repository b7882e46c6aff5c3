//! Tests of the commands that work on files: audit exports, policy files and policy tests.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod audit_verify;
mod policy_files;
mod policy_test;
mod stub;
