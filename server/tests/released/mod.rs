//! Backward compatibility: databases of earlier releases still open, and their clients keep working. Each release has an
//! archive with its data, and `latest` has the last release's interfaces.

mod access;
mod accounts;
pub mod archive;
mod command_line;
mod data;
mod editor;
mod encrypted;
mod evidence;
mod filters;
mod idempotency;
mod incidents;
mod integrations;
mod releases;
mod replay;
mod rest_api;
mod wrong_settings;
