//! Groups policies that are missing the same approvals, for display.

/// Missing approvals, and the names of the policies that require them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupedNeed {
    /// A description such as "2 approvals, including 1 from SRE".
    pub missing: String,
    pub policies: Vec<String>,
}

impl GroupedNeed {
    /// Groups (policy name, missing approvals) pairs by their missing approvals, preserving order. Skips satisfied
    /// policies.
    pub fn from_policies<'a>(policies: impl IntoIterator<Item = (&'a str, Option<String>)>) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for (name, missing) in policies {
            let Some(missing) = missing else { continue };
            match all.iter_mut().find(|need| need.missing == missing) {
                Some(same) => same.policies.push(name.to_owned()),
                None => all.push(Self { missing, policies: vec![name.to_owned()] }),
            }
        }
        all
    }

    /// Formats one line per group: "1 approval (Off-Hours Change Gate)", "2 approvals, including 1 from SRE (Production
    /// Deploy Gate)". Omits the policy names if there is only one group.
    pub fn format_lines(all: &[Self]) -> Vec<String> {
        match all {
            [same] => vec![same.missing.clone()],
            all => all
                .iter()
                .map(|Self { missing, policies }| format!("{missing} ({})", policies.join(t!(evaluation.spaced_and))))
                .collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SRE: &str = "2 approvals, including 1 from SRE";

    fn render(policies: &[(&str, Option<&str>)]) -> String {
        let each = policies.iter().map(|(name, missing)| (*name, missing.map(str::to_owned)));
        GroupedNeed::format_lines(&GroupedNeed::from_policies(each)).join(" · ")
    }

    #[test]
    fn policies_are_named_if_their_needs_differ() {
        assert_eq!(
            render(&[("Off-Hours", Some("1 approval")), ("Deploys", Some(SRE))]),
            "1 approval (Off-Hours) · 2 approvals, including 1 from SRE (Deploys)"
        );
        assert_eq!(
            render(&[("A", Some("1 approval")), ("B", Some("2 approvals")), ("C", Some("1 approval"))]),
            "1 approval (A and C) · 2 approvals (B)"
        );
    }

    #[test]
    fn policies_are_not_named_if_their_needs_are_equal() {
        assert_eq!(render(&[("Deploys", Some(SRE))]), SRE);
        assert_eq!(render(&[("A", Some("1 approval")), ("B", Some("1 approval")), ("C", None)]), "1 approval");
        assert_eq!(render(&[("A", None)]), "");
    }
}
