//! Backward compatibility: databases of earlier releases still open, and their clients keep working. Each release has a
//! folder of fixtures (see docs/compatibility.md).

mod accounts;
mod command_line;
mod data;
mod integrations;
mod rest_api;
