//! How long a request waited for each team: from when the team was asked until its first answer, or until the request
//! stopped waiting.

use super::history::FinishedWait;
use crate::ids::{MemberId, TeamId};
use crate::organization::people::Roster;
use crate::policy::Policy;
use crate::reporting::evidence::QuorumSnapshot;
use crate::request::Request;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TeamWait {
    pub seconds: u64,
    pub has_answered: bool,
}

/// The teams that one policy asked, and when, in seconds since the opening.
struct Question {
    at: u64,
    teams: BTreeSet<TeamId>,
}

impl FinishedWait {
    /// Adds the wait for each team. Approvers count for their teams of that time, if the request has a `snapshot`.
    #[must_use]
    pub fn with_teams(mut self, request: &Request, snapshot: Option<&QuorumSnapshot>, today: &Roster) -> Self {
        let then = snapshot.map(|snapshot| snapshot.roster(request, today));
        let teams_of = |id: MemberId| {
            let member = then.as_ref().and_then(|then| then.active(id)).or_else(|| today.member(id));
            member.map(|member| member.teams.clone()).unwrap_or_default()
        };
        let insiders =
            snapshot.map_or_else(|| today.insiders_of(&request.access_scope()), |then| then.insiders.clone());
        let granted = BTreeSet::from_iter(insiders.0.iter().flatten().copied());
        let policies = request.enforced().map(|matched| &matched.policy);
        let roster = then.as_ref().unwrap_or(today);
        let mut questions =
            Vec::from_iter(policies.filter_map(|policy| self.question(policy, request, roster, &granted)));

        // A policy can also ask people by name or by role. Their teams count from the stage in which they answered.
        let answers = Vec::from_iter(self.answers.iter().map(|(member, at)| (teams_of(*member), *at)));
        let unnamed = answers.iter().filter(|(teams, _)| questions.iter().all(|asked| asked.teams.is_disjoint(teams)));
        let unnamed = Vec::from_iter(unnamed.map(|(teams, answered)| {
            let stages = questions.iter().map(|question| question.at);
            Question { at: stages.filter(|at| at < answered).max().unwrap_or_default(), teams: teams.clone() }
        }));
        questions.extend(unnamed);
        questions.sort_by_key(|question| question.at);

        let mut waits = BTreeMap::new();
        for Question { at: asked, teams } in questions {
            for team in teams {
                let answer = answers.iter().find(|(teams, _)| teams.contains(&team)).map(|(_, at)| *at);
                let seconds = answer.unwrap_or(self.seconds).saturating_sub(asked);
                waits.entry(team).or_insert(TeamWait { seconds, has_answered: answer.is_some() });
            }
        }
        self.teams = waits;
        self
    }

    /// Returns `None` if the policy asked no one, as when its stage never opened. `granted` has the teams of a restricted
    /// target, which approve unless the policy names others.
    fn question(
        &self,
        policy: &Policy,
        request: &Request,
        roster: &Roster,
        granted: &BTreeSet<TeamId>,
    ) -> Option<Question> {
        let template = &policy.template;
        if template.quorum.asks_for_nothing() {
            return None;
        }
        let asked = if template.stage.is_some() { request.asked_since(policy, roster)? } else { request.opened_at };
        let mut teams = BTreeSet::from_iter(template.named_teams().copied());
        if template.approvers.is_none() {
            teams.extend(granted);
        }
        let at = u64::try_from((asked - request.opened_at).num_seconds()).unwrap_or_default();
        (at <= self.seconds).then_some(Question { at, teams })
    }
}
