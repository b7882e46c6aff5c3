//! Previews the policies and requests that a settings change would affect, and asks for confirmation.

use governance::impact::{ExpiringRequest, Impact, ReopenedRequest};
use leptos::prelude::*;
use words::view;

use crate::form::Filled;
use crate::kit::{Button, Checkbox, ErrorSummary, Form, FormFooter, Glyph, Notice, Tone, Variant};

/// Further items in a list are shown only as a count, such as "and 3 more".
const LISTED: usize = 10;

fn heading(impact: &Impact) -> String {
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
    let requests = impact
        .requests
        .into_iter()
        .map(|request| (format!("/approvals/{}", request.id), request.subject, request.reasons));
    view! {
        {listed(t!(impact.members_lead), members.collect())}
        {listed(t!(impact.policies_lead), policies.collect())}
        {listed(t!(impact.requests_lead), requests.collect())}
    }
}

/// Renders `lead` above a list of links. Each item is a URL, a name and its reasons.
fn listed(lead: &'static str, mut things: Vec<(String, String, Vec<String>)>) -> Option<impl IntoView> {
    let more = things.len().saturating_sub(LISTED);
    things.truncate(LISTED);
    let lines = things.into_iter().map(|(href, name, reasons)| {
        let reasons = (!reasons.is_empty()).then(|| format!(": {}.", reasons.join("; ")));
        view! { <li><a class="link" href=href>{name}</a>{reasons}</li> }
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
        let (seen, title) = (impact.digest().to_string(), heading(&impact));
        let label = if impact.blocks() { t!(impact.confirm_anyway) } else { t!(impact.confirm) };
        view! {
            <Notice tone=Tone::Warn live=true title>
                <ImpactList impact />
                <p>{t!(impact.not_changed_yet)}</p>
            </Notice>
            <Checkbox name="confirmed" value=seen label />
        }
    })
}

/// Lists the policies that would no longer cover an edited environment or cluster, with a checkbox to confirm.
#[component]
pub fn ConfirmUncovering(impact: Option<Impact>) -> impl IntoView {
    impact.map(|impact| {
        let (digest, title) = (impact.digest().to_string(), t!(impact.uncovers_title, count = impact.policies.len()));
        let policies = impact.policies.into_iter();
        let policies =
            policies.map(|policy| (format!("/approval-policies/{}", policy.id), policy.name, policy.reasons));
        let list = listed(t!(impact.uncovers_lead), policies.collect());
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
pub fn ForewarnedOf(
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
        let lines = reopened.into_iter().map(|one| (format!("/approvals/{}", one.id), one.subject, one.needs));
        let list = listed(t!(impact.reopened_lead), lines.collect());
        view! { <Notice tone=Tone::Warn title>{list}</Notice> }
    });
    let expiring = (!expiring.is_empty()).then(|| {
        let title = t!(impact.expires_title, count = expiring.len());
        let lines = expiring.into_iter().map(|one| (format!("/approvals/{}", one.id), one.subject, Vec::new()));
        let list = listed(t!(impact.expiring_lead), lines.collect());
        view! { <Notice tone=Tone::Warn title>{list}</Notice> }
    });
    let blocked = (!impact.is_empty()).then(|| {
        let (seen, title) = (impact.digest().to_string(), heading(&impact));
        view! {
            <Notice tone=Tone::Warn title>
                <ImpactList impact />
            </Notice>
            <input type="hidden" name="confirmed" value=seen />
        }
    });
    view! { {blocked} {reopened} {expiring} {harmless} }
}

/// Shows why a submitted operation was refused, or its impact with a button to confirm it.
#[component]
pub fn RefusedStep(
    /// The submitted form.
    form: Filled,
    /// The error's title, such as "The team wasn't deleted".
    title: &'static str,
    /// The confirm button's label, such as "Delete anyway".
    anyway: &'static str,
    /// The URL that the form posts to.
    action: &'static str,
    /// The id of the affected item.
    #[prop(into)]
    target: String,
) -> impl IntoView {
    let preview = form.impact().map(|impact| (heading(&impact), impact));
    view! {
        <ErrorSummary title errors=form.problems(&[]) />
        {preview.map(|(title, impact)| {
            let seen = impact.digest().to_string();
            view! {
                <Notice tone=Tone::Warn live=true title>
                    <ImpactList impact />
                    <p>{t!(impact.not_changed_yet)}</p>
                    <Form action>
                        <input type="hidden" name="id" value=target />
                        <input type="hidden" name="confirmed" value=seen />
                        <FormFooter>
                            <Button variant=Variant::Danger icon=Glyph::TriangleAlert>{anyway}</Button>
                        </FormFooter>
                    </Form>
                </Notice>
            }
        })}
    }
}

#[cfg(all(test, feature = "ssr"))]
mod tests {
    use governance::ids::{MemberId, RequestId, TemplateId};
    use governance::impact::{MemberImpact, PolicyImpact, RequestImpact};
    use uuid::Uuid;

    use super::*;
    use crate::Refused;

    fn impact(requests: u64) -> Impact {
        let reasons = vec!["needs 1 more member of SRE".to_owned()];
        Impact {
            policies: vec![PolicyImpact { id: TemplateId(Uuid::nil()), name: "Gate".into(), reasons: reasons.clone() }],
            requests: (0..requests)
                .map(|number| RequestImpact {
                    id: RequestId(Uuid::nil()),
                    number,
                    subject: format!("#{number} release.deploy to api / production"),
                    reasons: reasons.clone(),
                })
                .collect(),
            members: Vec::new(),
        }
    }

    fn forewarned(impact: Impact, reopened: Vec<ReopenedRequest>) -> String {
        let expiring = Vec::new();
        Owner::new().with(|| view! { <ForewarnedOf impact reopened expiring /> }.to_html().replace("<!>", ""))
    }

    #[test]
    fn policies_and_requests_are_linked_with_their_reasons() {
        let html =
            Owner::new().with(|| view! { <ConfirmImpact impact=Some(impact(12)) /> }.to_html().replace("<!>", ""));
        assert!(html.contains("href=\"/approval-policies/"), "{html}");
        assert!(html.contains(">Gate</a>"), "{html}");
        assert!(html.contains(": needs 1 more member of SRE."), "{html}");
        assert!(html.contains(">#9 release.deploy to api / production</a>") && html.contains("and 2 more"), "{html}");
        assert!(html.contains("name=\"confirmed\""), "{html}");
        assert!(html.contains(&format!("value=\"{}\"", impact(12).digest())), "it confirms just this: {html}");
    }

    #[test]
    fn members_who_are_moved_are_named_with_what_changes() {
        let changes = vec!["joins SRE".to_owned(), "loses the org role lead".to_owned()];
        let member = MemberImpact { id: MemberId(Uuid::nil()), name: "Ana".into(), changes };
        let impact = Some(Impact { members: vec![member], ..Impact::default() });
        let html = Owner::new().with(|| view! { <ConfirmImpact impact /> }.to_html().replace("<!>", ""));
        assert!(html.contains("This change will update 1 member") && !html.contains("block some"), "{html}");
        assert!(html.contains(t!(impact.not_changed_yet)) && html.contains("autofocus"), "{html}");
        assert!(html.contains(">Ana</a>: joins SRE; loses the org role lead."), "{html}");
    }

    #[test]
    fn nothing_is_asked_where_nothing_becomes_impossible() {
        let html = Owner::new().with(|| view! { <ConfirmImpact impact=None /> }.to_html());
        assert!(!html.contains("confirmed"), "{html}");
        let html = forewarned(Impact::default(), Vec::new());
        assert!(!html.contains("confirmed") && html.contains(t!(impact.blocks_nothing)), "{html}");
        assert!(!forewarned(impact(1), Vec::new()).contains(t!(impact.blocks_nothing)));
    }

    #[test]
    fn approved_requests_that_go_back_to_pending_are_linked() {
        let needs = vec!["Gate would need 1 approval".to_owned()];
        let request = ReopenedRequest { id: RequestId(Uuid::nil()), subject: "#7 release.deploy".into(), needs };
        let html = forewarned(Impact::default(), vec![request]);
        assert!(html.contains("1 approved request will go back to pending"), "{html}");
        assert!(html.contains(">#7 release.deploy</a>: Gate would need 1 approval."), "{html}");
        assert!(!html.contains("confirmed") && !html.contains(t!(impact.blocks_nothing)), "{html}");
    }

    #[test]
    fn approved_requests_that_expire_are_linked() {
        let (impact, reopened) = (Impact::default(), Vec::new());
        let expiring = vec![ExpiringRequest { id: RequestId(Uuid::nil()), subject: "#7 release.deploy".into() }];
        let html =
            Owner::new().with(|| view! { <ForewarnedOf impact reopened expiring /> }.to_html().replace("<!>", ""));
        assert!(html.contains("1 approved request will expire") && html.contains("href=\"/approvals/"), "{html}");
        assert!(html.contains(">#7 release.deploy</a></li>"), "{html}");
        assert!(!html.contains("confirmed") && !html.contains(t!(impact.blocks_nothing)), "{html}");
    }

    #[test]
    fn a_step_that_waits_to_be_confirmed_offers_to_go_on() {
        let step = |refused: Refused| {
            let form = Filled { refused: Some(refused), ..Filled::default() };
            Owner::new().with(|| {
                view! { <RefusedStep form title="Not done" anyway="Do it anyway" action="/api/do" target="7" /> }
                    .to_html()
            })
        };
        assert!(!step(Refused::new(409, "Last owner.")).contains("Do it anyway"));
        let html = step(Refused { impact: Some(Box::new(impact(1))), ..Refused::new(409, "Confirm it.") });
        assert!(html.contains("Do it anyway") && html.contains("value=\"7\""), "{html}");
        assert!(html.contains("This change will block some approvals") && html.contains("autofocus"), "{html}");
        assert!(!html.contains("Not done") && !html.contains("role=\"alert\""), "a preview is no error: {html}");
    }
}
