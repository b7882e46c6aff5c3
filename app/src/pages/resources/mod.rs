//! The page that shows which policies apply to a resource.

mod data;
mod found;
mod show;

pub use show::ResourcePage;
