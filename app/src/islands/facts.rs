//! Fetches the "facts" once per page: the members, teams, roles and other organization data for the policy preview.

use std::sync::Arc;

use governance::support::names::sort_key;
use governance::wire::editor::{EditorData, EditorFacts};
use governance::{Roster, Timestamp};
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::RequestInit;
use leptos::web_sys::js_sys::Date;

use super::dom::fetch_text;
use super::name_picker::MEMBERS_DATALIST_ID;
use crate::components::editor::EditorPreview;
use crate::form;
use crate::server_functions::policies::editor_facts::LoadEditorFacts;
use crate::server_functions::policies::form::PolicyForm;

/// Starts fetching the facts, and returns a signal that is set when they arrive. Call this from an effect, so that it
/// never runs on the server.
pub(super) fn fetch() -> RwSignal<Option<Arc<PreviewContext>>> {
    let context = RwSignal::new(None);
    spawn_local(async move {
        // If the fetch fails, the server keeps rendering the preview, and the preview button still works.
        if let Some(facts) = load().await {
            let loaded = PreviewContext::new(facts);
            suggest_members(&loaded.data.roster);
            context.set(Some(Arc::new(loaded)));
        }
    });
    context
}

/// Fills the pickers' list of members, which the page leaves empty in a large organization.
fn suggest_members(roster: &Roster) -> Option<()> {
    let list = document().get_element_by_id(MEMBERS_DATALIST_ID)?;
    if list.has_child_nodes() {
        return None;
    }
    let mut members = Vec::from_iter(roster.members());
    members.retain(|member| member.active && roster.duplicate_of(member.id).is_none());
    members.sort_by_cached_key(|member| sort_key(&member.name));
    for member in members {
        let option = document().create_element("option").ok()?;
        option.set_attribute("value", &member.email).ok()?;
        option.set_attribute("data-value", &member.id.to_string()).ok()?;
        option.set_text_content(Some(&member.name));
        list.append_child(&option).ok()?;
    }
    Some(())
}

/// Requests the facts with a plain `fetch`. The client that Leptos generates for `load_editor_facts` also encodes
/// arguments and decodes refusals, which would make the wasm larger.
async fn load() -> Option<EditorFacts> {
    // The server's base path, if its public URL has one.
    let base = document().document_element().and_then(|page| page.get_attribute("data-base")).unwrap_or_default();
    let post = RequestInit::new();
    post.set_method("POST");
    serde_json::from_str(&fetch_text(&(base + form::action::<LoadEditorFacts>()), &post).await?).ok()
}

/// The organization's facts, converted to the types that policy evaluation uses.
pub(super) struct PreviewContext {
    data: EditorData,
    facts: EditorFacts,
    /// The browser's clock when the facts arrived, in milliseconds. Only elapsed time is used, because the clock can be
    /// wrong.
    fetched_at_ms: f64,
}

impl PreviewContext {
    fn new(facts: EditorFacts) -> Self {
        Self { data: facts.to_editor_data(), facts, fetched_at_ms: Date::now() }
    }

    /// Validates and previews the form's values, using the server's time.
    pub(super) fn preview(&self, form: PolicyForm) -> EditorPreview {
        let summarized = self.data.summarize_with_clocks(&form.clone().into_draft(), &self.facts.clocks, self.now());
        EditorPreview::for_form(form, summarized)
    }

    fn now(&self) -> Timestamp {
        #[expect(clippy::cast_possible_truncation, reason = "the milliseconds since the page was loaded fit in an i64")]
        let elapsed_ms = (Date::now() - self.fetched_at_ms) as i64;
        self.facts.now + chrono::TimeDelta::milliseconds(elapsed_ms)
    }
}
