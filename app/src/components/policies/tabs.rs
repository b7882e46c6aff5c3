//! The tabs of the policies' area.

use leptos::prelude::*;
use words::view;

use crate::kit::{Tab, Tabs};

#[component]
pub fn PolicyTabs(
    /// The path of the tab that is shown.
    current: &'static str,
) -> impl IntoView {
    let tabs = [
        (t!(policies.tab), "/approval-policies"),
        (t!(schedules.title), "/schedules"),
        (t!(schedules.calendar_title), "/calendar"),
    ];
    view! { <Tabs label=t!(policies.title) tabs=tabs.map(|(label, path)| Tab::new(label, path, path == current)).to_vec() /> }
}
