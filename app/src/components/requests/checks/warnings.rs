//! The checks that give an approver or the requester a reason to look again.

use crate::components::requests::resubmit::resubmit_offer;
use governance::ids::BreakGlassSessionId;
use governance::support::markdown::strip_markdown;
use governance::wire::events::EventView;
use governance::wire::requests::{EarlierRejection, RequestRef, ReviewView};
use leptos::prelude::*;
use words::view;

use super::super::changes_requested::comment_text;
use super::super::dialogs::CANCEL_DIALOG_ID;
use super::super::hidden_chars::reveal_hidden;
use super::super::is_in_request_form;
use super::{Check, CheckFacts, CheckState, request_link};
use crate::app_error::to_sentence;
use crate::components::break_glass::session_link;
use crate::components::markdown::Markdown;
use crate::components::plain_text::one_line;
use crate::form;
use crate::kit::{Button, Form, Glyph, Size, Variant};
use crate::moment::Moment;
use crate::server_functions::members::ConfirmMembers;
use crate::server_functions::requests::NudgeRequest;

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    let context = &facts.request.context;
    let mut checks = Vec::from_iter(facts.change_request.as_ref().map(|comment| changes_requested(comment, facts)));
    checks.extend(unconfirmed(facts));
    checks.extend(rejections(facts));
    for (index, warning) in context.warnings.iter().enumerate() {
        checks.push(Check::new(format!("warning-{index}"), CheckState::Warning, reveal_hidden(warning).0));
    }
    checks.extend(facts.session.map(session));
    // A known job has a check of its own.
    if let (Some(since), None) = (facts.silent_since, &context.job) {
        let remark = view! { {rich!(request.silent_remark, when = facts.moment.ago(since))} };
        let check = Check::new("silent", CheckState::Warning, t!(request.silent_title));
        checks.push(check.with_remark(remark).with_details(view! { <p>{t!(request.silent_text)}</p> }));
    }
    checks.extend(stale(facts));
    checks
}

/// The activity has the comment in full.
fn changes_requested(comment: &EventView, facts: &CheckFacts) -> Check {
    let request = &facts.request;
    let title = t!(request.changes_requested_title, name = reveal_hidden(&comment.actor_name()).0);
    let excerpt = view! { <bdi class="check-excerpt">{comment_text(comment)}</bdi> };
    let href = format!("#event-{}", comment.sequence);
    let is_own = request.requester.id == facts.me.0;
    let resubmit = is_own.then(|| resubmit_button(facts, t!(request.resubmit_with_changes))).flatten();
    let can_resubmit = resubmit.is_some();
    let details =
        view! { <div class="actions">{resubmit} <a class="link" href=href>{t!(request.read_comment)}</a></div> };
    let check = Check::new("changes", CheckState::Warning, title).with_remark(excerpt);
    check.with_details(details).open_if(can_resubmit)
}

/// Names an account or a token that keeps someone from approving, and the people who can confirm it.
fn unconfirmed(facts: &CheckFacts) -> Option<Check> {
    let unconfirmed = facts.request.context.unconfirmed.as_ref()?;
    let check = Check::new("unconfirmed", CheckState::Blocked, reveal_hidden(&unconfirmed.describe()).0);
    if !unconfirmed.can_confirm {
        return Some(check.with_remark(reveal_hidden(&unconfirmed.confirmers).0));
    }

    let id = unconfirmed.id.to_string();
    let request = facts.request.id.to_string();
    let details = view! {
        <p>{t!(members.confirm_hint)}</p>
        <Form action={form::action::<ConfirmMembers>()} bare=true>
            <input type="hidden" name="ids[]" value=id />
            <input type="hidden" name="request" value=request />
            <Button size=Size::Small>{t!(members.confirm)}</Button>
        </Form>
    };
    Some(check.with_details(details).open_if(true))
}

/// Names each rejected request once.
fn rejections(facts: &CheckFacts) -> Vec<Check> {
    let context = &facts.request.context;
    let mut found = Vec::new();
    found.extend(context.earlier_rejection.iter().map(|same| (&same.request, &same.review, same.describe())));
    found.extend(context.included_rejection.iter().map(|one| (&one.request, &one.review, one.describe())));
    found.extend(context.artifact_rejection.iter().map(|one| (&one.request, &one.review, one.describe())));
    if let Some(EarlierRejection { request, review, .. }) = &facts.resubmitted_rejection
        && found.iter().all(|(listed, ..)| *listed != request)
    {
        let title = t!(release.resubmits_rejected, name = review.reviewer_label(), number = request.number);
        found.push((request, review, title));
    }
    found.into_iter().map(|(request, review, title)| rejection(request, review.clone(), title, facts.moment)).collect()
}

fn rejection(request: &RequestRef, review: ReviewView, title: String, moment: Moment) -> Check {
    let excerpt = view! { <bdi class="check-excerpt">{one_line(&strip_markdown(&review.comment))}</bdi> };
    let link = request_link(request.id, t!(release.open_request, number = request.number));
    let details = view! {
        {(!review.comment.is_empty()).then(|| view! { <div class="quote"><Markdown text=review.comment /></div> })}
        <p>{link} " · " {moment.ago(review.at)}</p>
    };
    let check = Check::new(format!("rejection-{}", request.number), CheckState::Warning, reveal_hidden(&title).0);
    check.with_remark(excerpt).with_details(details)
}

/// Tells the holder of a break-glass session why the request still waits.
fn session((id, is_within): (BreakGlassSessionId, bool)) -> Check {
    let (title, text) = match is_within {
        true => (t!(break_glass_use.not_automatic_title), t!(break_glass_use.not_automatic_text).into_any()),
        false => (
            t!(break_glass_use.outside_title),
            view! { {rich!(break_glass_use.outside_text, session = session_link(id))} }.into_any(),
        ),
    };
    Check::new("session", CheckState::Warning, title).with_details(view! { <p>{text}</p> }).open_if(true)
}

/// Offers the members who are responsible for a stale request to nudge its approvers, or to cancel and resubmit it.
fn stale(facts: &CheckFacts) -> Option<Check> {
    let request = &facts.request;
    if !request.stale {
        return None;
    }
    let nudge = request.nudge.clone()?;
    let last = nudge.last.map(|last| view! { <p>{rich!(request.last_nudged, when = facts.moment.ago(last))}</p> });
    let id = request.id.to_string();
    let nudge_control = if nudge.can {
        let label = nudge.whom.map_or_else(|| t!(request.nudge).to_owned(), |people| t!(request.nudge_people, people));
        view! {
            <Form action={form::action::<NudgeRequest>()} bare=true>
                <input type="hidden" name="request" value=id />
                <Button icon=Glyph::Clock size=Size::Small>{label}</Button>
            </Form>
        }
        .into_any()
    } else {
        view! { <p>{to_sentence(&nudge.reason.unwrap_or_default())}</p> }.into_any()
    };
    let cancel = request.can_cancel.then(|| {
        view! { <Button opens=CANCEL_DIALOG_ID size=Size::Small variant=Variant::DangerQuiet>{t!(request.stale_cancel)}</Button> }
    });
    let details = view! {
        <div>{nudge_control}</div>
        {last}
        <p>{t!(request.stale_hint)}</p>
        <div class="actions">{cancel} {resubmit_button(facts, t!(request.resubmit))}</div>
    };
    let is_own = request.requester.id == facts.me.0;
    Some(Check::new("stale", CheckState::Warning, t!(request.stale_title)).with_details(details).open_if(is_own))
}

fn resubmit_button(facts: &CheckFacts, label: &'static str) -> Option<AnyView> {
    let can_resubmit = facts.rights.can_open_requests && is_in_request_form(facts.request.action);
    can_resubmit.then(|| resubmit_offer(&facts.request, label))
}
