//! The form that uses break-glass on a request that waits.

use governance::ids::RequestId;
use governance::support::letters::capital;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::break_glass::{self, LetThroughOffer, Readiness};
use service::requests;
use words::view;

use super::add::tokens_warning;
use super::start::{duration_choices, start_notices, understood_field};
use crate::components::accounts::StepUp;
use crate::components::break_glass::{StartRefusalNotice, session_link};
use crate::components::requests::badges::headline;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form::{self, FormHandle};
use crate::kit::{
    Button, Card, Checkbox, Crumb, ErrorSummary, Fact, Facts, Field, Form, Glyph, LinkButton, Notice, PageHeader,
    Select, Size, TextArea, Tone, Variant,
};
use crate::moment::Moment;
use crate::server_functions::break_glass::LetRequestThrough;
use crate::session::{AvailableFactors, caller, step_up_factors, system};
use crate::{AppError, page};

struct LetThroughPageData {
    request: RequestView,
    offer: Option<LetThroughOffer>,
    readiness: Readiness,
    step_up: Option<AvailableFactors>,
    moment: Moment,
}

/// `/approvals/{id}/break-glass`
#[component]
pub fn LetThroughPage() -> impl IntoView {
    let load = async {
        let (system, caller, id) = (system()?, caller().await?, page::param::<RequestId>("id")?);
        let request = requests::show(&system, &caller, id).await?;
        let readiness = break_glass::readiness(&system, &caller).await?;
        let offer = break_glass::offer(&system, &caller, id).await?;
        let step_up = step_up_factors(readiness.limits.require_step_up == Some(true)).await?;
        Ok::<_, AppError>(LetThroughPageData { request, offer, readiness, step_up, moment: Moment::load().await? })
    };
    page::load_in_frame(load, render_page)
}

fn render_page(data: LetThroughPageData) -> impl IntoView {
    let LetThroughPageData { request, offer, readiness, step_up, moment } = data;
    let (number, url) = (request.number, format!("/approvals/{}", request.id));
    let title = t!(break_glass_use.title, number);
    let description = match (&request.executor, request.via_token) {
        (Some(_), _) => t!(break_glass_use.description_executor),
        (None, true) => t!(break_glass_use.description_pipeline),
        (None, false) => t!(break_glass_use.description_by_hand),
    };
    let back = url.clone();
    let refusal = move |notice: AnyView| {
        view! { {notice} <div class="actions"><LinkButton href=back>{t!(break_glass_use.back, number)}</LinkButton></div> }.into_any()
    };
    let content = match (offer, readiness.obstacle.clone()) {
        (None, _) => {
            let text = match request.state.is_open() {
                true => t!(break_glass_use.not_waiting_text).to_owned(),
                false => t!(break_glass_use.closed_text, state = request.state.phrase()),
            };
            refusal(
                view! { <Notice title=t!(break_glass_use.not_waiting_title, number)><p>{text}</p></Notice> }.into_any(),
            )
        }
        (Some(LetThroughOffer { session: None, .. }), Some(obstacle)) => {
            refusal(view! { <StartRefusalNotice refusal=obstacle active=None moment /> }.into_any())
        }
        (Some(offer), _) => view! { <LetThroughForm request offer readiness step_up /> }.into_any(),
    };
    view! {
        <Title text=title.clone() />
        <div class="page page-narrow">
            <PageHeader title description breadcrumb=vec![Crumb::new(t!(inbox.title), "/approvals"), Crumb::new(format!("#{number}"), url)] />
            {content}
        </div>
    }
}

#[component]
fn LetThroughForm(
    request: RequestView,
    offer: LetThroughOffer,
    readiness: Readiness,
    step_up: Option<AvailableFactors>,
) -> impl IntoView {
    let state = form::state_for::<LetRequestThrough>();
    let form = FormHandle::new(state.clone());
    let labels = [
        ("reason", t!(break_glass_start.reason_label)),
        ("minutes", t!(break_glass_start.duration_label)),
        ("understood", t!(break_glass_start.understood_field)),
        ("code", t!(break_glass_start.code_field)),
        ("passkey", t!(break_glass_start.passkey_field)),
    ];
    let (id, number, limits) = (request.id, request.number, readiness.limits.clone());
    let needs_approval = offer.session.is_none_or(|(_, is_within)| !is_within) && !readiness.policies.is_empty();
    let notices = start_notices(if needs_approval { &readiness.policies } else { &[] }, offer.reviewable);
    let older = offer.ran_since.map(|newer| {
        let value = newer.number.to_string();
        let link = view! { <a class="link" href=format!("/approvals/{}", newer.id)>{format!("#{}", newer.number)}</a> };
        view! {
            <Notice tone=Tone::Warn>
                <p class="notice-title">{rich!(break_glass_use.older_title, link)}</p>
                <Checkbox name="older" label=t!(break_glass_use.older_label, number) checked=form.is_selected("older", &value, false) value=value.clone() />
            </Notice>
        }
    });
    let length = match offer.session {
        Some((session, _)) => view! {
            <input type="hidden" name="minutes" value="0" />
            <p>{rich!(break_glass_use.adds_to_session, session = session_link(session))}</p>
            {offer.has_tokens.then(tokens_warning)}
        }
        .into_any(),
        None => view! {
            <Field name="minutes" label=t!(break_glass_start.duration_label) hint=t!(break_glass_use.new_session) required=true error=form.error("minutes")>
                <Select choices=duration_choices(&limits) selected=form.value("minutes", &limits.shortest_minutes.to_string()) />
            </Field>
        }
        .into_any(),
    };
    let session = match offer.session {
        Some((session, true)) => view! { <p>{rich!(break_glass_use.own_session, session = session_link(session))} " " {t!(break_glass_use.expect)}</p> }.into_any(),
        _ => view! {
            <Field name="reason" label=t!(break_glass_start.reason_label) required=true error=form.error("reason")>
                <TextArea rows=2 value=form.value("reason", "") />
            </Field>
            {length}
            <p>{t!(break_glass_use.expect)} " " {needs_approval.then_some(t!(break_glass_use.approval_text))}</p>
            {understood_field(form)}
            {step_up.map(|available| view! { <StepUp available form=state /> })}
        }
        .into_any(),
    };
    let submit = if needs_approval {
        t!(break_glass_start.submit_for_approval).to_owned()
    } else {
        t!(break_glass_use.submit, number)
    };
    let summary = summary(&request, &offer.waits);
    view! {
        {notices}
        <Form action={form::action::<LetRequestThrough>()} id="let-through">
            <ErrorSummary errors=form.problems(&labels) />
            <input type="hidden" name="request" value=id.to_string() />
            {summary}
            {older}
            <Card class="start-understand">
                <div class="form">
                    {session}
                    <div class="actions">
                        <Button variant=Variant::Danger size=Size::Large icon=Glyph::Siren>{submit}</Button>
                        <LinkButton href=format!("/approvals/{id}") variant=Variant::Ghost size=Size::Large>{t!(break_glass_start.cancel)}</LinkButton>
                    </div>
                </div>
            </Card>
        </Form>
    }
}

/// Says which request goes through, and what it skips.
fn summary(request: &RequestView, waits: &[String]) -> AnyView {
    let unsatisfied = request.policies.iter().filter(|policy| !policy.satisfied);
    let approvals =
        unsatisfied.map(|policy| reveal_hidden(&t!(break_glass_use.skipped_approvals, policy = policy.name)).0);
    let added = request.blocked_by.iter().filter(|violation| violation.code == "policy-added");
    let added = added.filter_map(|violation| {
        Some(reveal_hidden(&t!(break_glass_use.skipped_approvals, policy = violation.policy.as_ref()?)).0)
    });
    let skipped = approvals
        .chain(added)
        .chain(waits.iter().map(|wait| reveal_hidden(&capital(wait)).0))
        .map(|text| view! { <li>{text}</li> })
        .collect_view();
    let (title, requester) = (headline(request), reveal_hidden(&request.requester.name).0);
    let fact = |term: &'static str, text: &str| {
        let text = reveal_hidden(text).0;
        (!text.is_empty()).then(|| view! { <Fact term><span class="line-clamp-3 wrap-anywhere">{text}</span></Fact> })
    };
    let reason = fact(t!(break_glass_use.reason_term), &request.reason);
    let artifact = fact(t!(break_glass_use.artifact_term), request.artifact.as_deref().unwrap_or_default());
    view! {
        <Card>
            <Facts>
                <Fact term=t!(break_glass_use.request_term)>{title}</Fact>
                {reason}
                {artifact}
                <Fact term=t!(break_glass_use.requester_term)>{requester}</Fact>
                <Fact term=t!(break_glass_use.skips_term)><ul class="list-disc ps-5">{skipped}</ul></Fact>
            </Facts>
        </Card>
    }
    .into_any()
}
