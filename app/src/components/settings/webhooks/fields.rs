//! The fields of the webhook form.

use leptos::prelude::*;
use messages::outgoing::{CdEventsVersion, Chat, Format, event_categories};
use messages::webhooks::WebhookBody;
use words::view;

use super::labels::{event_group_title, event_kinds_in_group};
use super::targets::{TargetChoices, TargetFields};
use crate::form::FormHandle;
use crate::kit::{Checkbox, CheckboxBranch, CheckboxTree, Choice, Field, FormRow, Select, TextInput};

/// Renders the inputs for the name, the URL, the events, the targets and the "enabled" checkbox.
#[component]
pub fn WebhookFields(
    form: FormHandle,
    stored: WebhookBody,
    /// The redacted form of the stored URL, if that URL is secret. An empty URL field then keeps the stored URL.
    #[prop(optional_no_strip)]
    redacted_url: Option<String>,
    #[prop(optional)] targets: TargetChoices,
) -> impl IntoView {
    let everything = Choice::new("*", t!(webhooks.all_events)).hint(t!(webhooks.all_events_hint));
    let branches = event_categories().into_iter().map(event_group_branch).collect();
    let (name, url) = (form.value("name", &stored.name), form.value("url", &stored.url));
    let format = stored.format.unwrap_or_default();
    let (hint, placeholder) = match format {
        Format::Standard => (t!(webhooks.url_hint), "https://hooks.example.com/countersign"),
        Format::Slack => (t!(webhooks.url_hint_slack), "https://hooks.slack.com/services/…"),
        Format::Teams => (t!(webhooks.url_hint_teams), "https://…/workflows/…"),
    };
    let hint = match &redacted_url {
        Some(redacted) => t!(webhooks.url_hint_kept, url = redacted),
        None => hint.to_owned(),
    };
    view! {
        {format.is_chat().then(|| view! { <input type="hidden" name="format" value=format.into_str() /> })}
        <FormRow>
            <Field
                name="name"
                label=t!(webhooks.name)
                hint=if format.is_chat() { t!(webhooks.name_hint_slack) } else { t!(webhooks.name_hint) }
                required=true
                error=form.error("name")
            >
                <TextInput value=name autocomplete="off" />
            </Field>
            <Field
                name="url"
                label=t!(webhooks.url)
                hint
                required=redacted_url.is_none()
                error=form.error("url")
            >
                <TextInput kind="url" value=url placeholder autocomplete="off" />
            </Field>
        </FormRow>
        <TargetFields form choices=targets />
        <CheckboxTree
            name="events[]"
            legend=t!(webhooks.events)
            everything
            branches
            selected=form.values("events", &stored.events)
            unfold=t!(webhooks.choose_events)
            required=true
            error=form.error("events")
        />
        {stored.cdevents.map(|version| view! { <CdEventsField form version /> })}
        {stored.chat.map(|chat| view! { <ChatField form chat /> })}
        <Checkbox
            name="enabled"
            label=t!(webhooks.enabled)
            hint=t!(webhooks.enabled_hint)
            checked=form.is_selected("enabled", "true", stored.enabled)
        />
    }
}

/// Selects the CDEvents version in which approvals are sent.
#[component]
fn CdEventsField(form: FormHandle, version: CdEventsVersion) -> impl IntoView {
    let choices = CdEventsVersion::ALL.map(|version| {
        let option_label = match version {
            CdEventsVersion::V06 => t!(webhooks.cdevents_draft),
            CdEventsVersion::V04 => t!(webhooks.cdevents_with_own_events),
        };
        Choice::new(version.key(), option_label)
    });
    let selected = form.value("cdevents", version.key());
    view! {
        <Field
            name="cdevents"
            label=t!(webhooks.cdevents)
            hint=t!(webhooks.cdevents_hint)
            error=form.error("cdevents")
        >
            <Select choices=choices.to_vec() selected />
        </Field>
    }
}

/// Selects the chat application that receives the messages.
#[component]
fn ChatField(form: FormHandle, chat: Chat) -> impl IntoView {
    let choices = Chat::ALL.map(|chat| {
        let option_label = match chat {
            Chat::Auto => t!(webhooks.chat_detect),
            Chat::Slack => t!(webhooks.chat_slack),
            Chat::RocketChat => "Rocket.Chat",
        };
        Choice::new(chat.into_str(), option_label)
    });
    let selected = form.value("chat", chat.into_str());
    view! {
        <Field name="chat" label=t!(webhooks.chat) error=form.error("chat")>
            <Select choices=choices.to_vec() selected />
        </Field>
    }
}

fn event_group_branch(group: &str) -> CheckboxBranch {
    let single = event_kinds_in_group(group).map(|kind| Choice::new(kind.key(), kind.title())).collect();
    CheckboxBranch { all: Choice::new(format!("{group}.*"), event_group_title(group)), items: single }
}
