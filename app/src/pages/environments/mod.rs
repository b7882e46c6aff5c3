//! The table of what needs approval, and the form that closes its gaps.

mod bind;
mod columns;
mod count_offer;
mod table;

pub use bind::BindTargetsPage;
pub use table::EnvironmentsPage;
pub(super) use table::gaps_title;
