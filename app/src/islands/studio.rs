//! The live policy preview, which runs policy validation and evaluation in the browser.

use std::time::Duration;

use governance::preview::DraftPreview;
use leptos::ev;
use leptos::leptos_dom::helpers::debounce;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, Event, FormData, HtmlElement, HtmlFormElement};
use words::view;

use super::inline_errors::{ERROR_TEMPLATE_ID, InlineErrors};
use super::{facts, hydrated};
use crate::components::studio::{
    APPROVALS_NOUN_ID, OFF_HOURS_NOTICE_ID, OFF_HOURS_TEXT_ID, PolicyPreviewCards, QUORUM_TEXT_ID, approvals_noun,
    describe_quorum,
};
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
pub fn Studio(
    /// The form's element ID.
    form: String,
    /// The draft for the form's initial values.
    first: DraftPreview,
) -> impl IntoView {
    let hydrated = hydrated();
    let draft = RwSignal::new(first);
    let stale = RwSignal::new(false);
    let drawn = RwSignal::new(false);
    let id = form.clone();
    Effect::new(move |_| {
        let inline_errors = draft.with_untracked(|draft| StoredValue::new(InlineErrors::new(&id, &draft.problems)));
        let context = facts::fetch();
        let refresh = {
            let id = id.clone();
            move |()| {
                let Some(context) = context.get_untracked() else { return };
                let Some(form) = read_policy_form(&id) else { return };
                let body = form.clone().into_body();
                set_text(APPROVALS_NOUN_ID, approvals_noun(&form.min_approvals));
                set_text(QUORUM_TEXT_ID, &describe_quorum(&body.quorum, |id| context.team_name(id)));
                show_off_hours_gap(body.conditions.describe_off_hours_gap());
                let next = context.draft(form);
                let readable = next.preview.is_some();
                stale.set(!readable && draft.with_untracked(|draft| draft.preview.is_some()));
                inline_errors.with_value(|inline_errors| inline_errors.show(&next.problems));
                draft.update(|draft| {
                    draft.problems = next.problems;
                    // Keep the last preview while the input is temporarily invalid.
                    draft.preview = next.preview.or_else(|| draft.preview.take());
                });
                if readable {
                    drawn.set(true);
                }
            }
        };
        let input_trigger = ArcTrigger::new();
        let mut soon = debounce(DEBOUNCE_DELAY, refresh);
        // Browsers restore form values on back navigation, so read the form once even without an input event.
        Effect::new({
            let input_trigger = input_trigger.clone();
            move |_| {
                input_trigger.track();
                if context.with(Option::is_some) {
                    soon(());
                }
            }
        });
        let id = id.clone();
        let on_edit = move |event: &Event, committed: bool| {
            let field = event.target().and_then(|target| target.dyn_into::<Element>().ok());
            // Don't use the form's `id` property, because a field named `id` would shadow it.
            let is_in_form = |field: &Element| field.closest(&format!("form#{id}")).is_ok_and(|form| form.is_some());
            if let Some(field) = field.filter(is_in_form) {
                inline_errors.update_value(|inline_errors| {
                    inline_errors.touch(&field.get_attribute("name").unwrap_or_default(), committed)
                });
                input_trigger.notify();
            }
        };
        let input_listener = window_event_listener(ev::input, {
            let on_edit = on_edit.clone();
            move |event| on_edit(&event, false)
        });
        let change_listener = window_event_listener(ev::change, move |event| on_edit(&event, true));
        let click_listener = window_event_listener(ev::click, |event| switch_to_either(&event));
        on_cleanup(move || {
            click_listener.remove();
            input_listener.remove();
            change_listener.remove();
        });
    });
    let button = preview_button(form, drawn.into());
    let drawn = move || drawn.get().then_some("true");
    view! {
        <div class="stack" data-hydrated=hydrated data-drawn=drawn>
            <PolicyPreviewCards draft stale button />
            <div hidden><FieldError id=ERROR_TEMPLATE_ID.to_owned() error=String::new().into() /></div>
        </div>
    }
}

/// Makes `public/islands.js` load the editor's code in advance. Use it on pages from which the user is likely to open
/// the policy editor.
#[island]
pub fn PrefetchEditor() -> impl IntoView {
    view! { <span hidden data-prefetch="Studio" data-hydrated=hydrated()></span> }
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

fn show_off_hours_gap(gap: Option<String>) {
    if let Some(notice) = find_element(&format!("#{OFF_HOURS_NOTICE_ID}")) {
        notice.set_hidden(gap.is_none());
    }
    set_text(OFF_HOURS_TEXT_ID, &gap.unwrap_or_default());
}

/// Lets the button in the notice about off-hours choose "Either is enough".
fn switch_to_either(click: &Event) {
    let Some(target) = click.target().and_then(|target| target.dyn_into::<Element>().ok()) else { return };
    if target.get_attribute("name").as_deref() == Some("useEither")
        && let Some(either) = find_element("[name='conditions.timeMatch'][value='any']")
    {
        click.prevent_default();
        let choose = move || {
            either.click();
            // The button is about to disappear.
            let _ = either.focus();
        };
        // Another click would call this listener while it still runs, which wasm refuses.
        set_timeout(choose, Duration::ZERO);
    }
}

fn find_element(selector: &str) -> Option<HtmlElement> {
    document().query_selector(selector).ok()??.dyn_into().ok()
}

/// Leaves an equal text alone, because a screen reader would announce it again.
fn set_text(id: &str, text: &str) {
    if let Some(element) = document().get_element_by_id(id)
        && element.text_content().as_deref() != Some(text)
    {
        element.set_text_content(Some(text));
    }
}

/// Reads the form's current values from the DOM.
fn read_policy_form(form: &str) -> Option<PolicyForm> {
    let form: HtmlFormElement = document().get_element_by_id(form)?.dyn_into().ok()?;
    let fields = FormData::new_with_form(&form).ok()?;
    let one = |name: &str| fields.get(name).as_string().unwrap_or_default();
    let many = |name: &str| {
        let values = fields.get_all(&format!("{name}[]"));
        values.iter().filter_map(|value| value.as_string()).collect::<Vec<_>>()
    };
    Some(PolicyForm::from_fields(one, many))
}
