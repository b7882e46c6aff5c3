//! The checks that keep a request from running: a freeze, its turn, and all else that would refuse its claim.

use governance::Violation;
use governance::wire::requests::RequestRef;
use leptos::prelude::*;
use words::view;

use super::super::timing::violation_sentence;
use super::start::{obstacles, timed_waits};
use super::{Check, CheckFacts, CheckState};
use crate::form;
use crate::kit::{Button, Form, Glyph, LinkButton, Size};
use crate::server_functions::requests::{AllowOlderRequest, ResumeExecution};

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    // The strip names a wait's end. A freeze also has a reason to read.
    let waits = timed_waits(facts);
    if !waits.is_empty() && waits.iter().all(|wait| wait.code != "environment-frozen") {
        return Vec::new();
    }
    let request = &facts.request;
    let violations = obstacles(facts);
    let offer = |action, label: &'static str| {
        let id = request.id.to_string();
        view! {
            <Form action bare=true>
                <input type="hidden" name="request" value=id />
                <Button icon=Glyph::TriangleAlert size=Size::Small>{label}</Button>
            </Form>
        }
        .into_any()
    };
    let can_run = facts.rights.can_run && !facts.is_pending();
    let is_outdated = violations.iter().any(Violation::is_newer_released);
    let check = |(index, violation): (usize, &Violation)| {
        let state =
            if violation.is_wait() || violation.is_queued() { CheckState::Waiting } else { CheckState::Blocked };
        let check = Check::new(format!("obstacle-{index}"), state, violation_sentence(violation));
        let way_out = match violation {
            _ if violation.is_restored() => {
                view! { <a class="link" href="/approvals/restore">{t!(restore.held_link)}</a> }.into_any()
            }
            _ if violation.is_newer_released() && (can_run || facts.held_by.is_some()) => {
                let allow = can_run.then(|| offer(form::action::<AllowOlderRequest>(), t!(request_run.allow_older)));
                let link = facts.held_by.as_ref().map(open_button);
                view! { <div class="actions">{allow} {link}</div> }.into_any()
            }
            _ if can_run && violation.is_queued() && !is_outdated => {
                offer(form::action::<ResumeExecution>(), t!(request_run.skip_turn))
            }
            _ => return check,
        };
        check.with_details(way_out).open_if(true)
    };
    violations.iter().enumerate().map(check).collect()
}

fn open_button(other: &RequestRef) -> impl IntoView + use<> {
    let href = format!("/approvals/{}", other.id);
    let label = t!(release.open_request, number = other.number);
    view! { <LinkButton href size=Size::Small>{label}</LinkButton> }
}
