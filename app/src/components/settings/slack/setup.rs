//! The steps that create a Slack app and connect it.

use leptos::prelude::*;
use messages::slack_app::{SlackTransport, create_app_url, manifest};
use words::view;

use crate::form::{self, FormHandle};
use crate::kit::{
    Button, CodeBlock, CopyButton, Disclosure, ErrorSummary, Field, Form, FormRow, LinkButton, Notice, Tab, Tabs,
    TextInput, Tone, Variant,
};
use crate::server_functions::slack::ConnectSlack;

#[component]
pub fn SetupSteps(
    transport: SlackTransport,
    /// The address at which Slack would post clicks.
    request_url: String,
    /// The transport of the app that is connected now, if any.
    current: Option<SlackTransport>,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<ConnectSlack>());
    let tab = |(option, label): (SlackTransport, &str)| {
        Tab::new(label, format!("/settings/slack?transport={}#setup", option.into_str()), option == transport)
    };
    let tabs = [(SlackTransport::Socket, t!(slack.socket)), (SlackTransport::Http, t!(slack.http))].map(tab).to_vec();
    let (about, secret_label, secret_step) = match transport {
        SlackTransport::Socket => (t!(slack.socket_text), t!(slack.app_token), t!(slack.step_app_token)),
        SlackTransport::Http => (t!(slack.http_text), t!(slack.signing_secret), t!(slack.step_signing_secret)),
    };
    let is_http = transport == SlackTransport::Http;
    let needs_https = is_http && !request_url.starts_with("https://");
    let unlinks = is_http && current.is_some();
    let manifest = manifest(transport, &request_url);
    let (create, text) = (create_app_url(&manifest), format!("{manifest:#}"));
    let copy = text.clone();
    view! {
        <div class="grid gap-4">
            <Tabs label=t!(slack.transport) tabs />
            <p class="text-muted">{about}</p>
            {needs_https.then(|| view! { <Notice tone=Tone::Warn>{t!(slack.needs_https)}</Notice> })}
            {unlinks.then(|| view! { <Notice tone=Tone::Warn>{t!(slack.switch_unlinks)}</Notice> })}
            <ol class="grid list-decimal gap-3 pl-5">
                <li>
                    <div class="grid grid-cols-1 gap-2">
                        <p>{if current.is_some() { t!(slack.step_keep_app) } else { t!(slack.step_create) }}</p>
                        <div class="actions">
                            <LinkButton href=create attr:target="_blank" attr:rel="noopener noreferrer">{t!(slack.create_app)}</LinkButton>
                            <CopyButton text=copy label=t!(slack.copy_manifest).to_owned() />
                        </div>
                        <Disclosure summary=t!(slack.manifest)><CodeBlock text label=t!(slack.manifest) /></Disclosure>
                    </div>
                </li>
                <li>{t!(slack.step_install)}</li>
                <li>{secret_step}</li>
            </ol>
            <Form action={form::action::<ConnectSlack>()}>
                <ErrorSummary errors=form.problems(&[("botSecret", t!(slack.bot_token)), ("appSecret", secret_label)]) />
                <input type="hidden" name="transport" value=transport.into_str() />
                <FormRow>
                    <Field name="botSecret" label=t!(slack.bot_token) required=true error=form.error("botSecret")>
                        <TextInput kind="password" autocomplete="off" placeholder="xoxb-…" />
                    </Field>
                    <Field name="appSecret" label=secret_label required=true error=form.error("appSecret")>
                        <TextInput kind="password" autocomplete="off" placeholder={if is_http { "" } else { "xapp-…" }} />
                    </Field>
                </FormRow>
                <div class="actions"><Button variant=Variant::Primary>{t!(slack.connect)}</Button></div>
            </Form>
        </div>
    }
}
