//! The form that adds actions and targets to your active break-glass session.

use governance::wire::break_glass::SessionView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{self, Readiness};
use words::view;

use super::grant_fields::{LABELS, TargetChoices, grant_cards};
use super::start::{start_notices, understood_field};
use crate::components::accounts::StepUp;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form::{self, FormHandle, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, Crumb, ErrorSummary, Field, Form, Glyph, LinkButton, Notice, PageHeader, Size, TextArea, Tone,
    Variant,
};
use crate::server_functions::break_glass::{AddToSession, session_url};
use crate::session::{AvailableFactors, caller, step_up_factors, system};
use crate::{AppError, actions, page};

struct AddPageData {
    session: SessionView,
    readiness: Readiness,
    targets: TargetChoices,
    step_up: Option<AvailableFactors>,
}

/// `/break-glass/{id}/add`
#[component]
pub fn AddPage() -> impl IntoView {
    let load = async {
        let (system, caller) = (system()?, caller().await?);
        let readiness = break_glass::readiness(&system, &caller).await?;
        let session = break_glass::show(&system, &caller, page::param("id")?).await?;
        let step_up = step_up_factors(readiness.limits.require_step_up == Some(true)).await?;
        Ok::<_, AppError>(AddPageData {
            session,
            readiness,
            targets: TargetChoices::load(&system, &caller).await?,
            step_up,
        })
    };
    page::load_in_frame(load, render_page)
}

fn render_page(AddPageData { session, readiness, targets, step_up }: AddPageData) -> impl IntoView {
    let state = form::state_for::<AddToSession>();
    let form = FormHandle::new(state.clone());
    let covered = Vec::from_iter(session.actions.iter().map(|action| actions::name(*action))).join(", ");
    let description =
        reveal_hidden(&t!(break_glass_add.description, actions = covered, scope = session.scope_description)).0;
    let (id, back) = (session.id.to_string(), session_url(session.id));
    let breadcrumb = vec![
        Crumb::new(t!(break_glass.title), "/break-glass"),
        Crumb::new(t!(break_glass_start.active_link), back.clone()),
    ];
    let submit = if readiness.policies.is_empty() {
        t!(break_glass_add.submit)
    } else {
        t!(break_glass_start.submit_for_approval)
    };
    let notices = start_notices(&readiness.policies, true);
    view! {
        <Title text=t!(break_glass_add.title) />
        <div class="page page-narrow">
            <PageHeader title=t!(break_glass_add.title) breadcrumb description />
            {notices}
            <Form action={form::action::<AddToSession>()} id="add-to-session">
                <ErrorSummary errors=form.problems(LABELS) />
                <IdempotencyKeyInput />
                <input type="hidden" name="session" value=id />
                <Card title=t!(break_glass_start.why_title) description=t!(break_glass_start.why_text)>
                    <Field name="reason" label=t!(break_glass_start.reason_label) required=true error=form.error("reason")>
                        <TextArea rows=2 value=form.value("reason", "") />
                    </Field>
                </Card>
                {grant_cards(form, &targets, t!(break_glass_add.what_text), false)}
                <Card class="start-understand">
                    <div class="form">
                        <p>{t!(break_glass_add.expect)}</p>
                        {(!session.tokens.is_empty()).then(tokens_warning)}
                        {understood_field(form)}
                        {step_up.map(|available| view! { <StepUp available form=state /> })}
                        <div class="actions">
                            <Button variant=Variant::Danger size=Size::Large icon=Glyph::Siren>{submit}</Button>
                            <LinkButton href=back variant=Variant::Ghost size=Size::Large>{t!(break_glass_start.cancel)}</LinkButton>
                        </div>
                    </div>
                </Card>
            </Form>
        </div>
    }
}

pub(super) fn tokens_warning() -> impl IntoView {
    view! { <Notice tone=Tone::Warn><p>{t!(break_glass_add.tokens_warning)}</p></Notice> }
}
