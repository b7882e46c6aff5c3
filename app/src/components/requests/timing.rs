//! Words the reasons why a request waits or can't run.

use governance::Violation;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::app_error::to_sentence;
use crate::status::violation_text;

pub fn violation_sentence(violation: &Violation) -> String {
    reveal_hidden(&to_sentence(&violation_text(violation))).0
}

/// Lists violations as sentences.
pub fn violation_list(violations: &[Violation]) -> AnyView {
    let item = |violation| view! { <li>{violation_sentence(violation)}</li> };
    view! { <ul>{violations.iter().map(item).collect_view()}</ul> }.into_any()
}
