//! The bulk review page, which reviews several requests with one decision and then shows the result for each.

use governance::ids::RequestId;
use governance::request::{Matter, TOGETHER_MOST};
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::requests;
use words::view;

use crate::components::payload::{PayloadCard, Reading, Shown, Turn, View};
use crate::components::requests::bound::BoundCard;
use crate::components::requests::reject::is_rejecting;
use crate::components::requests::review::ReviewManyForm;
use crate::components::requests::several::{DifferNotice, RequestItem, ResultsCard};
use crate::components::requests::superseded::SupersededBadge;
use crate::components::requests::visible::visible;
use crate::form::{self, Filled, Reviewed};
use crate::kit::{Badge, Card, Crumb, EmptyState, Glyph, LinkButton, PageHeader};
use crate::moment::Moment;
use crate::server_functions::requests::ReviewRequests;
use crate::session::{Ways, caller, step_up, system};
use crate::{Refused, page};
use governance::payload::BoundInputs;

struct Seen {
    chosen: Chosen,
    /// The requests' shared payload. Only loaded before the decision.
    payload: Option<Shown>,
    /// The inputs that the digest covers. They're the same for all requests, because the requests share a digest.
    bound: BoundInputs,
    /// The results of the decision that was just submitted.
    reviewed: Option<Reviewed>,
    /// The factors with which the user can confirm an approval, if step-up authentication is required.
    step_up: Option<Ways>,
    moment: Moment,
}

enum Chosen {
    TooMany,
    These(Vec<RequestView>),
}

/// `/approvals/bulk?request=…&request=…`
#[component]
pub fn BulkPage() -> impl IntoView {
    page::inside(
        async {
            let ids = page::query_all("request").into_iter().map(|text| text.parse());
            let ids: Vec<RequestId> = ids.collect::<Result<_, _>>().map_err(|_| Refused::not_found())?;
            let chosen = if ids.len() > TOGETHER_MOST {
                Chosen::TooMany
            } else {
                Chosen::These(requests::show_many(&system()?, &caller().await?, &ids).await?)
            };
            let must_confirm = |request: &RequestView| request.require_step_up && request.can_approve.eligible;
            let must_confirm = matches!(&chosen, Chosen::These(requests) if requests.iter().any(must_confirm));
            let reviewed = form::reviewed();
            let payload = match (&chosen, &reviewed) {
                (Chosen::These(requests), None) => payload_of(requests.first()).await?,
                _ => None,
            };
            let (step_up, moment) = (step_up(must_confirm).await?, Moment::load().await?);
            let bound = match &chosen {
                Chosen::These(chosen) if reviewed.is_none() && !chosen.is_empty() => {
                    requests::bound_inputs(&system()?, &caller().await?, chosen[0].id).await?
                }
                _ => BoundInputs::default(),
            };
            Ok::<_, Refused>(Seen { chosen, payload, bound, reviewed, step_up, moment })
        },
        |seen| {
            view! {
                <Title text=t!(decision.together_tab_title) />
                <div class="page page-narrow">
                    <div class="request request-several">
                        <PageHeader title=t!(decision.together_title) breadcrumb=vec![Crumb::new(t!(inbox.title), "/approvals")] />
                        {show(seen)}
                    </div>
                </div>
            }
        },
    )
}

/// Loads a request's payload for display. It omits the diff, because the previous version can differ between requests.
async fn payload_of(one: Option<&RequestView>) -> Result<Option<Shown>, Refused> {
    let Some(id) = one.map(|request| request.id) else { return Ok(None) };
    let (system, caller) = (system()?, caller().await?);
    let turn = Turn::wait(requests::has_large_payload(&system, &caller, id).await?).await?;
    let (_, payload) = requests::payload(&system, &caller, id).await?;
    let Some(payload) = payload else { return Ok(None) };
    let work = move || {
        let reading = Reading::of(&format!("/approvals/{id}"), "", |_| None);
        let view = if payload.before().is_some() { View::Whole } else { View::Changes };
        let shown = Shown::of(&payload, reading.viewed(view));
        Some(Shown { views: Vec::new(), before: false, ..shown })
    };
    turn.work(work).await
}

fn show(seen: Seen) -> AnyView {
    let Seen { chosen, payload, bound, reviewed, step_up, moment } = seen;
    let requests = match chosen {
        Chosen::TooMany => {
            let text = t!(decision.too_many_text, most = TOGETHER_MOST);
            return back(t!(decision.too_many_title), text);
        }
        Chosen::These(none) if none.is_empty() => {
            let text = t!(decision.none_selected_text);
            return back(t!(decision.none_selected_title), text.to_owned());
        }
        Chosen::These(requests) => requests,
    };
    let matters: Vec<Matter> = requests.iter().map(Matter::from).collect();
    if let Err(differ) = Matter::of_all(&matters) {
        let all = requests.clone().into_iter().map(|request| view! { <RequestItem request moment digest=true /> });
        let all: Vec<_> = all.collect();
        return view! {
            <DifferNotice requests differ />
            <Card flush=true title=t!(decision.selected_title)><ul class="rows">{all}</ul></Card>
            <div><LinkButton href="/approvals">{t!(decision.back_to_approvals)}</LinkButton></div>
        }
        .into_any();
    }
    let form = form::of::<ReviewRequests>();
    let (open, closed): (Vec<_>, Vec<_>) = requests.iter().cloned().partition(|request| request.can_approve.eligible);
    let after = reviewed.is_some();
    let change = (!after).then(|| {
        let (id, digest) = (requests[0].id, requests[0].payload.digest);
        view! { <BoundCard bound /> <PayloadCard shown=payload digest download=format!("/approvals/{id}/payload") /> }
    });
    // If some reviews were refused, preserve the comment: prefill the form with it, or show it for copying.
    let said =
        reviewed.as_ref().filter(|reviewed| !reviewed.refused.is_empty()).map(|reviewed| reviewed.comment.clone());
    let said = said.filter(|said| !said.is_empty());
    let unsaid = said.clone().filter(|_| open.is_empty());
    let ids: Vec<RequestId> = open.iter().map(|request| request.id).collect();
    view! {
        {reviewed.map(|reviewed| view! { <ResultsCard requests reviewed moment /> })}
        {unsaid.map(|unsaid| view! {
            <Card title=t!(decision.unsent_comment_title) description=t!(decision.unsent_comment_text)>
                <p class="quote" dir="auto">{visible(&unsaid).0}</p>
            </Card>
        })}
        {(!open.is_empty()).then(|| to_review(open, moment))}
        {(!after && !closed.is_empty()).then(|| others(closed, moment))}
        {change}
        {after.then(|| view! { <div><LinkButton href="/approvals">{t!(decision.back_to_approvals)}</LinkButton></div> })}
        {(!ids.is_empty()).then(|| decision(ids, said.unwrap_or_default(), form, step_up))}
    }
    .into_any()
}

/// Renders the decision form, which stays in view as it does on a single request's page.
fn decision(ids: Vec<RequestId>, said: String, form: Filled, step_up: Option<Ways>) -> AnyView {
    let class = if is_rejecting(&form) { "decision decision-asked" } else { "decision" };
    view! {
        <section class=class id="review">
            <h2 class="sr-only">{t!(decision.title)}</h2>
            <ReviewManyForm requests=ids said form step_up />
        </section>
    }
    .into_any()
}

/// Lists the requests that the user can review.
fn to_review(open: Vec<RequestView>, moment: Moment) -> AnyView {
    let title = t!(decision.review_requests, count = open.len());
    let items = open.into_iter().map(|request| {
        let mark = request.superseded_by.as_ref().map(|newer| {
            let why = t!(decision.newer_exists, number = newer.number);
            view! { <SupersededBadge /> <span>{why}</span> }.into_any()
        });
        view! { <RequestItem request moment mark /> }
    });
    let items: Vec<_> = items.collect();
    view! { <Card flush=true title><ul class="rows">{items}</ul></Card> }.into_any()
}

/// Lists the requests that the user can't review, each with the reason.
fn others(closed: Vec<RequestView>, moment: Moment) -> AnyView {
    let items = closed.into_iter().map(|request| {
        let why = request.can_approve.reason.clone().unwrap_or_default();
        let mark = view! {
            <Badge plain=true icon=Glyph::Lock>{t!(decision.left_out)}</Badge>
            <span>{why}</span>
        };
        view! { <RequestItem request moment mark=Some(mark.into_any()) /> }
    });
    let items: Vec<_> = items.collect();
    view! {
        <Card flush=true title=t!(decision.left_out) description=t!(decision.left_out_text)>
            <ul class="rows">{items}</ul>
        </Card>
    }
    .into_any()
}

/// Renders an empty state with a link back to the inbox.
fn back(title: &'static str, text: String) -> AnyView {
    view! {
        <EmptyState icon=Glyph::CheckCheck title text>
            <LinkButton href="/approvals">{t!(decision.go_to_approvals)}</LinkButton>
        </EmptyState>
    }
    .into_any()
}
