//! The Countersign server. It's a library so that tests can call the router without a network.

#[macro_use(t)]
extern crate words;

words::track!();

mod admission;
pub mod auth;
pub mod body;
mod code_hosts;
mod command_help;
pub mod commands;
pub mod config;
mod database_url;
pub mod demo;
pub mod id_tokens;
pub mod issuers;
pub mod jwt;
pub mod logging;
pub mod mail;
pub mod metrics;
pub mod outgoing;
pub mod public_url;
pub mod rest;
pub mod router;
mod scim;
mod security_log;
pub mod sessions;
pub mod single_sign_on;
pub mod site;
pub mod slack;
pub mod state;
pub mod tls;
pub mod variables;
pub mod web;
pub mod workers;
