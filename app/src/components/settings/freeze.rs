//! Freezing and unfreezing an environment.

use governance::wire::directory::EnvironmentView;
use leptos::prelude::*;
use words::view;

use crate::form::{self, FormHandle};
use crate::kit::{Button, Card, ErrorSummary, Field, Form, Glyph, Notice, TextArea, Tone};
use crate::moment::Moment;
use crate::server_functions::environments::{FreezeEnvironment, UnfreezeEnvironment};

/// Shows whether the environment is frozen, with a form to freeze or unfreeze it.
#[component]
pub fn FreezeCard(
    environment: EnvironmentView,
    /// The name of the member who froze the environment.
    #[prop(into)]
    frozen_by: String,
    /// The state of the freeze or unfreeze form, whichever is shown.
    form: FormHandle,
    /// Whether the user can freeze and unfreeze the environment.
    can_change: bool,
    moment: Moment,
) -> impl IntoView {
    let frozen = environment.freeze.is_some();
    let state = match environment.freeze {
        Some(freeze) => view! {
            <Notice tone=Tone::Info icon=Glyph::Snowflake title=t!(environments.frozen)>
                <p>{rich!(environments.frozen_by, name = frozen_by, when = moment.ago(freeze.at))}</p>
                {(!freeze.reason.is_empty()).then(|| view! { <p class="quote">{freeze.reason}</p> })}
            </Notice>
        }
        .into_any(),
        None => view! {
            <p class="text-muted">
                {t!(environments.freeze_text)}
            </p>
        }
        .into_any(),
    };
    let name = &environment.name;
    let (action, button, error_title, icon) = if frozen {
        (
            form::action::<UnfreezeEnvironment>(),
            t!(environments.unfreeze, name),
            t!(environments.not_unfrozen),
            Glyph::SunSnow,
        )
    } else {
        (
            form::action::<FreezeEnvironment>(),
            t!(environments.freeze, name),
            t!(environments.not_frozen),
            Glyph::Snowflake,
        )
    };
    let reason = form.value("reason", "");
    let change = can_change.then(|| {
        view! {
            <Form action>
                <ErrorSummary title=error_title errors=form.problems(&[("reason", t!(environments.reason))]) />
                <input type="hidden" name="id" value=environment.id.to_string() />
                <Field
                    name="reason"
                    label=t!(environments.reason)
                    hint=t!(environments.reason_hint)
                    error=form.error("reason")
                >
                    <TextArea rows=2 value=reason />
                </Field>
                <div class="actions">
                    <Button icon>{button}</Button>
                    <p class="text-sm text-muted">{t!(environments.approval_hint)}</p>
                </div>
            </Form>
        }
    });
    view! {
        <Card id="freeze" title=t!(environments.freeze_title)>
            <div class="form">{state} {change}</div>
        </Card>
    }
}
