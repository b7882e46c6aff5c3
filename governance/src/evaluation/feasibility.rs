//! Whether the present members could satisfy a policy at all (docs/rules.md, section 5).
//!
//! More approvals never un-satisfy a policy, so the question has an exact and short answer: let
//! everyone who is eligible approve, and see what is still missing. That holds for several
//! policies together as well: they can all be satisfied exactly when each of them can.

use super::supply::Supply;
use crate::ids::MemberId;
use crate::memo::Asked;
use crate::names::sort_key;
use crate::people::{Permission, Requesters, Roster};
use crate::policy::Policy;
use crate::policy::approvers::eligibility;
use std::collections::BTreeMap;

/// Whether a policy can be satisfied, and if not the smallest reasons why not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feasibility {
    pub feasible: bool,
    /// "needs 1 more member of SRE"; empty when feasible.
    pub reasons: Vec<String>,
}

/// Decides it for a request by `requester`, or for requests in general when `None`. Takes at most
/// members × memberships steps, and once for each roster.
pub fn feasibility(policy: &Policy, requester: impl Into<Requesters>, roster: &Roster) -> Feasibility {
    // Only an eligible requester makes a difference.
    let requester = roster.counted_requesters(requester).filter(|id| eligibility(policy, id, None, roster).holds());
    let work = || Supply::new(policy, roster).reasons(requester);
    let question = (policy.id, policy.version, Asked::Reasons(requester));
    let reasons = roster.memos().outlooks.recall(question, policy, work).to_vec();
    Feasibility { feasible: reasons.is_empty(), reasons }
}

/// The members who may open requests and whose requests nobody could finish, with the reasons.
///
/// Exact over every possible requester: only an eligible one is missed by the policy, and for the
/// distinct teams only one who stands for a team in a best assignment, of whom there are at most
/// as many as teams. Takes at most teams × members × memberships steps.
pub fn for_every_requester(policy: &Policy, roster: &Roster) -> Vec<(MemberId, Vec<String>)> {
    newly_impossible(&Supply::new(policy, roster), roster, |_| true)
}

/// The same for those requesters whom `among` admits.
pub(crate) fn newly_impossible(
    supply: &Supply<'_>,
    roster: &Roster,
    among: impl Fn(MemberId) -> bool,
) -> Vec<(MemberId, Vec<String>)> {
    let in_general = supply.reasons(None);
    let openers = roster.members().map(|member| member.id).filter(|id| roster.may(*id, Permission::RequestsOpen));
    let reasons = |id: MemberId| {
        let reasons = if supply.leaves_nobody_out(id) { in_general.clone() } else { supply.reasons(Some(id)) };
        (id, reasons)
    };
    openers.filter(|id| among(*id)).map(reasons).filter(|(_, reasons)| !reasons.is_empty()).collect()
}

/// What of a policy nobody could finish, over every possible requester.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outlook {
    /// Why nobody could finish it whoever asks; empty when somebody could.
    pub infeasible: Vec<String>,
    /// A sentence for those requesters who would wait in vain although others would not; empty
    /// where nobody's requests could be finished.
    pub in_vain: Vec<String>,
}

/// Looks at a policy for requests in general, and then for every possible requester. Takes as long as
/// [`for_every_requester`].
pub fn outlook(policy: &Policy, roster: &Roster) -> Outlook {
    let infeasible = feasibility(policy, None, roster).reasons;
    if !infeasible.is_empty() {
        return Outlook { infeasible, in_vain: Vec::new() };
    }
    let work = || in_vain(&for_every_requester(policy, roster), roster);
    let question = (policy.id, policy.version, Asked::InVain);
    Outlook { infeasible, in_vain: roster.memos().outlooks.recall(question, policy, work).to_vec() }
}

/// "Requests from Ana or Bo can't be approved: needs 1 more member of SRE", one sentence for all who share their
/// reasons.
pub(crate) fn in_vain(requesters: &[(MemberId, Vec<String>)], roster: &Roster) -> Vec<String> {
    let mut by_reasons: BTreeMap<&[String], Vec<&str>> = BTreeMap::new();
    for (id, reasons) in requesters {
        by_reasons.entry(reasons).or_default().push(roster.member_name(*id));
    }
    let sentence = |(reasons, mut names): (&[String], Vec<&str>)| {
        names.sort_by_cached_key(|name| sort_key(name));
        let who = match names.as_slice() {
            [one] => (*one).to_owned(),
            [one, two] => t!(evaluation.one_or_other, first = one, second = two),
            [one, two, three] => t!(evaluation.three_requesters, first = one, second = two, third = three),
            [one, two, rest @ ..] => t!(evaluation.many_requesters, first = one, second = two, count = rest.len()),
            [] => t!(evaluation.any_requester).to_owned(),
        };
        t!(evaluation.requests_infeasible, requesters = who, reasons = reasons.join("; "))
    };
    by_reasons.into_iter().map(sentence).collect()
}
