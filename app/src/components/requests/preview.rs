//! The live preview in the new-request form, which shows whether the request would need approval.

use governance::Action;
use governance::organization::action::schema;
use leptos::prelude::*;
use words::view;

use super::preview_result::RequestPreviewResult;
use crate::form;
use crate::kit::{Button, FormAnswer, Glyph, Icon, Size};
use crate::server_functions::requests::{GatePreview, PreviewRequest};
use crate::{AppError, actions};

/// The form fields that the preview needs. The payload is left out, because it's too large to send on every change.
const PREVIEW_FIELDS: &str = "action target.environment target.project target.cluster reason options[nextWindow] \
    options[notBefore] options[notAfter] options[ticket]";

const TYPING_PAUSE_MS: u32 = 400;

/// Shows the policies that would apply, and updates when a field changes. Without JavaScript, a button refreshes it.
#[component]
pub fn LiveRequestPreview(
    /// The form's element id.
    form: &'static str,
    /// The key of the selected action, or empty.
    action: String,
    /// The preview at the time of rendering, if the form has enough values.
    initial: Option<Result<GatePreview, AppError>>,
) -> impl IntoView {
    view! {
        <FormAnswer form action={form::action::<PreviewRequest>()} fields=PREVIEW_FIELDS pause=TYPING_PAUSE_MS>
            <section class="card card-flush">
                <div class="card-header">
                    <h2>{t!(new_request.preview_title)}</h2>
                    <div class="actions" data-unscripted="">
                        <Button form name="intent" value="preview" size=Size::Small icon=Glyph::Eye>{t!(new_request.preview_button)}</Button>
                    </div>
                </div>
                <div aria-live="polite"><RequestPreviewFragment action answer=initial /></div>
            </section>
            <template>
                <p class="p-4 text-muted">{t!(new_request.preview_offline)}</p>
            </template>
        </FormAnswer>
    }
}

/// Shows the action's requirements, followed by the preview or the errors that prevent one.
#[component]
pub fn RequestPreviewFragment(
    /// The key of the selected action.
    #[prop(optional)]
    action: String,
    answer: Option<Result<GatePreview, AppError>>,
) -> impl IntoView {
    let is_target_valid = matches!(answer, Some(Ok(_)));
    let answer = match answer {
        None => view! {
            <p class="flex gap-2 p-4 text-muted">
                <Icon glyph=Glyph::Eye class="icon mt-0.5" />
                {t!(new_request.preview_empty)}
            </p>
        }
        .into_any(),
        Some(Ok(preview)) => view! { <RequestPreviewResult preview /> }.into_any(),
        Some(Err(refused)) => {
            let messages: Vec<String> =
                if refused.errors.is_empty() { vec![refused.message] } else { refused.errors.into_values().collect() };
            let lines: Vec<_> = messages.into_iter().map(|messages| view! { <li>{messages}</li> }).collect();
            view! { <ul class="grid gap-1 p-4 text-muted">{lines}</ul> }.into_any()
        }
    };
    let (media_type, text) = first_payload(&action);
    view! {
        {action_requirements(&action, is_target_valid)}
        {answer}
        <span hidden data-fills="payload.mediaType" data-value=media_type></span>
        <span hidden data-fills="payload.text" data-value=text></span>
    }
}

/// Returns the media type and the text that the payload of an action starts with: for one with a schema, JSON with the
/// required fields.
pub fn first_payload(key: &str) -> (&'static str, String) {
    let known = actions::known();
    let schema = key.parse().ok().and_then(|action| known.custom_for(action)?.payload_schema.as_deref());
    match schema.and_then(|schema| serde_json::from_str(schema).ok()) {
        Some(schema) => ("application/json", format!("{:#}", schema::blank(&schema))),
        None => ("application/yaml", String::new()),
    }
}

/// Lists the action's allowed targets unless the selected one is valid, and links to its payload schema if it has one.
fn action_requirements(key: &str, is_target_valid: bool) -> Option<impl IntoView + use<>> {
    let action: Action = key.parse().ok()?;
    let known = actions::known();
    let targets = actions::describe_targets(&known.definition(action)?.targets);
    let targets = (!is_target_valid).then(|| t!(new_request.allowed_targets, targets));
    let custom = match action {
        Action::Custom(key) => known.custom_action(key),
        _ => None,
    };
    let schema = custom.is_some_and(|custom| custom.payload_schema.is_some()).then(|| {
        let href = actions::settings_path(action);
        view! { {rich!(new_request.schema_required, link = <a class="link" href=href>{t!(new_request.schema_link)}</a>)} }
    });
    (targets.is_some() || schema.is_some()).then(|| view! { <p class="px-4 pt-4">{targets} {schema}</p> })
}
