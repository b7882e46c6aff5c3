//! Shows how a resubmitted request differs from the earlier request.

use governance::policy::Mode;
use governance::request::MatchedPolicyDiff;
use governance::wire::requests::RequestRef;
use leptos::prelude::*;
use service::requests::{RequestDetail, ResubmittedRequest};
use words::view;

use super::options::ViewerOptions;
use super::render_cache::RenderCache;
use super::rendered::RenderedPayload;
use super::view::PayloadViewer;
use crate::actions;
use crate::components::plain_text::PlainText;
use crate::components::requests::collapsible::CollapsibleCard;
use crate::kit::{Fact, Facts};

/// The differences from the earlier request. Its size is bounded, like that of a rendered payload.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenderedResubmissionDiff {
    earlier: RequestRef,
    /// The label, old value and new value of each changed field, such as the action or the target.
    changed_fields: Vec<(&'static str, String, String)>,
    /// The earlier reason, if it changed.
    reason: Option<String>,
    policies: Vec<MatchedPolicyDiff>,
    payload: Option<RenderedPayload>,
}

impl RenderedResubmissionDiff {
    /// Compares a request with its earlier request, if it has one. Takes a few hundred milliseconds for a large
    /// payload.
    pub fn from_detail(detail: &RequestDetail, options: ViewerOptions, cache: &RenderCache) -> Option<Self> {
        let ResubmittedRequest { request, action, target, reason, payload, bound, since } = detail.earlier.as_ref()?;
        let (now, mut facts) = (&detail.request, Vec::new());
        if since.action {
            facts.push((t!(payload.action_term), actions::name(*action), actions::shorten(&now.action_name)));
        }
        if since.target {
            facts.push((t!(payload.resource_term), target.clone(), now.target.name.clone()));
        }
        let is_only_bound_changed = *bound != detail.bound && *payload == detail.payload;
        if *bound != detail.bound {
            facts.push((t!(request.bound_title), String::new(), t!(request.bound_changed).to_owned()));
        }
        Some(Self {
            earlier: request.clone(),
            changed_fields: facts,
            reason: since.reason.then(|| reason.clone()),
            policies: since.policies.clone(),
            // Skip the diff if the digest changed only because of the command line or files, which have their own card.
            payload: (since.payload && !is_only_bound_changed).then(|| {
                let between = |options| RenderedPayload::from_diff(payload.as_ref(), detail.payload.as_ref(), options);
                cache.get_or_render(Some(request.id), options, between)
            }),
        })
    }

    fn is_empty(&self) -> bool {
        self.changed_fields.is_empty() && self.reason.is_none() && self.policies.is_empty() && self.payload.is_none()
    }
}

/// Lists the changes since the earlier request, or says that there are none.
#[component]
pub fn ResubmissionCard(diff: RenderedResubmissionDiff) -> impl IntoView {
    let number = diff.earlier.number;
    let link =
        view! { <a class="link" href=format!("/approvals/{}", diff.earlier.id)>{t!(payload.earlier_link, number)}</a> };
    let title = t!(payload.since_title, number);
    if diff.is_empty() {
        return view! { <p id="since-payload" class="zone-line">{rich!(payload.nothing_changed, link)}</p> }.into_any();
    }
    let facts: Vec<_> = diff
        .changed_fields
        .into_iter()
        .map(|(term, was, is)| {
            let was = (!was.is_empty()).then(|| t!(payload.earlier_value, value = was));
            view! { <Fact term>{is} " " <span class="text-muted">{was}</span></Fact> }
        })
        .collect();
    let reason = diff.reason.map(|reason| {
        view! {
            <Fact term=t!(payload.earlier_reason_term)>
                {if reason.is_empty() { t!(payload.no_reason).into_any() } else { view! { <PlainText text=reason /> }.into_any() }}
            </Fact>
        }
    });
    let policies = (!diff.policies.is_empty()).then(|| {
        let lines: Vec<_> =
            diff.policies.iter().map(|policy| view! { <li>{describe_policy_change(policy)}</li> }).collect();
        view! { <Fact term=t!(payload.policies_term)><ul>{lines}</ul></Fact> }
    });
    let same = diff.payload.is_none();
    let open = diff.payload.as_ref().is_some_and(|payload| !payload.options.is_default());
    let payload =
        diff.payload.map(|shown| view! { <PayloadViewer rendered=shown label=t!(payload.payload_changes_label) /> });
    let any = !facts.is_empty() || reason.is_some() || policies.is_some() || same;
    let facts = any.then(|| {
        view! {
            <div class="px-4 py-3">
                <Facts>
                    {facts}
                    {reason}
                    {policies}
                    {same.then(|| view! { <Fact term=t!(payload.payload_term)>{t!(payload.payload_unchanged)}</Fact> })}
                </Facts>
            </div>
        }
    });
    let footer = view! { <p class="card-footer">{rich!(payload.compared_with, link)}</p> };
    view! { <CollapsibleCard title id="since-payload" flush=true open>{facts} {payload} {footer}</CollapsibleCard> }
        .into_any()
}

/// Describes a policy change, such as "Production Deploy Gate applies in version 4 (was: 3)."
fn describe_policy_change(policy: &MatchedPolicyDiff) -> String {
    let name = &policy.name;
    let observed = |mode: Mode| if mode == Mode::Observe { t!(payload.in_test_mode) } else { "" };
    match (policy.was, policy.is) {
        (Some((was, _)), Some((is, _))) if was != is => {
            t!(payload.policy_new_version, name, version = is, earlier = was)
        }
        (_, Some((_, Mode::Observe))) if policy.was.is_some() => t!(payload.policy_now_in_test_mode, name),
        (Some(_), Some(_)) => t!(payload.policy_now_enforced, name),
        (None, Some((is, mode))) => t!(payload.policy_added, name, version = is, mode = observed(mode)),
        (Some((was, mode)), None) => t!(payload.policy_removed, name, version = was, mode = observed(mode)),
        (None, None) => String::new(),
    }
}
