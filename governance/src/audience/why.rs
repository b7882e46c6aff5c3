//! Explains in one line why a member was notified: "You can approve this: Deploys needs 1 more from SRE".

use crate::Timestamp;
use crate::evaluation::Missing;
use crate::event::NotificationKind;
use crate::ids::MemberId;
use crate::people::{Member, Roster};
use crate::policy::quorum::a;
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
    let own = request.requester == member;
    if own && matches!(kind, K::Decided | K::Lapsed | K::Expiring) {
        return None;
    }
    let review = request.reviews.iter().find(|review| review.by == member).map(|review| review.verdict);
    let for_them = request.reviews.iter().find(|review| review.on_behalf_of == Some(member));
    let asked = matches!(kind, K::Waiting | K::Escalated | K::Expiring) && !handled && review.is_none();
    if asked
        && request.state_at(now) == StateName::Pending
        && let Some(name) = request.names(member, roster).first()
        && let Some(need) = need(request, *name, roster)
    {
        let of = name
            .on_behalf_of()
            .map(|of| t!(notifications.for_someone, name = roster.member_name(of)))
            .unwrap_or_default();
        return Some(t!(notifications.why_can_approve, for_someone = of, need));
    }
    if let (None, Some(review), K::Decided | K::Lapsed) = (review, for_them, kind) {
        return Some(t!(notifications.why_delegate_reviewed, delegate = roster.member_name(review.by)));
    }
    let says = match (review, kind) {
        _ if own => t!(notifications.why_requester),
        (Some(Verdict::Approve), _) => t!(notifications.why_approved),
        (Some(Verdict::Reject), _) => t!(notifications.why_rejected),
        (None, K::Waiting | K::Expiring) => t!(notifications.why_asked),
        (None, K::Escalated) => t!(notifications.why_escalated),
        (None, K::Commented) => t!(notifications.why_commented),
        (None, K::Decided | K::Lapsed) => t!(notifications.why_reviewed),
    };
    Some(says.to_owned())
}

/// Describes an unmet requirement that this approval would help meet, with the policy's name. Prefers a required
/// member, team or role over a count.
fn need(request: &Request, approval: Approval, roster: &Roster) -> Option<String> {
    let person = roster.active(approval.of)?;
    let whose = if approval.is_delegated() {
        t!(notifications.missing_approval_of, name = person.name)
    } else {
        t!(notifications.missing_your_approval).to_owned()
    };
    let verdicts = request.verdicts(roster);
    let counts = |policy: &Policy| approval.eligibility(policy, request.requesters(), roster).holds();
    let open = request.enforced().map(|matched| &matched.policy).zip(&verdicts).filter(|(policy, _)| counts(policy));
    let needs = open.flat_map(|(policy, verdict)| verdict.missing.iter().map(move |missing| (policy, *missing)));
    let given = needs.filter_map(|(policy, missing)| Some((breadth(missing, person)?, policy, missing)));
    let (_, policy, missing) = given.min_by_key(|(breadth, ..)| *breadth)?;
    Some(t!(notifications.need, policy = policy.template.name, missing = more(missing, policy, person, &whose, roster)))
}

/// Ranks a requirement by roughly how many members can meet it, fewest first. Returns `None` if this member can't help
/// meet it.
fn breadth(missing: Missing, member: &Member) -> Option<u8> {
    match missing {
        Missing::User(id) => (id == member.id).then_some(0),
        Missing::Team(id) => member.teams.contains(&id).then_some(1),
        Missing::Role(id) => member.roles.contains(&id).then_some(1),
        Missing::Approvals(_) | Missing::DistinctTeams(..) => Some(2),
    }
}

/// Describes a missing requirement as a phrase that follows "needs": "1 more from SRE". `approval_text` is used if only
/// this member's approval can meet it.
fn more(missing: Missing, policy: &Policy, member: &Member, whose: &str, roster: &Roster) -> String {
    match missing {
        Missing::User(_) => whose.to_owned(),
        Missing::Team(id) => t!(notifications.missing_from_team, team = roster.team_name(id)),
        Missing::Role(id) => t!(notifications.missing_from_role, role = a(roster.role_name(id))),
        Missing::Approvals(count) => match policy.template.approvers_in_words(roster) {
            Some(approvers) if approvers == member.name => whose.to_owned(),
            Some(approvers) => t!(notifications.missing_from_approvers, count, approvers),
            None => t!(notifications.missing_approvals, count),
        },
        Missing::DistinctTeams(..) => missing.says(roster),
    }
}
