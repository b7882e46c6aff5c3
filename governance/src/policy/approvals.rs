//! Describes how many approvals are needed and from whom, without counting anyone twice.

use crate::support::list::join_with_conjunction;

/// The approvals that are needed. One approval can meet several of these requirements (docs/reference/rules.md, section 5).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NeededApprovals {
    /// The minimum number of approvals.
    pub count: usize,
    /// The minimum number of distinct teams.
    pub teams: usize,
    /// Whether `teams` is in addition to teams that have already approved.
    pub more_teams: bool,
    /// The teams that must each give one approval.
    pub required_teams: Vec<String>,
    /// The roles that must each give one approval, with their articles: "a tech-lead".
    pub required_roles: Vec<String>,
    /// The people who must each approve.
    pub required_people: Vec<String>,
    /// A description of the eligible approvers: "SRE or Ana". `None` means everyone who can review requests.
    pub approvers: Option<String>,
}

impl NeededApprovals {
    /// Returns a phrase such as "2 approvals, including 1 from SRE" or "approval from SRE and Ana". `None` if no
    /// approval is needed.
    pub fn phrase(&self) -> Option<String> {
        let (people, approvers) = (self.required_people.len(), self.approvers.as_ref());
        let required = [&self.required_teams, &self.required_roles, &self.required_people];
        let mut required: Vec<String> = required.into_iter().flatten().cloned().collect();
        // No one from a required team has approved yet, so that team's approval also adds a distinct team.
        let teams = if self.teams == 1 && !self.required_teams.is_empty() { 0 } else { self.teams };
        let team = match (teams, self.more_teams) {
            (0, _) => None,
            (1, false) => Some(t!(policy.member_of_any_team).to_owned()),
            (1, true) => Some(t!(policy.another_team).to_owned()),
            (_, false) => Some(t!(policy.different_teams, count = teams)),
            (_, true) => Some(t!(policy.more_teams, count = teams)),
        };

        // Omit the number if the names are enough, because one person can be in a team and also hold a role.
        if !required.is_empty() && self.count <= people.max(1) && teams <= 1 {
            required.extend(team);
            return Some(t!(
                policy.approval_from,
                count = required.len(),
                approvers = join_with_conjunction(&required, t!(policy.and))
            ));
        }
        let total = self.count.max(teams).max(people);
        if total == 0 {
            return None;
        }
        let all_from_teams = teams == total || (teams > 1 && !self.more_teams);
        let (all_from, some_from) = if all_from_teams { (team, None) } else { (None, team) };
        let from: Vec<String> = approvers
            .cloned()
            .into_iter()
            .chain(all_from)
            .map(|who| t!(policy.from_approvers, approvers = who))
            .collect();

        required.retain(|who| Some(who) != approvers);
        let mut named = required.len();
        let mut some: Vec<String> = required.iter().map(|who| t!(policy.one_from, approver = who)).collect();
        if let Some(team) = some_from {
            named += teams;
            some.insert(0, t!(policy.some_from_teams, count = teams, teams = team));
        }
        let approvals = if named > total {
            t!(policy.approvals_or_more, count = total)
        } else {
            t!(policy.approvals, count = total)
        };
        let including = if some.is_empty() {
            String::new()
        } else {
            t!(policy.including, approvals = join_with_conjunction(&some, t!(policy.and)))
        };
        Some(format!("{approvals}{}{including}", from.join(",")))
    }

    /// Summarizes what several policies need together, short enough for a list row: "2 more: SRE and security".
    /// `people` is the minimum number of members who must still approve. See [`Self::phrase`] for the full text.
    pub fn summarize<'a>(policies: impl IntoIterator<Item = &'a Self>, people: usize) -> String {
        Self::summarize_after(policies, people, 0)
    }

    /// Like [`Self::summarize`], for a request that already has `given` approvals: "2 more, including SRE".
    pub fn summarize_after<'a>(policies: impl IntoIterator<Item = &'a Self>, people: usize, given: usize) -> String {
        let policies: Vec<&Self> = policies.into_iter().collect();
        let sources = Self::merged_sources(&policies);
        let (mut teams, mut more_teams) = (0, false);
        for needed in policies {
            if needed.teams > teams {
                (teams, more_teams) = (needed.teams, needed.more_teams);
            }
        }
        let total: usize = sources.iter().map(|(_, count)| count).sum();
        let once = sources.iter().all(|(_, count)| *count == 1);
        let names: Vec<String> = sources.iter().map(|(name, _)| (*name).to_owned()).collect();
        let counted: Vec<String> = sources.iter().map(|(name, count)| t!(policy.count_from, count, name)).collect();
        let (names, counted) =
            (join_with_conjunction(&names, t!(policy.and)), join_with_conjunction(&counted, t!(policy.and)));
        match sources.len() {
            0 if teams > 1 && more_teams => t!(policy.more_from_other_teams, count = people.max(teams), teams),
            0 if teams > 1 => t!(policy.more_from_different_teams, count = people.max(teams), teams),
            0 => t!(policy.more, count = people),
            // One person can meet several of these requirements, so a total would overstate the need.
            _ if total > people && once => {
                let each: Vec<String> = sources.iter().map(|(name, _)| t!(policy.from_source, name)).collect();
                t!(policy.approval_from_each, sources = join_with_conjunction(&each, t!(policy.and)))
            }
            _ if total > people => counted,
            1 if total == people => t!(policy.more_from, count = people, names),
            _ if total == people && once => t!(policy.more_one_each, count = people, names),
            _ => {
                let approvals = if once { names } else { counted };
                match given {
                    0 => t!(policy.approvals_including, count = people, approvals),
                    _ => t!(policy.more_including, count = people, approvals),
                }
            }
        }
    }

    /// Returns "SRE and security" if one approval from each of them is all that is missing.
    pub fn awaited(policies: &[&Self], people: usize) -> Option<String> {
        let sources = Self::merged_sources(policies);
        let is_one_each = people > 0 && sources.len() == people && sources.iter().all(|(_, count)| *count == 1);
        let names: Vec<String> = sources.iter().map(|(name, _)| (*name).to_owned()).collect();
        is_one_each.then(|| join_with_conjunction(&names, t!(policy.and)))
    }

    /// Whether any approvers will do.
    pub(crate) fn is_only_a_count(&self) -> bool {
        self.teams <= 1 && self.sources().is_empty()
    }

    fn merged_sources<'a>(policies: &[&'a Self]) -> Vec<(&'a str, usize)> {
        let mut sources: Vec<(&str, usize)> = Vec::new();
        for (name, count) in policies.iter().flat_map(|needed| needed.sources()) {
            match sources.iter_mut().find(|(known, _)| *known == name) {
                Some((_, most)) => *most = count.max(*most),
                None => sources.push((name, count)),
            }
        }
        sources
    }

    /// Returns the names of the required approvers, each with their number of approvals.
    fn sources(&self) -> Vec<(&str, usize)> {
        let required = [&self.required_teams, &self.required_roles, &self.required_people];
        let mut sources: Vec<(&str, usize)> = required.into_iter().flatten().map(|name| (name.as_str(), 1)).collect();
        if let Some(approvers) = self.approvers.as_deref() {
            let others = self.count.saturating_sub(sources.len());
            if sources.is_empty() && others > 0 {
                sources.push((approvers, others));
            } else if let Some((_, count)) = sources.iter_mut().find(|(name, _)| *name == approvers) {
                *count += others;
            }
        }
        if self.teams == 1 && self.required_teams.is_empty() {
            sources.push((if self.more_teams { t!(policy.another_team) } else { t!(policy.any_team) }, 1));
        }
        sources
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The names of the required teams, roles and people.
    type RequiredNames = [&'static [&'static str]; 3];

    fn needed(count: usize, teams: usize, required: [&[&str]; 3]) -> NeededApprovals {
        let [required_teams, required_roles, required_people] =
            required.map(|names| names.iter().map(|name| (*name).to_owned()).collect());
        NeededApprovals { count, teams, required_teams, required_roles, required_people, ..NeededApprovals::default() }
    }

    #[test]
    fn a_quorum_counts_no_one_twice() {
        let table: [(usize, usize, RequiredNames, Option<&str>); 21] = [
            (0, 0, [&[], &[], &[]], None),
            (1, 0, [&[], &[], &[]], Some("1 approval")),
            (2, 0, [&[], &[], &[]], Some("2 approvals")),
            // Distinct teams.
            (1, 1, [&[], &[], &[]], Some("1 approval from a member of any team")),
            (2, 1, [&[], &[], &[]], Some("2 approvals, including 1 from a member of any team")),
            (0, 2, [&[], &[], &[]], Some("2 approvals from 2 different teams")),
            (3, 2, [&[], &[], &[]], Some("3 approvals from 2 different teams")),
            // One approval is enough if it comes from a person who meets all the requirements.
            (1, 0, [&["SRE"], &[], &[]], Some("1 approval from SRE")),
            (0, 1, [&["SRE"], &[], &[]], Some("1 approval from SRE")),
            (1, 0, [&["SRE", "Security"], &[], &[]], Some("approval from SRE and Security")),
            (1, 0, [&["SRE"], &["a tech-lead"], &["Ana"]], Some("approval from SRE, a tech-lead and Ana")),
            (1, 1, [&[], &["a tech-lead"], &[]], Some("approval from a tech-lead and a member of any team")),
            // Each required person adds one approval.
            (2, 0, [&[], &[], &["Ana", "Bo"]], Some("approval from Ana and Bo")),
            (3, 0, [&[], &[], &["Ana", "Bo"]], Some("3 approvals, including 1 from Ana and 1 from Bo")),
            (
                1,
                2,
                [&[], &[], &["Ana", "Bo", "Cy"]],
                Some("3 approvals from 2 different teams, including 1 from Ana, 1 from Bo and 1 from Cy"),
            ),
            // More approvals are needed than there are named approvers.
            (2, 0, [&["SRE"], &[], &[]], Some("2 approvals, including 1 from SRE")),
            (2, 1, [&["SRE"], &[], &[]], Some("2 approvals, including 1 from SRE")),
            (2, 0, [&["SRE"], &["a tech-lead"], &[]], Some("2 approvals, including 1 from SRE and 1 from a tech-lead")),
            (2, 2, [&["SRE"], &[], &[]], Some("2 approvals from 2 different teams, including 1 from SRE")),
            (1, 2, [&["SRE"], &[], &[]], Some("2 approvals from 2 different teams, including 1 from SRE")),
            // Two people are enough only if one of them is in two of the teams.
            (
                2,
                0,
                [&["Data", "SRE", "Web"], &[], &[]],
                Some("2 or more approvals, including 1 from Data, 1 from SRE and 1 from Web"),
            ),
        ];
        for (count, teams, required, expected) in table {
            assert_eq!(needed(count, teams, required).phrase().as_deref(), expected, "{count} {teams} {required:?}");
        }
    }

    #[test]
    fn teams_are_described_as_additional_after_some_approvals() {
        let table: [(usize, usize, [&[&str]; 3], &str); 7] = [
            (0, 1, [&[], &[], &[]], "1 approval from another team"),
            (1, 2, [&[], &[], &[]], "2 approvals from 2 more teams"),
            (2, 1, [&[], &[], &[]], "2 approvals, including 1 from another team"),
            (3, 2, [&[], &[], &[]], "3 approvals, including 2 from 2 more teams"),
            (1, 1, [&["SRE"], &["a tech-lead"], &[]], "approval from SRE and a tech-lead"),
            (1, 1, [&[], &["a tech-lead"], &[]], "approval from a tech-lead and another team"),
            (2, 2, [&["SRE"], &[], &[]], "2 approvals from 2 more teams, including 1 from SRE"),
        ];
        for (count, teams, required, expected) in table {
            let needed = NeededApprovals { more_teams: true, ..needed(count, teams, required) };
            assert_eq!(needed.phrase().unwrap(), expected, "{count} {teams} {required:?}");
        }
    }

    #[test]
    fn summary_combines_the_needs_of_all_policies() {
        let sre = needed(2, 0, [&["SRE"], &[], &[]]);
        let security = needed(2, 0, [&["security"], &[], &[]]);
        let one = needed(1, 0, [&[], &[], &[]]);
        let only = |count, approvers: &str| NeededApprovals {
            approvers: Some(approvers.to_owned()),
            ..needed(count, 0, [&[], &[], &[]])
        };
        let both = needed(1, 0, [&["SRE"], &["a tech-lead"], &[]]);
        let more_teams = |teams| NeededApprovals { more_teams: true, ..needed(0, teams, [&[], &[], &[]]) };
        let all_from_sre = NeededApprovals { approvers: Some("SRE".to_owned()), ..sre.clone() };
        let table: [(&[NeededApprovals], usize, &str); 14] = [
            (std::slice::from_ref(&one), 1, "1 more"),
            (&[sre.clone(), security.clone()], 2, "2 more: SRE and security"),
            (&[sre.clone(), sre.clone()], 2, "2 approvals, including SRE"),
            (&[one.clone(), needed(1, 0, [&["security"], &[], &[]])], 1, "1 more from security"),
            (&[sre.clone(), security.clone(), one.clone()], 3, "3 approvals, including SRE and security"),
            // One person can be in SRE and a tech-lead.
            (&[both], 1, "approval from SRE and from a tech-lead"),
            (&[only(1, "SRE or Ana")], 1, "1 more from SRE or Ana"),
            (&[only(2, "SRE")], 2, "2 more from SRE"),
            (&[all_from_sre], 2, "2 more from SRE"),
            (&[only(2, "SRE"), security], 3, "3 approvals, including 2 from SRE and 1 from security"),
            (&[only(2, "SRE"), only(2, "security")], 2, "2 from SRE and 2 from security"),
            (&[more_teams(1)], 1, "1 more from another team"),
            (&[more_teams(2)], 1, "2 more from 2 other teams"),
            (&[needed(3, 2, [&[], &[], &[]])], 3, "3 more from 2 different teams"),
        ];
        for (policies, people, expected) in table {
            assert_eq!(NeededApprovals::summarize(policies, people), expected, "{policies:?}");
        }
        assert_eq!(NeededApprovals::summarize_after([&sre], 2, 1), "2 more, including SRE");
    }

    #[test]
    fn approvers_are_named_if_the_policy_restricts_them() {
        let table: [(usize, usize, RequiredNames, &str, &str); 6] = [
            (1, 0, [&[], &[], &[]], "SRE", "1 approval from SRE"),
            (2, 2, [&[], &[], &[]], "SRE or Web", "2 approvals from SRE or Web, from 2 different teams"),
            (2, 0, [&["SRE"], &[], &[]], "SRE or Web", "2 approvals from SRE or Web, including 1 from SRE"),
            (2, 0, [&["SRE"], &[], &[]], "SRE", "2 approvals from SRE"),
            (1, 0, [&["SRE"], &[], &[]], "SRE or Web", "1 approval from SRE"),
            (1, 0, [&["SRE", "Web"], &[], &[]], "SRE or Web", "approval from SRE and Web"),
        ];
        for (count, teams, required, approvers, expected) in table {
            let needed = NeededApprovals { approvers: Some(approvers.to_owned()), ..needed(count, teams, required) };
            assert_eq!(needed.phrase().unwrap(), expected, "{count} {teams} {required:?}");
        }
    }
}
