//! Renders views to HTML for snapshots.

use std::sync::Arc;

use hydration_context::SsrSharedContext;
use leptos::prelude::*;

/// Renders a view with one element per line. Strips SVGs, hydration markers and the forms' idempotency keys, which
/// differ on every render.
pub fn html<V: IntoView>(view: impl FnOnce() -> V) -> String {
    // An island with children needs a shared context.
    let owner = Owner::new_root(Some(Arc::new(SsrSharedContext::new_islands())));
    let mut rest = owner.with(|| view().to_html()).replace("<!>", "");
    while let (Some(start), Some(end)) = (rest.find("<svg"), rest.find("</svg>")) {
        rest.replace_range(start..end + "</svg>".len(), "");
    }
    while let Some(start) = rest.find(r#"<input type="hidden" name="once""#) {
        let length = rest[start..].find('>').unwrap() + 1;
        rest.replace_range(start..start + length, "");
    }
    rest.replace('<', "\n<").replace("\n</", "</").trim_start().to_owned()
}
