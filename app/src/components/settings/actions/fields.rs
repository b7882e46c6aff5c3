//! The form fields of a custom action.

use governance::Scope;
use governance::organization::action::{ActionBody, ActionType, Risk};
use governance::support::letters::capital;
use leptos::prelude::*;
use words::view;

use super::HeadlineExample;
use crate::components::policies::scope::scope_title;
use crate::form::{self, FormHandle};
use crate::kit::{
    Checkbox, CheckboxGroup, Choice, ChoiceLayout, Disclosure, Field, FormAnswer, FormRow, RadioGroup, Select,
    TextArea, TextInput,
};
use crate::server_functions::actions::ShowHeadline;

/// The headline preview refers to the form by this id.
pub const ACTION_FORM_ID: &str = "own-action";

/// Field names and labels, in form order.
pub const ACTION_LABELS: [(&str, &str); 8] = [
    ("key", t!(own_actions.key)),
    ("name", t!(own_actions.name)),
    ("verb", t!(own_actions.verb)),
    ("description", t!(own_actions.description_label)),
    ("targets", t!(own_actions.targets)),
    ("risk", t!(own_actions.risk)),
    ("type", t!(own_actions.kind)),
    ("payloadSchema", t!(own_actions.schema)),
];

/// The delay after a keystroke before the headline preview updates.
const DEBOUNCE_DELAY_MS: u32 = 200;

const EXAMPLE_SCHEMA: &str = r#"{ "type": "object", "required": ["record"] }"#;

/// The fields of a custom action. The key is editable only for a new action.
#[component]
pub fn ActionFields(
    form: FormHandle,
    /// `None` when creating an action.
    #[prop(optional_no_strip)]
    stored: Option<ActionBody>,
) -> impl IntoView {
    let is_new = stored.is_none();
    let stored = stored.unwrap_or_else(default_action);
    let typed = ActionBody {
        key: form.value("key", &stored.key),
        name: form.value("name", &stored.name),
        verb: form.value("verb", &stored.verb),
        targets: form.values("targets", &stored.targets),
        ..ActionBody::default()
    };
    let key = typed.key.clone();
    let key = if is_new {
        view! {
            <Field
                name="key"
                label=t!(own_actions.key)
                hint=t!(own_actions.key_hint)
                required=true
                error=form.error("key")
            >
                <TextInput value=key placeholder="terraform.apply" mono=true autocomplete="off" />
            </Field>
        }
        .into_any()
    } else {
        view! { <input type="hidden" name="key" value=key /> }.into_any()
    };
    let description = form.value("description", &stored.description);
    let risks = [Risk::Medium, Risk::High, Risk::Critical];
    let risks = risks.map(|risk| Choice::new(risk.into_str(), capital(risk.into_str()))).to_vec();
    let kinds = ActionType::ALL.map(|kind| Choice::new(kind.into_str(), capital(kind.into_str()))).to_vec();
    // List the narrowest target first, because most actions use it.
    let targets =
        Scope::ALL.into_iter().rev().map(|target| Choice::new(target.into_str(), scope_title(target))).collect();
    let (name, verb, chosen) = (typed.name.clone(), typed.verb.clone(), typed.targets.clone());
    let schema = stored.payload_schema.as_ref().and_then(|schema| serde_json::to_string_pretty(schema).ok());
    let schema = form.value("payloadSchema", &schema.unwrap_or_default());
    let has_schema = !schema.is_empty() || form.error("payloadSchema").is_some();
    view! {
        <FormRow>
            {key}
            <Field name="name" label=t!(own_actions.name) hint=t!(own_actions.name_hint) error=form.error("name")>
                <TextInput value=name placeholder=t!(own_actions.name_example) autocomplete="off" />
            </Field>
        </FormRow>
        <div class="grid gap-1">
            <Field
                name="verb"
                label=t!(own_actions.verb)
                hint=t!(own_actions.verb_hint)
                error=form.error("verb")
            >
                <TextInput value=verb placeholder=t!(own_actions.verb_example) autocomplete="off" />
            </Field>
            <FormAnswer
                form=ACTION_FORM_ID
                action={form::action::<ShowHeadline>()}
                fields="key name verb targets[]"
                pause=DEBOUNCE_DELAY_MS
            >
                <p class="text-sm" aria-live="polite"><HeadlineExample action=typed /></p>
            </FormAnswer>
        </div>
        <Field name="description" label=t!(own_actions.description_label) hint=t!(own_actions.description_hint) error=form.error("description")>
            <TextArea rows=2 value=description />
        </Field>
        <CheckboxGroup
            name="targets[]"
            legend=t!(own_actions.targets)
            layout=ChoiceLayout::Inline
            required=true
            choices=targets
            selected=chosen
            hint=t!(own_actions.targets_hint)
            error=form.error("targets")
        />
        <RadioGroup
            name="risk"
            legend=t!(own_actions.risk)
            layout=ChoiceLayout::Inline
            choices=risks
            selected=form.value("risk", &stored.risk)
            error=form.error("risk")
        />
        <Field name="type" label=t!(own_actions.kind) hint=t!(own_actions.kind_hint) error=form.error("type")>
            <Select choices=kinds selected=form.value("type", &stored.kind) />
        </Field>
        <Checkbox
            name="blockedByFreeze"
            label=t!(own_actions.blocked_by_freeze)
            hint=t!(own_actions.blocked_by_freeze_hint)
            checked=form.is_selected("blockedByFreeze", "true", stored.blocked_by_freeze == Some(true))
        />
        <Checkbox
            name="replacesOlder"
            label=t!(own_actions.replaces_older)
            hint=t!(own_actions.replaces_older_hint)
            checked=form.is_selected("replacesOlder", "true", stored.replaces_older == Some(true))
        />
        <Disclosure summary=t!(own_actions.schema) open=has_schema>
            <Field
                name="payloadSchema"
                label=t!(own_actions.schema_label)
                hint=t!(own_actions.schema_hint)
                error=form.error("payloadSchema")
            >
                <TextArea rows=8 mono=true value=schema placeholder=EXAMPLE_SCHEMA />
            </Field>
        </Disclosure>
    }
}

fn default_action() -> ActionBody {
    ActionBody {
        risk: Risk::High.into_str().to_owned(),
        targets: vec![Scope::Environment.into_str().to_owned()],
        kind: ActionType::Project.into_str().to_owned(),
        blocked_by_freeze: Some(true),
        ..ActionBody::default()
    }
}
