//! The live policy preview, which runs policy validation and evaluation in the browser.

use std::sync::Arc;
use std::time::Duration;

use leptos::ev;
use leptos::leptos_dom::helpers::debounce;
use leptos::prelude::*;
use leptos::web_sys::{Event, FormData, HtmlFormElement};
use words::view;

use super::dom::{attribute, closest, find, target};
use super::facts::{self, PreviewContext};
use super::hydrated;
use super::inline_errors::{ERROR_TEMPLATE_ID, InlineErrors};
use crate::components::editor::{EditorPreview, PolicyPreviewCards};
use crate::form;
use crate::kit::field::FieldError;
use crate::kit::{Button, Glyph, Size};
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::preview::PreviewPolicy;

/// The pause in typing after which the preview is updated.
const DEBOUNCE_DELAY: Duration = Duration::from_millis(120);

/// Updates the policy preview and the inline errors whenever a field changes. It only calls the server once, to fetch
/// the organization's data. Without JavaScript, a button posts the form and the server renders the same preview.
///
/// `data-drawn` is set when the island renders its first preview. Until then, `public/server-preview.js` fetches
/// previews from the server, so a form that is half filled in when the wasm loads keeps its last preview.
#[island(lazy)]
pub fn DraftPreview(
    /// The form's element ID.
    form: String,
    /// The preview of the values that the form was rendered with.
    first: EditorPreview,
    /// Whether these are the initial values, and not submitted ones.
    is_untouched: bool,
) -> impl IntoView {
    let state = PreviewState {
        preview: RwSignal::new(first),
        is_stale: RwSignal::new(false),
        is_untouched: RwSignal::new(is_untouched),
        is_drawn: RwSignal::new(false),
    };
    let id = form.clone();
    Effect::new(move |_| follow_form(&id, state));

    let PreviewState { preview, is_stale, is_untouched, is_drawn } = state;
    let button = preview_button(form, is_drawn.into());
    view! {
        <div class="stack" data-hydrated=hydrated() data-drawn=move || is_drawn.get().then_some("true")>
            <PolicyPreviewCards preview stale=is_stale is_untouched button />
            <div hidden><FieldError id=ERROR_TEMPLATE_ID.to_owned() error=String::new().into() /></div>
        </div>
    }
}

#[derive(Clone, Copy)]
struct PreviewState {
    preview: RwSignal<EditorPreview>,
    is_stale: RwSignal<bool>,
    is_untouched: RwSignal<bool>,
    is_drawn: RwSignal<bool>,
}

impl PreviewState {
    fn show(self, next: EditorPreview) {
        // The form may have been edited before the wasm arrived.
        if self.preview.with_untracked(|last| last.rows != next.rows) {
            self.is_untouched.set(false);
        }

        if next.draft.preview.is_some() {
            self.preview.set(next);
            self.is_stale.set(false);
            self.is_drawn.set(true);
        } else {
            // Keep the last preview while the input is invalid.
            self.preview.update(|last| last.draft.problems = next.draft.problems);
            self.is_stale.set(self.preview.with_untracked(|last| last.draft.preview.is_some()));
        }
    }
}

/// Refreshes the preview after each edit. It also does so when the organization's data arrives, because browsers
/// restore a form's values on back navigation without an event.
fn follow_form(form_id: &str, state: PreviewState) {
    // Not the form's `id` property, because a field named `id` would shadow it.
    let form = format!("form#{form_id}");
    let errors =
        StoredValue::new(state.preview.with_untracked(|first| InlineErrors::new(form_id, &first.draft.problems)));
    let context = facts::fetch();

    let edited = Trigger::new();
    listen_for_edits(form.clone(), move |field, is_committed| {
        errors.update_value(|errors| errors.touch(field, is_committed));
        state.is_untouched.set(false);
        edited.notify();
    });

    let mut refresh_soon = debounce(DEBOUNCE_DELAY, move |context: Arc<PreviewContext>| {
        let Some(form) = read_policy_form(&form) else { return };
        let next = context.preview(form);
        errors.with_value(|errors| errors.show(&next.draft.problems));
        state.show(next);
    });
    Effect::new(move |_| {
        edited.track();
        if let Some(context) = context.get() {
            refresh_soon(context);
        }
    });
}

/// Calls `on_edit` with the name of each edited field, and whether the edit is finished. `form` is a selector.
fn listen_for_edits(form: String, on_edit: impl Fn(&str, bool) + Clone + 'static) {
    let report = move |event: Event, is_committed: bool| {
        if let Some(field) = target(&event).filter(|field| closest(field, &form).is_some()) {
            on_edit(&attribute(&field, "name"), is_committed);
        }
    };
    let report_input = report.clone();
    let listeners = [
        window_event_listener(ev::input, move |event| report_input(event, false)),
        window_event_listener(ev::change, move |event| report(event, true)),
    ];
    on_cleanup(move || {
        for listener in listeners {
            listener.remove();
        }
    });
}

fn read_policy_form(selector: &str) -> Option<PolicyForm> {
    let fields = FormData::new_with_form(&find::<HtmlFormElement>(selector)?).ok()?;
    let one = |name: &str| fields.get(name).as_string().unwrap_or_default();
    let many =
        |name: &str| Vec::from_iter(fields.get_all(&format!("{name}[]")).iter().filter_map(|one| one.as_string()));
    Some(PolicyForm::from_fields(one, many))
}

/// Makes `public/islands.js` load the editor's code in advance. Use it on pages from which the user is likely to open
/// the policy editor.
#[island]
pub fn PrefetchEditor() -> impl IntoView {
    view! { <span hidden data-prefetch="DraftPreview" data-hydrated=hydrated()></span> }
}

/// Renders the button that posts the form with ID `form`, to get a preview from the server.
pub(crate) fn preview_button(form: String, hidden: Signal<bool>) -> AnyView {
    view! {
        <div hidden=move || hidden.get()>
            <Button form=form size=Size::Small icon=Glyph::Eye attr:formaction={form::action::<PreviewPolicy>()}>{t!(editor.preview)}</Button>
        </div>
    }
    .into_any()
}
