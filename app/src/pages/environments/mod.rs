//! The board of versions, the table of protection, and the form that closes its gaps.

mod bind;
mod board;
mod columns;
mod count_offer;
mod frame;
mod table;

use leptos::prelude::*;
use words::view;

use crate::page;
use board::BoardPage;
use table::ProtectionPage;

pub use bind::BindTargetsPage;
pub(crate) use board::board_table;
pub(crate) use frame::{PROTECTION_URL, gaps_title};

/// `/environments` has two tabs. Only Protection has an action or a selection.
#[component]
pub fn EnvironmentsPage() -> impl IntoView {
    if page::query("action").is_some() || page::query("target").is_some() {
        view! { <ProtectionPage /> }.into_any()
    } else {
        view! { <BoardPage /> }.into_any()
    }
}
