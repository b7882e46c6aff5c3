//! Read-only views of an org role's permissions.

use std::collections::BTreeSet;

use governance::Permission;
use governance::organization::people::{OWNER, built_in_roles};
use leptos::prelude::*;
use words::view;

use crate::kit::{Card, Code, Fact, Facts};

/// Describes the permissions of a built-in role in one sentence, and lists any other set of permissions by name.
pub fn summarize_permissions(permissions: &[Permission]) -> String {
    let held: BTreeSet<Permission> = permissions.iter().copied().collect();
    let built_in = built_in_roles().into_iter().find(|(_, defaults)| *defaults == held);
    match built_in.map(|(name, _)| name) {
        Some(OWNER) => t!(org_roles.all_permissions).to_owned(),
        Some("admin") => t!(org_roles.admin_summary).to_owned(),
        Some("auditor") => t!(org_roles.auditor_summary).to_owned(),
        Some("member") => t!(org_roles.member_summary).to_owned(),
        _ if held.is_empty() => t!(org_roles.no_permissions).to_owned(),
        _ => held.into_iter().map(|each| format!("{}.", each.description())).collect::<Vec<_>>().join(" "),
    }
}

/// Lists a role's permissions with their descriptions.
#[component]
pub fn PermissionFacts(
    permissions: Vec<Permission>,
    /// Whether the permissions can't be changed, as for the owner role.
    fixed: bool,
) -> impl IntoView {
    let facts: Vec<_> = permissions
        .into_iter()
        .map(|permission| view! { <Fact term=permission.description()><Code>{permission.key()}</Code></Fact> })
        .collect();
    let none = facts.is_empty().then(|| view! { <p class="text-muted">{t!(org_roles.no_permissions_text)}</p> });
    let description = if fixed { t!(org_roles.owner_text) } else { "" };
    view! {
        <Card title=t!(org_roles.permissions) description>
            {none}
            <Facts>{facts}</Facts>
        </Card>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn built_in_roles_are_described_and_others_are_listed() {
        let words = built_in_roles()
            .map(|(name, held)| format!("{name}: {}", summarize_permissions(&held.into_iter().collect::<Vec<_>>())));
        let [owner, admin, auditor, member] = words;
        assert_eq!(owner, "owner: Does everything.");
        assert_eq!(admin, "admin: Does everything except start break-glass.");
        assert_eq!(auditor, "auditor: Reads the audit log and reviews break-glass.");
        assert_eq!(member, "member: Requests and approves changes.");
        assert_eq!(summarize_permissions(&[]), "No permissions.");
        assert_eq!(summarize_permissions(&[Permission::AuditRead]), "Read and export the audit log.");
    }
}
