//! Keeps a form from saving over a newer change.

use leptos::prelude::*;
use service::Error;
use service::revisions::{self, Record, Revision};

use super::FormHandle;
use crate::session::Visit;

/// The name of the hidden field. The server reads it from every post, so server functions don't declare it.
pub const REVISION_FIELD: &str = "revision";

/// Renders the revision of the record that the form edits. Every form that edits a stored record needs one.
///
/// A refused form keeps its revision, until it has told the user about the newer change.
#[component]
pub fn RevisionInput(record: Record, form: FormHandle) -> impl IntoView {
    let input = |value: String| view! { <input type="hidden" name=REVISION_FIELD value=value /> };
    let submitted = form.value(REVISION_FIELD, "");
    if !submitted.is_empty() && !form.is_outdated() {
        return input(submitted).into_any();
    }

    // Leptos begins all of a page's futures, but finishes them in turn. One that waited for another's lock would hang.
    let task = use_context::<Visit>().map(|visit| tokio::spawn(load(visit, record)));
    Suspend::new(async move {
        let loaded = async { task?.await.ok()?.ok() }.await;
        input(serde_json::json!(loaded.unwrap_or(Revision::unknown(record))).to_string())
    })
    .into_any()
}

/// The reads of a page share a transaction, so this sees the values that the form shows.
async fn load(visit: Visit, record: Record) -> Result<Revision, Error> {
    revisions::current(visit.system(), &visit.caller().await?, record).await
}
