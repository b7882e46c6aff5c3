//! Who and what an organization has: its people and their rights, its resources, and the actions on them.
//! The rules of the core read these from [`Facts`](crate::Facts).

pub mod access_body;
pub mod action;
pub(crate) mod actor;
pub mod factor;
pub mod grants;
pub mod labels;
pub mod people;
pub(crate) mod permission;
pub(crate) mod requesters;
pub mod resources;
pub mod scim;
pub mod single_sign_on;
