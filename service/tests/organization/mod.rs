//! An organization, its people and its targets: members, teams, roles, projects, names, access and custom actions.

mod confirmation;
mod custom_actions;
pub(crate) mod delegations;
mod directory;
mod facts;
mod former_names;
mod home;
mod labels;
mod names;
mod org_roles;
pub(crate) mod private_requests;
mod protected_actions;
pub(crate) mod resource_access;
mod resources;
mod search;
