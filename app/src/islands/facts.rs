//! What the preview of the policy editor knows of the organization: fetched once a page.

use std::sync::Arc;

use governance::action::Actions;
use governance::preview::Draft;
use governance::wire::studio::StudioFacts;
use governance::{Roster, Timestamp};
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::js_sys::Date;
use leptos::web_sys::js_sys::futures::JsFuture;
use leptos::web_sys::{RequestInit, Response};

use crate::form;
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::studio::LoadStudio;

/// The facts, once they are there. Call it from an effect: the server never fetches them.
pub(super) fn fetch() -> RwSignal<Option<Arc<Known>>> {
    let known = RwSignal::new(None);
    spawn_local(async move {
        // Without them the server goes on drawing the preview, and its button keeps working.
        if let Some(facts) = load().await {
            known.set(Some(Arc::new(Known::of(facts))));
        }
    });
    known
}

/// Asks the server for the facts. Not by `load_studio`: what Leptos makes of it for the browser can also send arguments and
/// read refusals, so the wasm would be larger.
async fn load() -> Option<StudioFacts> {
    // The path below which the server stands, if its public address has one.
    let base = document().document_element().and_then(|page| page.get_attribute("data-base")).unwrap_or_default();
    let post = RequestInit::new();
    post.set_method("POST");
    let answer = window().fetch_with_str_and_init(&(base + form::action::<LoadStudio>()), &post);
    let answer: Response = JsFuture::from(answer).await.ok()?.dyn_into().ok()?;
    let facts = JsFuture::from(answer.text().ok()?).await.ok()?;
    serde_json::from_str(&facts.as_string()?).ok()
}

/// The facts as the rules want them.
pub(super) struct Known {
    roster: Roster,
    actions: Actions,
    facts: StudioFacts,
    /// The browser's clock when they came, in milliseconds. Only its pace is trusted.
    fetched: f64,
}

impl Known {
    fn of(facts: StudioFacts) -> Self {
        Self { roster: facts.roster(), actions: facts.actions(), facts, fetched: Date::now() }
    }

    /// What a form says, by the server's time.
    pub(super) fn draft(&self, form: PolicyForm) -> Draft {
        let new_teams = form.new_team_names();
        let roster = if new_teams.is_empty() { self.roster.clone() } else { self.facts.roster_with(&new_teams) };
        Draft::by(&self.facts.clocks, &form.body(), &roster, &self.actions, self.facts.zone, self.now())
    }

    fn now(&self) -> Timestamp {
        #[expect(clippy::cast_possible_truncation, reason = "a page is not open for a million years")]
        let passed = (Date::now() - self.fetched) as i64;
        self.facts.now + chrono::TimeDelta::milliseconds(passed)
    }
}
