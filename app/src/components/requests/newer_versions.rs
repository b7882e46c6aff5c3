//! The notice about policies that have changed since a request was opened.

use governance::StateName;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use crate::form;
use crate::kit::{Button, Form, Notice, Size, Tone};
use crate::server_functions::requests::ReevaluateRequest;

/// Lists a pending request's policies that have a newer version, with a button to re-evaluate it. Renders nothing if
/// all policies are current.
#[component]
pub fn NewerVersionsNotice(request: RequestView, can_reevaluate: bool) -> impl IntoView {
    let newer: Vec<_> = request
        .policies
        .iter()
        .chain(&request.observed)
        .filter_map(|policy| Some((policy.clone(), policy.newer_version?)))
        .collect();
    let is_visible = request.state == StateName::Pending && !newer.is_empty();
    let id = request.id.to_string();
    is_visible.then(move || {
        let lines: Vec<_> = newer
            .into_iter()
            .map(|(policy, version)| {
                let compare = format!("/approval-policies/{}/versions?from={}&to={version}", policy.id, policy.version);
                view! {
                    <li>
                        {t!(request.newer_policy_text, policy = policy.name, newest = version, used = policy.version)}
                        <a class="link" href=compare>{t!(request.compare)}</a>
                    </li>
                }
            })
            .collect();
        let reevaluate_form = can_reevaluate.then(|| {
            view! {
                <Form action={form::action::<ReevaluateRequest>()}>
                    <input type="hidden" name="request" value=id />
                    <div class="actions">
                        <Button size=Size::Small>{t!(request.reevaluate)}</Button>
                        <span class="text-sm">{t!(request.reevaluate_hint)}</span>
                    </div>
                </Form>
            }
        });
        view! {
            <Notice tone=Tone::Info title=t!(request.newer_policy_title)>
                <ul>{lines}</ul>
                {reevaluate_form}
            </Notice>
        }
    })
}
