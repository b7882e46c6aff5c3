//! The guarantees that every subject relies on: the schema, transactions, races, outages and encryption.

mod group_commit;
pub mod live;
mod open_requests;
mod outages;
mod races;
mod revocation;
mod schema;
mod secrets;
mod time_limits;
mod transactions;
