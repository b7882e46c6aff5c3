//! The form that starts a break-glass session.

use chrono::TimeDelta;
use governance::Permission;
use governance::ids::BreakGlassSessionId;
use governance::timing::time::length_in_words;
use governance::wire::Ref;
use governance::wire::break_glass::LimitsBody;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{self, Readiness};
use words::view;

use super::grant_fields::{LABELS, TargetChoices, grant_cards};
use crate::components::accounts::StepUp;
use crate::components::break_glass::{StartRefusalNotice, describe_initiators};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form::{self, FormHandle, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, Checkbox, CheckboxGroup, Choice, Crumb, Disclosure, ErrorSummary, Field, Form, Glyph, Icon,
    LinkButton, Notice, PageHeader, Select, Size, TextArea, Tone, Variant,
};
use crate::moment::Moment;
use crate::server_functions::break_glass::StartSession;
use crate::session::{AvailableFactors, step_up_factors, system, viewer};
use crate::{AppError, page};

/// The durations offered in addition to the configured minimum and maximum.
const DURATION_OPTIONS_MINUTES: [i64; 9] = [15, 30, 60, 120, 180, 240, 480, 720, 1440];

enum StartPageContent {
    Form(Box<StartPageData>),
    /// The user lacks the permission, and these members have it.
    Forbidden(Vec<String>),
}

struct StartPageData {
    readiness: Readiness,
    targets: TargetChoices,
    /// The user's requests to start a session that are waiting for approval.
    pending_requests: Vec<RequestView>,
    /// The user's active session, if any.
    active: Option<BreakGlassSessionId>,
    /// The factors with which the user can confirm the start, if step-up authentication is required.
    step_up: Option<AvailableFactors>,
    moment: Moment,
}

/// `/break-glass/start`
#[component]
pub fn StartPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let (system, viewer) = (system()?, viewer().await?);
            let caller = &viewer.caller;
            if !viewer.can(Permission::BreakGlassInitiate) {
                page::set_error_status(&service::Error::Forbidden(Permission::BreakGlassInitiate).into());
                return Ok(StartPageContent::Forbidden(break_glass::initiators(&system, caller).await?));
            }
            let readiness = break_glass::readiness(&system, caller).await?;
            let targets = TargetChoices::load(&system, caller).await?;
            let waiting = break_glass::pending_starts(&system, caller, true).await?;
            let step_up = step_up_factors(readiness.limits.require_step_up == Some(true)).await?;
            let (active, moment) = (viewer.active_break_glass.mine.map(|mine| mine.id), viewer.moment);
            let data = StartPageData { readiness, targets, pending_requests: waiting, active, step_up, moment };
            Ok::<_, AppError>(StartPageContent::Form(Box::new(data)))
        },
        render_page,
    )
}

fn render_page(content: StartPageContent) -> impl IntoView {
    let content = match content {
        StartPageContent::Form(data) => form_or_refusal(*data),
        StartPageContent::Forbidden(initiators) => view! {
            <Notice tone=Tone::Warn title=t!(break_glass_start.forbidden_title)><p>{describe_initiators(&initiators)}</p></Notice>
            <div class="actions"><LinkButton href="/break-glass">{t!(break_glass.all_sessions)}</LinkButton></div>
        }
        .into_any(),
    };
    view! {
        <Title text=t!(break_glass_start.title) />
        <div class="page">
            <PageHeader
                title=t!(break_glass_start.title)
                breadcrumb=vec![Crumb::new(t!(break_glass.title), "/break-glass")]
                description=t!(break_glass_start.description)
            />
            {content}
        </div>
    }
}

fn form_or_refusal(data: StartPageData) -> AnyView {
    let StartPageData { readiness, targets, pending_requests: waiting, active, step_up, moment } = data;
    let Readiness { limits, tokens, obstacle, policies, reviewable } = readiness;
    let pending_notices = waiting.into_iter().map(|request| {
        let link_text = t!(break_glass_start.pending_link, number = request.number);
        view! {
            <Notice tone=Tone::Info title=t!(break_glass_start.pending_title)>
                <p>{rich!(break_glass_start.pending_text, link = <a class="link" href=format!("/approvals/{}", request.id)>{link_text}</a>)}</p>
            </Notice>
        }
    });
    let content = match obstacle {
        Some(refusal) => view! {
            <StartRefusalNotice refusal active moment />
            <div class="actions"><LinkButton href="/break-glass">{t!(break_glass.all_sessions)}</LinkButton></div>
        }
        .into_any(),
        None => view! { <StartForm limits tokens policies reviewable targets step_up /> }.into_any(),
    };
    view! { {pending_notices.collect_view()} {content} }.into_any()
}

#[component]
fn StartForm(
    limits: LimitsBody,
    /// The user's API tokens that the session can include.
    tokens: Vec<Ref>,
    /// The names of the policies that require approval to start a session.
    policies: Vec<String>,
    /// Whether another member could review the session afterwards.
    reviewable: bool,
    targets: TargetChoices,
    /// The factors with which the user can confirm the start, if step-up authentication is required.
    step_up: Option<AvailableFactors>,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<StartSession>());
    let needs_approval = !policies.is_empty();
    let notices = start_notices(&policies, reviewable);
    let tokens_field = (!tokens.is_empty()).then(|| {
        let (selected, error) = (form.values("tokens", &[]), form.error("tokens"));
        let open = !selected.is_empty() || error.is_some();
        let choices = tokens.iter().map(|token| Choice::new(token.id.to_string(), token.name.clone())).collect();
        view! {
            <Disclosure summary=t!(break_glass_start.tokens_label) open>
                <CheckboxGroup name="tokens[]" legend=t!(break_glass_start.tokens_label) hint=t!(break_glass_start.tokens_text) choices selected error />
            </Disclosure>
        }
    });
    let submit = if needs_approval { t!(break_glass_start.submit_for_approval) } else { t!(break_glass_start.submit) };
    view! {
        {notices}
        <Form action={form::action::<StartSession>()} id="start-session">
            <ErrorSummary errors=form.problems(LABELS) />
            <IdempotencyKeyInput />
            <div class="start-choices">
                <Card>
                    <div class="form">
                        <Field name="reason" label=t!(break_glass_start.reason_label) hint=t!(break_glass_start.why_text) required=true error=form.error("reason")>
                            <TextArea rows=2 value=form.value("reason", "") />
                        </Field>
                        <Field name="minutes" label=t!(break_glass_start.duration_label) hint=t!(break_glass_start.duration_text) required=true error=form.error("minutes")>
                            <Select choices=duration_choices(&limits) selected=form.value("minutes", &limits.shortest_minutes.to_string()) />
                        </Field>
                        {tokens_field}
                    </div>
                </Card>
                {grant_cards(form, &targets, t!(break_glass_start.what_text), true)}
            </div>
            <Card class="start-understand" title=t!(break_glass_start.expect_title)>
                <div class="form">
                    <ul class="list-disc ps-5">
                        <li>{t!(break_glass_start.expect_no_approval)}</li>
                        <li>{t!(break_glass_start.expect_earlier_requests)}</li>
                        <li>{t!(break_glass_start.expect_notifications)}</li>
                        <li>{t!(break_glass_start.expect_review)}</li>
                    </ul>
                    {understood_field(form)}
                    {step_up.map(|available| view! { <StepUp available form={form::state_for::<StartSession>()} /> })}
                    <div class="actions">
                        <Button variant=Variant::Danger size=Size::Large icon=Glyph::Siren>{submit}</Button>
                        <LinkButton href="/break-glass" variant=Variant::Ghost size=Size::Large>{t!(break_glass_start.cancel)}</LinkButton>
                    </div>
                </div>
            </Card>
        </Form>
    }
}

/// Says that the `policies` must approve a session first, and that no one could review it.
pub(super) fn start_notices(policies: &[String], reviewable: bool) -> AnyView {
    let approval_notice = (!policies.is_empty()).then(|| {
        let names = policies.iter().map(|name| reveal_hidden(name).0).collect::<Vec<_>>().join(", ");
        view! {
            <Notice tone=Tone::Info title=t!(break_glass_start.approval_title, policies = names)>
                <p>{t!(break_glass_start.approval_text)}</p>
            </Notice>
        }
    });
    let no_reviewer_notice = (!reviewable).then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(break_glass_start.no_reviewer_title)>
                <p>{t!(break_glass_start.no_reviewer_text)}</p>
            </Notice>
        }
    });
    view! { {approval_notice} {no_reviewer_notice} }.into_any()
}

pub(super) fn understood_field(form: FormHandle) -> AnyView {
    view! {
        <div>
            <Checkbox
                name="understood"
                label=t!(break_glass_start.understood_label)
                checked=form.is_selected("understood", "true", false)
            />
            {form.error("understood").map(|error| view! {
                <p class="field-error"><Icon glyph=Glyph::CircleAlert class="icon-sm" /> <span>{error}</span></p>
            })}
        </div>
    }
    .into_any()
}

pub(super) fn duration_choices(limits: &LimitsBody) -> Vec<Choice> {
    let (min_minutes, max_minutes) = (limits.shortest_minutes, limits.longest_minutes);
    let mut minutes: Vec<i64> = DURATION_OPTIONS_MINUTES
        .into_iter()
        .chain([min_minutes, max_minutes])
        .filter(|it| (min_minutes..=max_minutes).contains(it))
        .collect();
    minutes.sort_unstable();
    minutes.dedup();
    minutes
        .into_iter()
        .map(|minutes| Choice::new(minutes.to_string(), length_in_words(TimeDelta::minutes(minutes))))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_stay_within_the_limits_and_include_both() {
        let limits = LimitsBody {
            shortest_minutes: 20,
            longest_minutes: 90,
            pause_minutes: 0,
            sessions_a_month: 3,
            review_days: 7,
            review_blocks: false,
            require_step_up: None,
        };
        let labels: Vec<String> = duration_choices(&limits).into_iter().map(|choice| choice.label).collect();
        assert_eq!(labels, ["20 minutes", "30 minutes", "1 hour", "1 hour 30 minutes"]);
    }
}
