//! Shows when a request runs, and its artifact's way through the environments.

use governance::request::PromotionStep;
use governance::wire::requests::RequestView;
use governance::{StateName, Violation};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::app_error::to_sentence;
use crate::kit::{Card, Fact, Facts, Glyph, Icon, VisuallyHidden};
use crate::moment::Moment;
use crate::status::violation_text;

/// Renders nothing for a request that runs as soon as it's approved.
#[component]
pub fn TimingCard(request: RequestView, moment: Moment) -> impl IntoView {
    let RequestView { state, start, not_before, not_after, promotion, target, bypass, .. } = request;
    let not_before = not_before.filter(|_| bypass.is_none());
    if start.is_none() && not_before.or(not_after).is_none() && promotion.is_empty() {
        return ().into_any();
    }
    // The planned start says it all, unless something else delays the request.
    let start = start.filter(|start| {
        not_before.is_none() || start.at != not_before || !start.reasons.iter().all(Violation::is_wait)
    });
    let start = start.map(|start| {
        let at = start.at.map_or_else(|| t!(timing.start_unknown).into_any(), |at| moment.full_and_relative(at));
        // The outcome card lists the reasons of an approved request.
        let reasons = (state == StateName::Pending).then(|| {
            view! { <div class="text-muted"><p>{t!(timing.if_approved_now)}</p>{violation_list(&start.reasons)}</div> }
        });
        view! { <Fact term=t!(timing.earliest_start)>{at} {reasons}</Fact> }
    });
    let time = |term: &'static str, at| view! { <Fact term>{moment.full_and_relative(at)}</Fact> };
    let (planned, latest) = (
        not_before.map(|at| time(t!(timing.planned_start), at)),
        not_after.map(|at| time(t!(timing.latest_start), at)),
    );
    let destination = target.body().environment.unwrap_or(target.name);
    let way = (!promotion.is_empty()).then(|| {
        let environments = promotion.iter().map(|step| step.environment.as_str()).collect::<Vec<_>>().join(", ");
        let has_run = promotion.iter().all(|step| step.met);
        let term = if has_run { t!(timing.ran_in, environments) } else { t!(timing.must_run_in, environments) };
        let steps = promotion.into_iter().map(|step| promotion_step(step, moment)).collect_view();
        view! {
            <Fact term>
                <ol class="flex flex-wrap items-center gap-x-2 gap-y-1">{steps} <li class="font-medium">{destination}</li></ol>
            </Fact>
        }
    });
    view! {
        <Card title=t!(timing.card_title)>
            <Facts>
                {start}
                {planned}
                {latest}
                {way}
            </Facts>
        </Card>
    }
    .into_any()
}

/// Renders a step such as "staging ✓ 2 hours ago →".
fn promotion_step(step: PromotionStep, moment: Moment) -> AnyView {
    let PromotionStep { environment, met, says, request, succeeded_at, .. } = step;
    let (glyph, class, word) = match met {
        true => (Glyph::CircleCheck, "icon-sm text-ok", t!(timing.step_met)),
        false => (Glyph::CircleDashed, "icon-sm text-muted", t!(timing.step_missing)),
    };
    let detail = succeeded_at.filter(|_| met).map_or_else(|| reveal_hidden(&says).0.into_any(), |at| moment.ago(at));
    let link_class = if request.is_some() { "link" } else { "" };
    view! {
        <li class="flex flex-wrap items-center gap-1.5">
            <VisuallyHidden>{word}</VisuallyHidden>
            <a class=link_class href=request.map(|id| format!("/approvals/{id}"))>{environment}</a>
            <Icon glyph class />
            <span class="text-muted">{detail}</span>
            <Icon glyph=Glyph::ArrowRight class="icon-sm text-muted" />
        </li>
    }
    .into_any()
}

pub fn violation_sentence(violation: &Violation) -> String {
    reveal_hidden(&to_sentence(&violation_text(violation))).0
}

/// Lists violations as sentences.
pub fn violation_list(violations: &[Violation]) -> AnyView {
    let item = |violation| view! { <li>{violation_sentence(violation)}</li> };
    view! { <ul>{violations.iter().map(item).collect_view()}</ul> }.into_any()
}
