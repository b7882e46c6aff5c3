//! Tests of the service's operations against a database: SQLite, or PostgreSQL if `TEST_DATABASE_URL` points to one.
//!
//! The tests share one binary, because linking one per file takes longer than running them.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod account_access;
mod accounts;
mod audit;
mod audit_chain;
mod audit_export;
mod audit_plans;
mod break_glass;
mod break_glass_plans;
mod builtin_execution;
mod cluster_gates;
mod confirmation;
mod conventions;
mod custom_actions;
mod delegations;
mod directory;
mod duplicate_members;
mod erasure;
mod evidence;
mod executors;
mod factors;
mod facts;
mod former_names;
mod group_commit;
#[path = "support/history.rs"]
mod history;
mod home;
mod inbox;
mod inbox_plans;
mod insights;
mod invitations;
mod labels;
mod large_payloads;
mod live;
mod locked_out;
mod mails;
mod names;
mod new_policies;
mod notifications;
mod org_roles;
mod outages;
mod payload_digests;
mod pending_changes;
mod policy_changes;
mod preview;
mod private_requests;
mod protected_actions;
mod races;
mod reminders;
mod replay_plans;
mod request_export;
mod requests;
mod resource_access;
mod resources;
mod review_many;
mod revocation;
mod schema;
mod search;
mod secrets;
mod service_accounts;
mod simulations;
mod single_sign_on;
mod slack;
mod superseding;
mod support;
mod time_limits;
#[path = "support/timeline.rs"]
mod timeline;
mod timing;
mod tokens;
mod transactions;
mod versions;
mod webhooks;
mod weeks;
