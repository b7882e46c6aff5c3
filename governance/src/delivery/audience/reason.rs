//! Explains in one line why a member was notified: "You can approve this: Deploys needs 1 more from SRE".

use crate::Timestamp;
use crate::evaluation::MissingRequirement;
use crate::event::NotificationKind;
use crate::ids::MemberId;
use crate::organization::people::{Member, Roster};
use crate::policy::quorum::with_article;
use crate::policy::{Approval, Policy};
use crate::request::{Request, StateName, Verdict};

/// Explains why a member gets a notification of this kind, based on the request's state at `now`. `handled` means that
/// the member no longer needs to act. Returns `None` if the notification already starts with "Your request".
pub fn why_notified(
    request: &Request,
    member: MemberId,
    kind: NotificationKind,
    handled: bool,
    roster: &Roster,
    now: Timestamp,
) -> Option<String> {
    use NotificationKind as K;
    let is_requester = request.requester == member;
    if is_requester && matches!(kind, K::Decided | K::Lapsed | K::Expiring) {
        return None;
    }
    let review = request.reviews.iter().find(|review| review.by == member).map(|review| review.verdict);
    let delegate_review = request.reviews.iter().find(|review| review.on_behalf_of == Some(member));
    let needs_action = kind.asks_for_approval() && !handled && review.is_none();
    if needs_action
        && request.state_at(now) == StateName::Pending
        && let Some(name) = request.review_options(member, roster).first()
        && let Some(need) = describe_unmet_requirement(request, *name, roster)
    {
        let principal = name
            .on_behalf_of()
            .map(|principal| t!(notifications.for_someone, name = roster.member_name(principal)))
            .unwrap_or_default();
        return Some(t!(notifications.why_can_approve, for_someone = principal, need));
    }
    if let (None, Some(review), K::Decided | K::Lapsed) = (review, delegate_review, kind) {
        return Some(t!(notifications.why_delegate_reviewed, delegate = roster.member_name(review.by)));
    }
    let reason = match (review, kind) {
        _ if is_requester => t!(notifications.why_requester),
        (Some(Verdict::Approve), _) => t!(notifications.why_approved),
        (Some(Verdict::Reject), _) => t!(notifications.why_rejected),
        (None, K::Waiting | K::Expiring) => t!(notifications.why_asked),
        (None, K::Escalated) => t!(notifications.why_escalated),
        (None, K::Commented) => t!(notifications.why_commented),
        (None, K::Decided) if request.enforced().any(|matched| matched.policy.template.cool_off().is_some()) => {
            t!(timing.why_can_stop)
        }
        (None, K::Decided | K::Lapsed) => t!(notifications.why_reviewed),
    };
    Some(reason.to_owned())
}

/// Describes an unmet requirement that this approval would help meet, with the policy's name. Prefers a required
/// member, team or role over a count.
fn describe_unmet_requirement(request: &Request, approval: Approval, roster: &Roster) -> Option<String> {
    let pool = request.approver_pool(roster);
    let roster = pool.roster();
    let person = roster.active(approval.of)?;
    let approval_text = if approval.is_delegated() {
        t!(notifications.missing_approval_of, name = person.name)
    } else {
        t!(notifications.missing_your_approval).to_owned()
    };
    let verdicts = request.verdicts(roster);
    let counts = |policy: &Policy| pool.eligibility(policy, approval).is_eligible();
    let open = request.enforced().map(|matched| &matched.policy).zip(&verdicts).filter(|(policy, _)| counts(policy));
    let needs = open.flat_map(|(policy, verdict)| verdict.missing.iter().map(move |missing| (policy, *missing)));
    let candidates = needs.filter_map(|(policy, missing)| Some((requirement_rank(missing, person)?, policy, missing)));
    let (_, policy, missing) = candidates.min_by_key(|(breadth, ..)| *breadth)?;
    Some(t!(
        notifications.need,
        policy = policy.template.name,
        missing = describe_missing(missing, policy, person, &approval_text, roster)
    ))
}

/// Ranks a requirement by roughly how many members can meet it, fewest first. Returns `None` if this member can't help
/// meet it.
fn requirement_rank(missing: MissingRequirement, member: &Member) -> Option<u8> {
    match missing {
        MissingRequirement::User(id) => (id == member.id).then_some(0),
        MissingRequirement::Team(id) => member.teams.contains(&id).then_some(1),
        MissingRequirement::Role(id) => member.roles.contains(&id).then_some(1),
        MissingRequirement::Approvals(_) | MissingRequirement::DistinctTeams(..) => Some(2),
    }
}

/// Describes a missing requirement as a phrase that follows "needs": "1 more from SRE". `approval_text` is used if only
/// this member's approval can meet it.
fn describe_missing(
    missing: MissingRequirement,
    policy: &Policy,
    member: &Member,
    approval_text: &str,
    roster: &Roster,
) -> String {
    match missing {
        MissingRequirement::User(_) => approval_text.to_owned(),
        MissingRequirement::Team(id) => t!(notifications.missing_from_team, team = roster.team_name(id)),
        MissingRequirement::Role(id) => t!(notifications.missing_from_role, role = with_article(roster.role_name(id))),
        MissingRequirement::Approvals(count) => match policy.template.describe_approvers(roster) {
            Some(approvers) if approvers == member.name => approval_text.to_owned(),
            Some(approvers) => t!(notifications.missing_from_approvers, count, approvers),
            None => t!(notifications.missing_approvals, count),
        },
        MissingRequirement::DistinctTeams(..) => missing.describe(roster),
    }
}
