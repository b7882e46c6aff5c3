//! A request's details, such as its action, target, expiry and executor.

use governance::delivery::credentials::IssuedCredentials;
use governance::delivery::pipelines::Origin;
use governance::gate::Gate;
use governance::support::letters::capital;
use governance::wire::requests::RequestView;
use governance::{Risk, StateName};
use leptos::prelude::*;
use words::view;

use super::access::is_access;
use super::badges::RiskBadge;
use super::executor;
use super::hidden_chars::reveal_hidden;
use crate::actions;
use crate::components::policies::scope::resource_path;
use crate::kit::{Code, Fact, Facts, Person};
use crate::moment::Moment;

/// Lists the details that approvers rarely need for a decision.
#[component]
pub fn RequestFacts(
    request: RequestView,
    /// The message to show if the request failed without a report from its executor ([`executor::given_up_message`]).
    #[prop(default = None)]
    given_up: Option<String>,
    #[prop(optional_no_strip)] origin: Option<Origin>,
    #[prop(optional_no_strip)] credentials: Option<IssuedCredentials>,
    moment: Moment,
) -> impl IntoView {
    let action = request.action;
    let gate = (request.gate == Gate::Allowed).then_some(t!(request.no_policy_applied));
    let ends = match request.state {
        StateName::Pending => request.expires_at.map(|at| (t!(request.expires_term), at)),
        StateName::Approved => request.expires_at.map(|at| (t!(request.approval_expires_term), at)),
        _ => None,
    };
    let description = actions::known().definition(action).map(|definition| definition.description.to_string());
    let description = description.filter(|text| !text.is_empty());
    let description = description.map(|text| view! { <p class="text-muted">{text}</p> });
    let by_gate = if is_access(&request) { t!(access.runner) } else { t!(request.run_by_gate) };
    let by_gate = request.admission.as_ref().map(|_| by_gate.to_owned());
    let execution = given_up.or(by_gate).unwrap_or_else(|| executor::describe_runner(&request));
    let others: Vec<String> = request
        .admission
        .iter()
        .flat_map(|admission| &admission.other_actions)
        .map(|other| actions::name(*other))
        .collect();
    let others =
        (!others.is_empty()).then(|| view! { <p>{t!(request.other_actions, actions = others.join(", "))}</p> });
    let risk = match request.risk {
        Risk::Critical => view! { <RiskBadge risk=Risk::Critical brief=true /> }.into_any(),
        risk => capital(risk.into_str()).into_any(),
    };
    let source = origin.map(|origin| {
        let branch = origin.git_ref.map(|name| view! { " " <Code>{reveal_hidden(&name).0}</Code> });
        view! {
            <Fact term=t!(release.repository_term)>
                <a class="link" href=origin.repository_url rel="noreferrer">{origin.repository}</a> {branch}
            </Fact>
        }
    });
    let credentials = credentials.map(|issued| {
        let (sentence, when) = (issued.describe(), moment.full_date(issued.expires_at));
        view! {
            <Fact term=t!(credentials.term)>
                <p>{sentence} ". " {rich!(credentials.expiry, when)}</p>
                <Code>{issued.subject}</Code>
            </Fact>
        }
    });
    view! {
        <Facts>
            <Fact term=t!(request.requester_term)><Person name=request.requester.name /></Fact>
            <Fact term=t!(request.action_term)>
                {actions::shorten(&request.action_name)}
                {description}
                {others}
            </Fact>
            <Fact term=t!(request.risk_term)>{risk}</Fact>
            <Fact term=t!(request.target_term)>
                {match request.target.resource {
                    Some(resource) => view! {
                        <a class="link" href=resource_path(resource.kind, resource.id)>{reveal_hidden(&request.target.name).0}</a>
                    }
                    .into_any(),
                    None => reveal_hidden(&request.target.name).0.into_any(),
                }}
            </Fact>
            {source}
            {request.artifact.map(|text| view! { <Fact term=t!(timing.artifact_label)><Code>{reveal_hidden(&text).0}</Code></Fact> })}
            {request.not_before.map(|at| view! { <Fact term=t!(timing.planned_start)>{moment.full_date(at)}</Fact> })}
            {request.not_after.map(|at| view! { <Fact term=t!(timing.latest_start)>{moment.full_date(at)}</Fact> })}
            {ends.map(|(term, at)| view! { <Fact term>{moment.relative_time(at)}</Fact> })}
            {gate.map(|gate| view! { <Fact term=t!(request.policies_term)>{gate}</Fact> })}
            <Fact term=t!(request.execution_term)>{execution}</Fact>
            {credentials}
            <Fact term=t!(request.digest_term)><Code>{request.payload.digest.to_string()}</Code></Fact>
        </Facts>
    }
}
