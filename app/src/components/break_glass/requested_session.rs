//! Shows approvers the break-glass session that a request would start.

use chrono::TimeDelta;
use governance::Action;
use governance::payloads::payload::Payload;
use governance::timing::time::length_in_words;
use governance::wire::break_glass::{SessionPayload, SessionPurpose};
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use crate::actions;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Card, Code, Fact, Facts};

/// Returns a title such as "Start break-glass for api / production", or `None` for other kinds of request.
pub fn requested_session_title(request: &RequestView, payload: Option<&Payload>) -> Option<String> {
    let SessionPayload { scope, purpose, .. } = SessionPayload::read(request.action, payload?)?;
    let targets = match scope.as_slice() {
        [one] => reveal_hidden(&one.name).0,
        several => t!(break_glass.target_count, count = several.len()),
    };
    Some(match purpose {
        Some(SessionPurpose::AddsTo { .. }) => t!(break_glass_add.request_title, targets),
        Some(SessionPurpose::RecordedLater { .. }) => t!(break_glass_record.request_title, targets),
        None => t!(request.start_break_glass_for, targets),
    })
}

/// Lists the requested session's actions, scope, duration and tokens. Renders nothing for other kinds of request.
#[component]
pub fn RequestedSession(request: RequestView, payload: Option<Payload>) -> impl IntoView {
    let SessionPayload { actions, scope, minutes, tokens, purpose } = SessionPayload::read(request.action, &payload?)?;
    let (title, duration) = match purpose {
        None => {
            let duration = length_in_words(TimeDelta::minutes(minutes));
            (t!(break_glass.requested_title), view! { {rich!(break_glass.requested_duration, duration)} }.into_any())
        }
        Some(SessionPurpose::AddsTo { .. }) => {
            (t!(break_glass_add.request_card), t!(break_glass_add.request_duration).into_any())
        }
        // A record asks no one, and its session's page has the details.
        Some(_) => return None,
    };
    let actions = actions.into_iter().map(|action| {
        // Anyone who defines an action chooses its name, so only the key identifies it.
        let key = matches!(action, Action::Custom(_)).then(|| view! { " " <Code>{action.to_string()}</Code> });
        view! { <li>{actions::name(action)} {key}</li> }
    });
    let places = scope.into_iter().map(|place| view! { <li><bdi>{reveal_hidden(&place.name).0}</bdi></li> });
    let tokens = match tokens.as_slice() {
        [] => t!(break_glass.no_tokens).to_owned(),
        named => named.iter().map(|token| reveal_hidden(&token.name).0).collect::<Vec<_>>().join(", "),
    };
    Some(view! {
        <Card
            title
            description=if request.state.is_open() { t!(break_glass.requested_text) } else { "" }
            id="asked-session"
        >
            <Facts>
                <Fact term=t!(break_glass.actions_term)><ul>{actions.collect_view()}</ul></Fact>
                <Fact term=t!(break_glass.where_term)><ul>{places.collect_view()}</ul></Fact>
                <Fact term=t!(break_glass.duration_term)>{duration}</Fact>
                <Fact term=t!(break_glass.tokens_term)>{tokens}</Fact>
            </Facts>
        </Card>
    })
}
