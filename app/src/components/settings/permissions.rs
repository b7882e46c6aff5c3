//! Read-only views of an org role's permissions.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use crate::kit::{Card, Code, Fact, Facts};

/// A summary of more permissions than this shows only a count.
const MAX_LISTED_PERMISSIONS: usize = 4;

/// Summarizes permissions as a list of keys or as a count, such as "12 of 13 permissions".
pub fn summarize_permissions(permissions: &[Permission]) -> String {
    match permissions.len() {
        0 => t!(org_roles.no_permissions).to_owned(),
        all if all == Permission::ALL.len() => t!(org_roles.all_permissions).to_owned(),
        many if many > MAX_LISTED_PERMISSIONS => {
            t!(org_roles.some_permissions, count = many, total = Permission::ALL.len())
        }
        _ => permissions.iter().map(|permission| permission.key()).collect::<Vec<_>>().join(", "),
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
    use governance::people::built_in_roles;

    use super::*;

    #[test]
    fn few_permissions_are_listed_and_many_are_counted() {
        let words = built_in_roles()
            .map(|(name, held)| format!("{name}: {}", summarize_permissions(&held.into_iter().collect::<Vec<_>>())));
        let [owner, admin, auditor, member] = words;
        assert_eq!(owner, "owner: All permissions");
        assert_eq!(admin, "admin: 12 of 13 permissions");
        assert_eq!(auditor, "auditor: break_glass.review, audit.read");
        assert_eq!(member, "member: requests.open, requests.review");
        assert_eq!(summarize_permissions(&[]), "No permissions");
    }
}
