//! Previews the policies and requests that a settings change would affect, and asks for confirmation.

use governance::authoring::impact::{ExpiringRequest, Impact, ReopenedRequest};
use governance::ids::{RequestId, TemplateId};
use leptos::prelude::*;
use words::view;

use crate::form::FormState;
use crate::kit::{Button, Checkbox, ErrorSummary, Form, FormFooter, Glyph, Notice, Tone, Variant};

/// List items beyond this number are shown only as a count, such as "and 3 more".
const MAX_LISTED_ITEMS: usize = 10;

fn impact_title(impact: &Impact) -> String {
    if impact.blocks() || impact.members.is_empty() {
        t!(impact.blocks_title).to_owned()
    } else {
        t!(impact.updates_title, count = impact.members.len())
    }
}

/// Lists the affected members with their changes, and the blocked policies and requests with the reasons.
#[component]
pub fn ImpactList(impact: Impact) -> impl IntoView {
    let members = impact
        .members
        .into_iter()
        .map(|member| (format!("/settings/members/{}", member.id), member.name, member.changes));
    let policies = impact
        .policies
        .into_iter()
        .map(|policy| (format!("/approval-policies/{}", policy.id), policy.name, policy.reasons));
    let requests =
        impact.requests.into_iter().map(|request| (request_url(request.id), request.subject, request.reasons));
    view! {
        {link_list(t!(impact.members_lead), members.collect())}
        {link_list(t!(impact.policies_lead), policies.collect())}
        {link_list(t!(impact.requests_lead), requests.collect())}
    }
}

/// Returns an empty URL for a private request, which has the nil id.
fn request_url(id: RequestId) -> String {
    if id.0.is_nil() { String::new() } else { format!("/approvals/{id}") }
}

/// Renders `lead` above a list of links. Each item is a URL, a name and its reasons.
fn link_list(lead: &'static str, mut items: Vec<(String, String, Vec<String>)>) -> Option<impl IntoView> {
    let more = items.len().saturating_sub(MAX_LISTED_ITEMS);
    items.truncate(MAX_LISTED_ITEMS);
    let lines = items.into_iter().map(|(href, name, reasons)| {
        let reasons = (!reasons.is_empty()).then(|| format!(": {}.", reasons.join("; ")));
        let name =
            if href.is_empty() { name.into_any() } else { view! { <a class="link" href=href>{name}</a> }.into_any() };
        view! { <li>{name}{reasons}</li> }
    });
    let lines: Vec<_> = lines.collect();
    let more = (more > 0).then(|| view! { <li>{t!(impact.and_more, count = more)}</li> });
    (!lines.is_empty()).then(|| view! { <p>{lead}</p><ul>{lines}{more}</ul> })
}

/// Lists the impact of a form that needs confirmation, with a checkbox to confirm it. Renders nothing if `impact` is
/// `None`.
#[component]
pub fn ConfirmImpact(impact: Option<Impact>) -> impl IntoView {
    impact.map(|impact| {
        let (impact_digest, title) = (impact.digest().to_string(), impact_title(&impact));
        let label = if impact.blocks() { t!(impact.confirm_anyway) } else { t!(impact.confirm) };
        view! {
            <Notice tone=Tone::Warn live=true title>
                <ImpactList impact />
                <p>{t!(impact.not_changed_yet)}</p>
            </Notice>
            <Checkbox name="confirmed" value=impact_digest label />
        }
    })
}

/// Lists the policies and schedules that would no longer cover an edited environment or cluster, with a checkbox to confirm.
#[component]
pub fn ConfirmCoverageLoss(impact: Option<Impact>) -> impl IntoView {
    impact.map(|impact| {
        let (digest, title) = (impact.digest().to_string(), t!(impact.uncovers_title));
        let url = |id: TemplateId| if id.0.is_nil() { String::new() } else { format!("/approval-policies/{id}") };
        let policies = impact.policies.into_iter().map(|policy| (url(policy.id), policy.name, policy.reasons));
        let list = link_list(t!(impact.uncovers_lead), policies.collect());
        view! {
            <Notice tone=Tone::Warn live=true title>
                {list}
                <p>{t!(impact.not_changed_yet)}</p>
            </Notice>
            <Checkbox name="confirmed" value=digest label=t!(impact.confirm_anyway) />
        }
    })
}

/// Warns, before a change is submitted, about the approvals that it would block and the approved requests that it would
/// reopen or expire. A hidden field confirms the impact. Says so if there is no impact.
#[component]
pub fn ImpactWarning(
    /// The policies and requests that the change would block.
    impact: Impact,
    /// The approved requests that would go back to pending.
    reopened: Vec<ReopenedRequest>,
    /// The approved requests that would expire because a break-glass session ends.
    expiring: Vec<ExpiringRequest>,
) -> impl IntoView {
    let harmless = (impact.is_empty() && reopened.is_empty() && expiring.is_empty()).then(|| {
        view! { <Notice tone=Tone::Ok><p>{t!(impact.blocks_nothing)}</p></Notice> }
    });
    let reopened = (!reopened.is_empty()).then(|| {
        let title = t!(impact.reopens_title, count = reopened.len());
        let lines = reopened.into_iter().map(|one| (request_url(one.id), one.subject, one.needs));
        let list = link_list(t!(impact.reopened_lead), lines.collect());
        view! { <Notice tone=Tone::Warn title>{list}</Notice> }
    });
    let expiring = (!expiring.is_empty()).then(|| {
        let title = t!(impact.expires_title, count = expiring.len());
        let lines = expiring.into_iter().map(|one| (request_url(one.id), one.subject, Vec::new()));
        let list = link_list(t!(impact.expiring_lead), lines.collect());
        view! { <Notice tone=Tone::Warn title>{list}</Notice> }
    });
    let blocked = (!impact.is_empty()).then(|| {
        let (impact_digest, title) = (impact.digest().to_string(), impact_title(&impact));
        view! {
            <Notice tone=Tone::Warn title>
                <ImpactList impact />
            </Notice>
            <input type="hidden" name="confirmed" value=impact_digest />
        }
    });
    view! { {blocked} {reopened} {expiring} {harmless} }
}

/// Shows why a submitted operation was refused, or its impact with a button to confirm it.
#[component]
pub fn ErrorOrImpactConfirmation(
    /// The submitted form.
    form: FormState,
    /// The error's title, such as "The team wasn't deleted".
    title: &'static str,
    /// The confirm button's label, such as "Delete anyway".
    confirm_label: &'static str,
    /// The URL that the form posts to.
    action: &'static str,
    /// The id of the affected item.
    #[prop(into)]
    target: String,
) -> impl IntoView {
    let preview = form.impact().map(|impact| (impact_title(&impact), impact));
    view! {
        <ErrorSummary title errors=form.problems(&[]) />
        {preview.map(|(title, impact)| {
            let impact_digest = impact.digest().to_string();
            view! {
                <Notice tone=Tone::Warn live=true title>
                    <ImpactList impact />
                    <p>{t!(impact.not_changed_yet)}</p>
                    <Form action>
                        <input type="hidden" name="id" value=target />
                        <input type="hidden" name="confirmed" value=impact_digest />
                        <FormFooter>
                            <Button variant=Variant::Danger icon=Glyph::TriangleAlert>{confirm_label}</Button>
                        </FormFooter>
                    </Form>
                </Notice>
            }
        })}
    }
}

#[cfg(all(test, feature = "ssr"))]
mod tests {
    use governance::authoring::impact::{MemberImpact, PolicyImpact, RequestImpact};
    use governance::ids::{MemberId, TemplateId};
    use uuid::Uuid;

    use super::*;
    use crate::AppError;

    fn sample_impact(requests: u64) -> Impact {
        let reasons = vec!["needs 1 more member of SRE".to_owned()];
        Impact {
            policies: vec![PolicyImpact { id: TemplateId(Uuid::nil()), name: "Gate".into(), reasons: reasons.clone() }],
            requests: (0..requests)
                .map(|number| RequestImpact {
                    id: RequestId(Uuid::max()),
                    number,
                    subject: format!("#{number} release.deploy to api / production"),
                    reasons: reasons.clone(),
                })
                .collect(),
            members: Vec::new(),
        }
    }

    fn render_warning(impact: Impact, reopened: Vec<ReopenedRequest>) -> String {
        let expiring = Vec::new();
        Owner::new().with(|| view! { <ImpactWarning impact reopened expiring /> }.to_html().replace("<!>", ""))
    }

    #[test]
    fn policies_and_requests_are_linked_with_their_reasons() {
        let html = Owner::new()
            .with(|| view! { <ConfirmImpact impact=Some(sample_impact(12)) /> }.to_html().replace("<!>", ""));
        assert!(html.contains("href=\"/approval-policies/"), "{html}");
        assert!(html.contains(">Gate</a>"), "{html}");
        assert!(html.contains(": needs 1 more member of SRE."), "{html}");
        assert!(html.contains(">#9 release.deploy to api / production</a>") && html.contains("and 2 more"), "{html}");
        assert!(html.contains("name=\"confirmed\""), "{html}");
        assert!(html.contains(&format!("value=\"{}\"", sample_impact(12).digest())), "it confirms just this: {html}");
    }

    #[test]
    fn affected_members_are_listed_with_their_changes() {
        let changes = vec!["joins SRE".to_owned(), "loses the org role lead".to_owned()];
        let member = MemberImpact { id: MemberId(Uuid::nil()), name: "Ana".into(), changes };
        let impact = Some(Impact { members: vec![member], ..Impact::default() });
        let html = Owner::new().with(|| view! { <ConfirmImpact impact /> }.to_html().replace("<!>", ""));
        assert!(html.contains("This change will update 1 member") && !html.contains("block some"), "{html}");
        assert!(html.contains(t!(impact.not_changed_yet)) && html.contains("autofocus"), "{html}");
        assert!(html.contains(">Ana</a>: joins SRE; loses the org role lead."), "{html}");
    }

    #[test]
    fn empty_impact_needs_no_confirmation() {
        let html = Owner::new().with(|| view! { <ConfirmImpact impact=None /> }.to_html());
        assert!(!html.contains("confirmed"), "{html}");
        let html = render_warning(Impact::default(), Vec::new());
        assert!(!html.contains("confirmed") && html.contains(t!(impact.blocks_nothing)), "{html}");
        assert!(!render_warning(sample_impact(1), Vec::new()).contains(t!(impact.blocks_nothing)));
    }

    #[test]
    fn approved_requests_that_go_back_to_pending_are_linked() {
        let needs = vec!["Gate would need 1 approval".to_owned()];
        let request = ReopenedRequest { id: RequestId(Uuid::max()), subject: "#7 release.deploy".into(), needs };
        let html = render_warning(Impact::default(), vec![request]);
        assert!(html.contains("1 approved request will go back to pending"), "{html}");
        assert!(html.contains(">#7 release.deploy</a>: Gate would need 1 approval."), "{html}");
        assert!(!html.contains("confirmed") && !html.contains(t!(impact.blocks_nothing)), "{html}");
    }

    #[test]
    fn approved_requests_that_expire_are_linked() {
        let (impact, reopened) = (Impact::default(), Vec::new());
        let expiring = vec![ExpiringRequest { id: RequestId(Uuid::max()), subject: "#7 release.deploy".into() }];
        let html =
            Owner::new().with(|| view! { <ImpactWarning impact reopened expiring /> }.to_html().replace("<!>", ""));
        assert!(html.contains("1 approved request will expire") && html.contains("href=\"/approvals/"), "{html}");
        assert!(html.contains(">#7 release.deploy</a></li>"), "{html}");
        assert!(!html.contains("confirmed") && !html.contains(t!(impact.blocks_nothing)), "{html}");
    }

    #[test]
    fn refusal_with_an_impact_offers_a_confirm_button() {
        let step = |refused: AppError| {
            let form = FormState { refused: Some(refused), ..FormState::default() };
            Owner::new().with(|| {
                view! { <ErrorOrImpactConfirmation form title="Not done" confirm_label="Do it anyway" action="/api/do" target="7" /> }
                    .to_html()
            })
        };
        assert!(!step(AppError::new(409, "Last owner.")).contains("Do it anyway"));
        let html = step(AppError { impact: Some(Box::new(sample_impact(1))), ..AppError::new(409, "Confirm it.") });
        assert!(html.contains("Do it anyway") && html.contains("value=\"7\""), "{html}");
        assert!(html.contains("This change will block some approvals") && html.contains("autofocus"), "{html}");
        assert!(!html.contains("Not done") && !html.contains("role=\"alert\""), "a preview is no error: {html}");
    }
}
