//! The tabs that lead from the log to the report, and back.

use leptos::prelude::*;
use words::view;

use crate::kit::{Tab, Tabs};
use crate::pages::filters::DayRange;
use crate::pages::link::link;

pub(super) const LOG_PATH: &str = "/audit";
pub(super) const REPORT_PATH: &str = "/audit/report";

/// Both tabs keep the period.
pub(super) fn audit_tabs(current_path: &str, days: DayRange) -> AnyView {
    let params = days.query_params();
    let params = params.each_ref().map(|(name, value)| (*name, value.as_deref()));
    let tab = |label: &str, path: &str| Tab::new(label, link(path, &params), path == current_path);
    let tabs = vec![tab(t!(audit.log_tab), LOG_PATH), tab(t!(audit.report_tab), REPORT_PATH)];
    view! { <div id="audit-tabs" class="audit-tabs"><Tabs label=t!(audit.title) tabs /></div> }.into_any()
}
