//! Backward compatibility: databases of earlier releases still open, and their clients keep working. Each release has a
//! folder of fixtures (see docs/compatibility.md).

mod access;
mod accounts;
mod command_line;
mod data;
mod editor;
mod encrypted;
mod evidence;
mod incidents;
mod integrations;
mod releases;
mod replay;
mod rest_api;
mod wrong_settings;
