//! Settings pages for members.

mod deactivate;
mod invitations;
mod list;
mod show;

pub use deactivate::DeactivateMemberPage;
pub use list::MembersPage;
pub use show::MemberPage;
