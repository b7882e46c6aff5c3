//! Shows why each policy applies to a request, and its approval progress.

use governance::Violation;
use governance::evaluation::{Finding, Rule};
use governance::policy::Scope;
use governance::support::letters::capital;
use governance::support::list::join_with_or;
use governance::wire::Ref;
use governance::wire::delegations::Absence;
use governance::wire::requests::{BindingRef, FinishView, PolicyProgress};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use super::progress::approval_counts;
use super::suggested_approvers::SuggestedApproversLine;
use super::timing::violation_sentence;
use crate::kit::{Badge, Glyph, Icon, Tone, VisuallyHidden};

/// Approvers beyond this number are shown only as a count, such as "and 4 more".
const MAX_LISTED_NAMES: usize = 6;

/// A change to a whole policy file can need hundreds of policies. Those beyond this number are only named.
const MAX_EXPLAINED_POLICIES: usize = 15;

/// Lists the enforced policies, followed by the policies in observe mode.
#[component]
pub fn PolicyList(
    mut policies: Vec<PolicyProgress>,
    /// Policies in observe mode, which would have required approval if they were enforced.
    observed: Vec<PolicyProgress>,
    /// The violations with which those would have refused the request instead.
    #[prop(optional)]
    refusals: Vec<Violation>,
    /// Whether the request is still pending.
    pending: bool,
    /// Whether a break-glass session bypassed the policies.
    #[prop(optional)]
    bypassed: bool,
    /// The approvers whose approvals would complete the request.
    #[prop(optional_no_strip)]
    finish: Option<FinishView>,
) -> impl IntoView {
    if policies.is_empty() && observed.is_empty() {
        return view! { <p>{t!(request.no_policy_text)}</p> }.into_any();
    }
    let others = (policies.len() > MAX_EXPLAINED_POLICIES).then(|| {
        policies.sort_by_key(|policy| (policy.satisfied, !policy.eligible.is_empty()));
        other_policies(&policies.split_off(MAX_EXPLAINED_POLICIES))
    });
    let enforced =
        policies.into_iter().map(|policy| view! { <EnforcedPolicy policy pending bypassed /> }).collect_view();
    let observed = observed.iter().map(|policy| observed_policy(policy, &refusals)).collect_view();
    let finish = finish.map(|finish| view! { <div class="policy"><SuggestedApproversLine finish /></div> });
    view! { <div>{finish} {enforced} {others} {observed}</div> }.into_any()
}

fn other_policies(policies: &[PolicyProgress]) -> AnyView {
    let line = |policy: &PolicyProgress| {
        let (done, total) = approval_counts(policy);
        let progress =
            if policy.satisfied { t!(request.policy_satisfied).to_owned() } else { t!(request.progress, done, total) };
        let href = format!("/approval-policies/{}", policy.id);
        view! { <li><a class="link" href=href>{reveal_hidden(&policy.name).0}</a>{format!(" · {progress}")}</li> }
    };
    view! {
        <div class="policy">
            <p class="font-medium">{t!(request.more_policies, count = policies.len())}</p>
            <ul class="policy-why">{policies.iter().map(line).collect_view()}</ul>
        </div>
    }
    .into_any()
}

/// Shows one enforced policy with its requirements and eligible approvers.
#[component]
pub fn EnforcedPolicy(
    policy: PolicyProgress,
    /// Whether the request is still pending.
    pending: bool,
    /// Whether a break-glass session bypassed the policy.
    #[prop(optional)]
    bypassed: bool,
) -> impl IntoView {
    let has_its_approvals = policy.satisfied && approval_counts(&policy).1 > 0;
    let badge = if bypassed && !has_its_approvals {
        view! { <Badge tone=Tone::Hazard icon=Glyph::Siren>{t!(request.policy_skipped)}</Badge> }.into_any()
    } else if policy.satisfied {
        view! { <Badge tone=Tone::Ok icon=Glyph::Check>{t!(request.policy_satisfied)}</Badge> }.into_any()
    } else if let Some(stage) = policy.waits_for_stage.filter(|_| pending) {
        view! { <Badge icon=Glyph::Hourglass>{t!(timing.waits_for_stage, stage)}</Badge> }.into_any()
    } else {
        let tone = if pending { Tone::Accent } else { Tone::Neutral };
        let (done, total) = approval_counts(&policy);
        view! { <Badge tone icon=Glyph::Clock>{t!(request.progress, done, total)}</Badge> }.into_any()
    };
    let open = pending && !policy.satisfied;
    let requirements = policy.finding.because.iter().filter(|finding| finding.rule != Rule::Quorum);
    let requirements = requirements.map(|finding| requirement_item(finding, open)).collect_view();
    let history =
        policy.history().map(|line| view! { <p class="policy-why">{reveal_hidden(line).0}</p> }).collect_view();
    let who = open.then(|| describe_eligible_approvers(&policy.eligible));
    let stuck = if open { policy.infeasible.clone() } else { Vec::new() };
    let away = if open { policy.away.clone() } else { Vec::new() };
    let uncounted = if policy.satisfied || bypassed { Vec::new() } else { policy.uncounted.clone() };
    view! {
        <div class="policy">
            {policy_header(&policy, badge)}
            <p class="policy-why">{describe_applicability(&policy)}</p>
            <ul class="requirements">
                {requirements}
                {stuck.into_iter().map(|reason| view! {
                    <li class="requirement requirement-blocked">
                        <Icon glyph=Glyph::TriangleAlert class="icon-sm" />
                        <span>{rich!(request.not_enough_approvers, reason)}</span>
                    </li>
                }).collect_view()}
            </ul>
            {history}
            {uncounted.into_iter().map(|approval| view! {
                <p class="policy-why">{t!(request.approval_not_counted, name = reveal_hidden(&approval.by.name).0, reason = reveal_hidden(&approval.reason).0)}</p>
            }).collect_view()}
            {who.map(|who| view! { <p class="policy-why">{who}</p> })}
            {absence_lines(&away)}
        </div>
    }
}

/// Shows one policy in observe mode, with its refusals, or else the approvals that it would have required.
fn observed_policy(policy: &PolicyProgress, all_refusals: &[Violation]) -> AnyView {
    let badge = view! { <Badge icon=Glyph::Eye>{t!(request.test_mode)}</Badge> }.into_any();
    let why = describe_applicability(policy);
    let own = all_refusals.iter().filter(|violation| violation.policy.as_ref() == Some(&policy.name));
    let refusals = Vec::from_iter(own.map(violation_sentence));

    let prediction = if refusals.is_empty() {
        let verdict = match policy.missing.first() {
            None => t!(request.has_enough_approvals).to_owned(),
            Some(missing) => t!(request.would_need, missing),
        };
        view! { <p class="policy-why">{rich!(request.would_have_required, why, verdict)}</p> }.into_any()
    } else {
        view! {
            <p class="font-medium">{t!(request.would_have_refused)}</p>
            {refusals.into_iter().map(|refusal| view! { <p>{refusal}</p> }).collect_view()}
            <p class="policy-why">{why}</p>
        }
        .into_any()
    };
    view! { <div class="policy">{policy_header(policy, badge)} {prediction}</div> }.into_any()
}

fn policy_header(policy: &PolicyProgress, badge: AnyView) -> impl IntoView + use<> {
    view! {
        <div class="policy-head">
            <div>
                <a class="policy-name" href=format!("/approval-policies/{}", policy.id)>{policy.name.clone()}</a>
                <span class="policy-why">{t!(request.policy_version, version = policy.version)}</span>
                {policy.stage.map(|stage| view! { <span class="policy-why">" · " {t!(timing.stage, stage)}</span> })}
            </div>
            {badge}
        </div>
    }
}

/// Explains why a policy applies: "Bound to environment api / production. Applies from 18:00 to 09:00 (UTC)."
fn describe_applicability(policy: &PolicyProgress) -> String {
    let place = |binding: &BindingRef| match binding.level {
        Scope::Organization => t!(request.the_organization).to_owned(),
        level => format!("{level} {}", binding.name),
    };
    let bound = policy.bindings.iter().map(place).collect::<Vec<_>>().join(t!(request.places_separator));
    let when = match policy.conditions.as_str() {
        "always" => t!(request.always_applies).to_owned(),
        conditions => t!(request.applies_when, conditions),
    };
    let when = policy.applies_because.iter().fold(when, |when, reason| format!("{when} ({reason})"));
    t!(request.bound_to, places = bound, when)
}

fn requirement_item(finding: &Finding, is_pending: bool) -> AnyView {
    let (class, glyph, word) = match (finding.holds, is_pending) {
        (true, _) => ("requirement requirement-met", Glyph::CircleCheck, t!(request.requirement_met)),
        (false, true) => ("requirement", Glyph::CircleDashed, t!(request.requirement_missing)),
        (false, false) => ("requirement", Glyph::Circle, t!(request.requirement_not_met)),
    };
    // Drop the redundant second half of "0 of 2 approvals: needs 2 approvals".
    let text = match finding.rule {
        Rule::MinApprovals => finding.description.split(':').next().unwrap_or_default().to_owned(),
        Rule::MinDistinctTeams => capital(finding.description.split(':').next().unwrap_or_default()),
        _ => finding.description.clone(),
    };
    view! {
        <li class=class>
            <Icon glyph class="icon-sm" />
            <span><VisuallyHidden>{word}</VisuallyHidden>{text}</span>
        </li>
    }
    .into_any()
}

/// Lists the eligible approvers who are away, and their delegates.
pub fn absence_lines(away: &[Absence]) -> AnyView {
    let line = |absence: &Absence| view! { <p class="policy-why">{reveal_hidden(&absence.describe()).0}</p> };
    away.iter().map(line).collect_view().into_any()
}

/// Returns a sentence such as "Ana, Bo or Cy can approve."
fn describe_eligible_approvers(eligible: &[Ref]) -> String {
    let names: Vec<&str> = eligible.iter().map(|member| member.name.as_str()).collect();
    match names.as_slice() {
        [] => t!(request.no_approvers).to_owned(),
        few if few.len() <= MAX_LISTED_NAMES => t!(request.few_approvers, names = join_with_or(few)),
        names => t!(
            request.many_approvers,
            names = names[..MAX_LISTED_NAMES].join(", "),
            count = names.len() - MAX_LISTED_NAMES
        ),
    }
}
