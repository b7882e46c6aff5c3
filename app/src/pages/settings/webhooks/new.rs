//! `/settings/webhooks/new`: the form for a new webhook.

use governance::Permission;
use leptos::prelude::*;
use messages::outgoing::{CdEventsVersion, Chat, Format};
use messages::webhooks::WebhookBody;
use words::view;

use super::LABELS;
use crate::components::settings::webhooks::{EventPreset, EventPresets, TargetChoices, WebhookFields};
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::require_permission;
use crate::server_functions::webhooks::CreateWebhook;
use crate::session::system;
use crate::{AppError, form, page};

/// The form for a new webhook. `?preset=` prefills it.
#[component]
pub fn NewWebhookPage() -> impl IntoView {
    let load = async {
        let viewer = require_permission(Permission::OrganizationManage).await?;
        let targets = TargetChoices::load(&system()?, &viewer.caller, Default::default()).await?;
        Ok::<_, AppError>((viewer, targets))
    };
    page::load_in_frame(load, |(viewer, targets)| {
        let chosen = page::query("preset").and_then(|key| EventPreset::from_key(&key));
        let events = chosen.map(|preset| preset.events.iter().map(|event| (*event).to_owned()).collect());
        let format = chosen.map(|preset| preset.format).unwrap_or_default();
        let stored = WebhookBody {
            name: String::new(),
            format: Some(format),
            url: String::new(),
            events: events.unwrap_or_default(),
            enabled: true,
            // New webhooks default to the upcoming CDEvents version, since they have no existing receivers to break.
            cdevents: (!format.is_chat()).then_some(CdEventsVersion::V06),
            chat: format.has_chat_apps().then_some(Chat::Auto),
            projects: None,
            clusters: None,
        };
        let (title, description) = match format {
            Format::Standard => (t!(webhooks.new), t!(webhooks.new_description)),
            Format::Slack => (t!(webhooks.new_slack), t!(webhooks.new_slack_description)),
            Format::Teams => (t!(webhooks.new_teams), t!(webhooks.new_teams_description)),
        };
        let form = FormHandle::new(form::state_for::<CreateWebhook>());
        view! {
            <SettingsFrame
                viewer
                section=SettingsSection::Notifications
                title
                description
            >
                <EventPresets chosen />
                <Card>
                    <Form action={form::action::<CreateWebhook>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <IdempotencyKeyInput />
                        <WebhookFields form stored targets />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(webhooks.create)}</Button>
                            <LinkButton href=SettingsSection::Notifications.path() variant=Variant::Ghost>{t!(webhooks.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
