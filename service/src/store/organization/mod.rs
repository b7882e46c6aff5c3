//! An organization, its people and its targets: members, teams, delegations, projects, environments, clusters and
//! custom actions.
//!
//! `facts` loads all of these for a decision. How someone proves who they are belongs in `identity`.

pub mod actions;
pub mod delegations;
pub mod effects;
pub mod facts;
pub mod first_approval;
pub mod members;
pub mod memberships;
pub mod organizations;
pub(crate) mod resource_access;
pub mod resources;
pub mod teams;
pub(crate) mod unused_targets;
