//! The behaviour of the decision bar.

use std::time::Duration;

use leptos::prelude::*;
use leptos::web_sys::{Element, Event, HtmlTextAreaElement};
use leptos::{ev, html};
use words::view;

use super::dom::{self, attribute};
use super::hydrated;
use crate::kit::{Glyph, Icon, Tone};

/// The time after which the form returns if no page loads, for example because the user pressed Escape.
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Decision {
    Approve,
    Reject,
    RequestChanges,
}

impl Decision {
    /// Returns the decision that a button submits. Enter in a field activates a button that decides nothing.
    fn from_button(button: &Element) -> Option<Self> {
        match (attribute(button, "name").as_str(), attribute(button, "value").as_str()) {
            ("verdict", "approve") => Some(Self::Approve),
            ("verdict", "reject") => Some(Self::Reject),
            ("verdict", "changes") => Some(Self::RequestChanges),
            _ => None,
        }
    }

    fn view(self, is_bulk: bool) -> impl IntoView {
        let (glyph, tone, text) = match self {
            Self::Approve => (Glyph::CircleCheck, Tone::Ok, t!(decision.sending_approval)),
            Self::Reject => (Glyph::CircleX, Tone::Danger, t!(decision.sending_rejection)),
            Self::RequestChanges => (Glyph::MessageSquare, Tone::Warn, t!(decision.sending_changes)),
        };
        let (text, note) =
            if is_bulk { (t!(decision.sending_reviews), None) } else { (text, Some(t!(decision.being_recorded))) };
        view! {
            <p class=format!("review-sent {}", tone.class())>
                <Icon glyph />
                <span><strong>{text}</strong> <span class="text-muted">{note}</span></span>
            </p>
        }
    }
}

/// Shows a decision in place of its form as soon as it's submitted. The browser still submits the form itself.
#[island]
pub fn DecisionBar(
    /// The review form. If it decides several requests, it has `data-bulk`.
    children: Children,
) -> impl IntoView {
    let root = NodeRef::<html::Div>::new();
    let sending = RwSignal::new(None::<Decision>);
    let timer = StoredValue::new(None::<TimeoutHandle>);
    // Back navigation can restore the page in the middle of a submission.
    root.on_load(move |root| dom::listen(&root, ev::pageshow, move |_| sending.set(None)));
    let submit = move |event: ev::SubmitEvent| {
        let Some(button) = event.submitter() else { return };
        let Some(decision) = Decision::from_button(&button) else { return };
        if sending.get_untracked().is_some() {
            event.prevent_default();
        } else if !event.default_prevented() {
            sending.set(Some(decision));
            let restore_form = move || {
                if sending.try_update(Option::take).flatten().is_some() {
                    request_animation_frame(move || dom::focus(&button, false));
                }
            };
            timer.get_value().inspect(|timer| timer.clear());
            timer.set_value(set_timeout_with_handle(restore_form, SUBMIT_TIMEOUT).ok());
        }
    };
    let is_bulk = move || root.get().is_some_and(|root| dom::find_in::<Element>(&root, "[data-bulk]").is_some());
    view! {
        <div node_ref=root data-hydrated=hydrated() on:submit=submit on:beforetoggle:capture=|event| _ = move_comment(&event)>
            <div role="status">{move || sending.get().map(|decision| decision.view(is_bulk()))}</div>
            <div hidden=move || sending.get().is_some()>{children()}</div>
        </div>
    }
}

/// Moves typed text into the rejection dialog when it opens, and back into the comment when it closes.
fn move_comment(event: &Event) -> Option<()> {
    let dialog = dom::target(event)?;
    let reason: HtmlTextAreaElement = dom::find_in(&dialog, "textarea[name=reason]")?;
    let comment: HtmlTextAreaElement = dom::find_in(&dom::closest(&dialog, "form")?, "textarea[name=comment]")?;
    let is_closing = dialog.matches(":popover-open").ok()?;
    let (from, to) = if is_closing { (reason, comment) } else { (comment, reason) };
    let texts: Vec<String> = [to.value(), from.value()].into_iter().filter(|text| !text.trim().is_empty()).collect();
    to.set_value(&texts.join("\n\n"));
    from.set_value("");
    Some(())
}
