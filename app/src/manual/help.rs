//! Maps application pages to their help pages in the manual.

/// Pairs of path prefix and manual page. The first matching prefix wins.
const HELP_PAGES: &[(&str, &str)] = &[
    ("/", "/docs/getting-started#set-up-your-organization"),
    ("/approvals/restore", "/docs/backups#restore"),
    ("/approvals", "/docs/approving"),
    ("/requests/new", "/docs/concepts"),
    ("/requests/access", "/docs/kubernetes#access-for-a-limited-time"),
    ("/approval-policies", "/docs/policies"),
    ("/schedules", "/docs/schedules"),
    ("/calendar", "/docs/schedules"),
    ("/simulator", "/docs/protection#try-a-policy"),
    ("/environments", "/docs/protection#see-what-is-protected"),
    ("/resources", "/docs/protection#see-what-is-protected"),
    ("/break-glass", "/docs/break-glass"),
    ("/audit", "/docs/audit"),
    ("/insights", "/docs/insights"),
    ("/notifications", "/docs/notifications"),
    ("/account", "/docs/accounts"),
    ("/settings/members", "/docs/people"),
    ("/settings/teams", "/docs/people#add-someone-to-a-team"),
    ("/settings/org-roles", "/docs/people#give-someone-a-role"),
    ("/settings/projects", "/docs/concepts"),
    ("/settings/clusters", "/docs/concepts"),
    ("/settings/actions", "/docs/actions"),
    ("/settings/new-action", "/docs/actions"),
    ("/settings/tokens", "/docs/rest"),
    ("/settings/service-accounts", "/docs/service-accounts"),
    ("/settings/webhooks", "/docs/webhooks"),
    ("/settings/email", "/docs/email"),
    ("/settings/single-sign-on", "/docs/single-sign-on"),
    ("/settings/organization", "/docs/configuration"),
    ("/settings", "/docs/people"),
];

/// Returns the manual page for the application page at `path`, or the manual's index if there is none.
pub fn help_url(path: &str) -> &'static str {
    let is_below = |start: &str| path.strip_prefix(start).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
    HELP_PAGES.iter().find(|(start, _)| is_below(start)).map_or("/docs", |(_, address)| *address)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manual::pages;

    #[test]
    fn help_links_point_to_existing_manual_pages() {
        for (_, address) in HELP_PAGES {
            let (path, anchor) = address.split_once('#').unwrap_or((address, ""));
            let page = pages().iter().find(|page| page.address == path).expect(address);
            assert!(anchor.is_empty() || page.sections.iter().any(|section| section.anchor == anchor), "{address}");
        }
        assert_eq!(help_url("/approval-policies/new"), "/docs/policies");
        assert_eq!(help_url("/settings/webhooks"), "/docs/webhooks");
        assert_eq!(help_url("/settings/actions/terraform.apply"), "/docs/actions");
        assert_eq!(help_url("/settings/members"), "/docs/people");
        assert_eq!(help_url("/"), "/docs/getting-started#set-up-your-organization");
        assert_eq!(help_url("/auditors"), "/docs");
    }
}
