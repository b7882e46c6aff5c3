//! Tests of the messages sent to webhooks and executors.

mod addresses;
mod cdevents;
mod cloud_events;
mod executors;
pub mod slack;
mod teams;
mod webhooks;
