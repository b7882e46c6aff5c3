//! Components that show and rotate a webhook's signing secret.

use governance::Timestamp;
use leptos::prelude::*;
use messages::webhooks::WebhookView;
use words::view;

use crate::components::OneTimeSecretCard;
use crate::components::settings::KeepPreviousSecretField;
use crate::form;
use crate::kit::{Button, Card, CodeBlock, Dialog, DialogFooter, Form, Glyph, Notice, Variant};
use crate::moment::Moment;
use crate::server_functions::webhooks::RotateWebhookSecret;

const ROTATE_DIALOG_ID: &str = "rotate";

/// Sample code that verifies a delivery with the Standard Webhooks library.
const VERIFICATION_EXAMPLE: &str = r#"// npm install standardwebhooks   (also for Python, Go, Java, Ruby, Rust and others)
import { Webhook } from "standardwebhooks";

const webhook = new Webhook(process.env.COUNTERSIGN_WEBHOOK_SECRET);
// The body as it came, not parsed. Throws unless it was signed with the secret within the last five minutes.
const event = webhook.verify(rawBody, request.headers);"#;

/// Shows a newly generated secret once, with sample code that verifies deliveries.
#[component]
pub fn NewSigningSecret(secret: String) -> impl IntoView {
    view! {
        <OneTimeSecretCard
            title=t!(webhooks.secret_once_title)
            text=t!(webhooks.secret_once_text)
            secret
            copy=t!(webhooks.copy_secret)
        >
            <div class="grid gap-2">
                <p class="field-label">{t!(webhooks.verify)}</p>
                <CodeBlock label=t!(webhooks.verify_example) text=VERIFICATION_EXAMPLE />
            </div>
        </OneTimeSecretCard>
    }
}

/// The [`RotateSecretCard`] of a webhook.
#[component]
pub fn SecretCard(webhook: WebhookView, moment: Moment) -> impl IntoView {
    view! {
        <RotateSecretCard
            id=webhook.id.to_string()
            name=webhook.name
            title=t!(webhooks.secret)
            action={form::action::<RotateWebhookSecret>()}
            previous_until=webhook.previous_secret_until
            moment
        />
    }
}

/// Shows a button that rotates the secret, and when the previous secret expires (`previous_until`).
#[component]
pub fn RotateSecretCard(
    /// The ID of the secret's owner, such as a webhook.
    id: String,
    /// The display name of the secret's owner.
    #[prop(into)]
    name: String,
    #[prop(into)] title: String,
    /// The URL that the form posts to.
    action: &'static str,
    previous_until: Option<Timestamp>,
    moment: Moment,
) -> impl IntoView {
    let previous = previous_until.map(|until| {
        view! {
            <Notice icon=Glyph::KeyRound>
                <p>{rich!(webhooks.previous_secret, when = moment.relative_time(until))}</p>
            </Notice>
        }
    });
    let has_previous = previous_until.is_some();
    view! {
        <Card title description=t!(webhooks.secret_description)>
            <div class="grid gap-3">
                {previous}
                <div class="flex flex-wrap items-center justify-between gap-3">
                    <p class="flex-1 basis-64 text-muted">
                        {t!(webhooks.secret_advice)}
                    </p>
                    <Button opens=ROTATE_DIALOG_ID icon=Glyph::RefreshCw>{t!(webhooks.rotate_button)}</Button>
                </div>
            </div>
        </Card>
        <Dialog id=ROTATE_DIALOG_ID title=t!(webhooks.rotate_title, name)>
            <p class="text-muted">
                {t!(webhooks.rotate_text)}
                {has_previous.then_some(t!(webhooks.rotate_again))}
            </p>
            <Form action>
                <input type="hidden" name="id" value=id />
                <KeepPreviousSecretField label=t!(webhooks.keep_previous) />
                <DialogFooter closes=ROTATE_DIALOG_ID variant=Variant::Primary>{t!(webhooks.rotate_submit)}</DialogFooter>
            </Form>
        </Dialog>
    }
}
