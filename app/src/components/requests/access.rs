//! Approved access on its request's page, and the changes that passed a cluster's gate under a request.

use governance::delivery::credentials::IssuedCredentials;
use governance::request::{ACCESS_MEDIA_TYPE, Access};
use governance::wire::cluster_gates::{PassedChange, PassedChanges};
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::components::payload::danger_mark;
use crate::components::settings::shell_quote;
use crate::kit::{Button, Card, CodeBlock, Form, Glyph, Variant};
use crate::moment::Moment;
use crate::recipes::variable_for;
use crate::server_functions::requests::{EndAccess, StartRun};
use crate::{actions, form};

pub fn is_access(request: &RequestView) -> bool {
    request.admission.is_some() && request.payload.media_type.as_deref() == Some(ACCESS_MEDIA_TYPE)
}

/// Says who starts approved access, and lets its requester do that.
pub(super) fn start_instructions(request: &RequestView, role: Option<&Access>, is_own: bool) -> AnyView {
    if request.via_token || !is_own {
        return view! { <p class="text-muted">{t!(access.requester_starts)}</p> }.into_any();
    }
    // A start on the page would spend the time, and hand the tokens to no one.
    if let Some(role) = role {
        return command_block(t!(access.command_starts), request, role);
    }
    let id = request.id.to_string();
    let start = request.blocked_by.is_empty().then(|| {
        view! {
            <Form action={form::action::<StartRun>()} bare=true>
                <input type="hidden" name="request" value=id />
                <Button icon=Glyph::Play variant=Variant::Primary>{t!(access.start)}</Button>
            </Form>
        }
    });
    view! { <p class="text-muted">{t!(access.you_start)}</p> {start} }.into_any()
}

/// Says how to get a token, for a Token Issue that is no access.
pub(super) fn token_instructions(request: &RequestView) -> Option<AnyView> {
    let role = Access::with_audiences([request.action], 15, &["AUDIENCE".to_owned()]).ok()?;
    Some(command_block(t!(access.no_token), request, &role))
}

fn command_block(instruction: &'static str, request: &RequestView, role: &Access) -> AnyView {
    let mut words = vec![format!("countersign run --access {}m --action {}", role.minutes, request.action)];
    words.extend(role.actions.iter().filter(|other| **other != request.action).map(|other| format!("--allow {other}")));
    let place = [
        ("project", &request.target.project),
        ("environment", &request.target.environment),
        ("cluster", &request.target.cluster),
    ];
    for (flag, name) in place {
        let Some(name) = name else { continue };
        // On its own, a name such as `-old` would be read as a flag.
        let separator = if name.starts_with('-') { '=' } else { ' ' };
        words.push(format!("--{flag}{separator}{}", shell_quote(name)));
    }
    for (number, audience) in (1..).zip(&role.audiences) {
        let suffix = if number == 1 { String::new() } else { format!("_{number}") };
        let variable = variable_for(audience).map_or_else(|| format!("TOKEN_FILE{suffix}"), str::to_owned);
        words.push(format!("--credential {variable}={}", shell_quote(audience)));
    }
    let text = format!("{} -- bash", words.join(" "));
    view! {
        <p class="text-muted">{instruction} " " <a class="link" href="/docs/no-standing-access">{t!(access.guide)}</a></p>
        <CodeBlock label=t!(access.command) wrap=true text />
    }
    .into_any()
}

/// Says who gets or got tokens for which role, and until when. `None` unless the tokens were for a person.
pub fn role_line(request: &RequestView, issued: Option<&IssuedCredentials>, moment: Moment) -> Option<AnyView> {
    let issued = issued.filter(|issued| issued.review.is_for_person())?;
    let name = reveal_hidden(&request.requester.name).0;
    let role = actions::name(request.action);
    let audiences = issued.audiences.join(", ");
    let line = if request.state.is_final() {
        let when = moment.full_date(issued.expires_at.min(request.since));
        view! { <p>{rich!(access.had_role, name, role, audiences, when)}</p> }.into_any()
    } else {
        let when = moment.full_date(issued.expires_at);
        view! { <p>{rich!(access.has_role, name, role, audiences, when)}</p> }.into_any()
    };
    Some(line)
}

#[component]
pub fn PassedChangesCard(
    request: RequestView,
    passed: PassedChanges,
    #[prop(optional_no_strip)] credentials: Option<IssuedCredentials>,
    moment: Moment,
) -> impl IntoView {
    let PassedChanges { items, access_ends_at, can_end_access, .. } = passed;
    let has_started = is_access(&request) && request.claim.is_some();
    let description = if has_started { "" } else { t!(access.passed_besides) };
    let is_shown = has_started || !items.is_empty();
    let role = role_line(&request, credentials.as_ref(), moment);
    let is_role = role.is_some();
    let title = if is_role && items.is_empty() { t!(access.role_title) } else { t!(access.passed_title) };
    let ends = role.or_else(|| {
        access_ends_at.map(|at| view! { <p>{rich!(access.ends, when = moment.relative_time(at))}</p> }.into_any())
    });
    let id = request.id.to_string();
    let end = can_end_access.then(|| {
        view! {
            <Form action={form::action::<EndAccess>()} bare=true>
                <input type="hidden" name="request" value=id />
                <Button variant=Variant::DangerQuiet>{t!(access.end)}</Button>
            </Form>
        }
    });
    let item = |PassedChange { at, text, dangers, .. }| {
        let marks = dangers.iter().map(|danger| danger_mark(danger, danger.title())).collect_view();
        let time = moment.local(at).format("%H:%M:%S").to_string();
        view! { <li class="flex gap-3"><span class="shrink-0 text-muted tabular-nums">{time}</span><span class="min-w-0 wrap-anywhere">{marks} <bdi>{text}</bdi></span></li> }
    };
    let list = match items.is_empty() {
        true if is_role => ().into_any(),
        true => view! { <p class="text-muted">{t!(access.none_passed)}</p> }.into_any(),
        false => view! { <ol class="grid gap-1">{items.into_iter().map(item).collect_view()}</ol> }.into_any(),
    };
    is_shown.then(|| view! { <Card title description><div class="grid gap-3">{ends} {end} {list}</div></Card> })
}
