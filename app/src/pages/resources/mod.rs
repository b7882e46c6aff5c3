//! The page that shows which policies apply to a resource.

mod data;
mod lookup;
mod show;

pub use show::ResourcePage;
