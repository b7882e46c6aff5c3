//! The sections of the settings menu.

use std::collections::BTreeSet;

use governance::Permission;

use crate::kit::Glyph;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingsSection {
    Members,
    Teams,
    OrgRoles,
    SingleSignOn,
    Clusters,
    Actions,
    Tokens,
    ServiceAccounts,
    Notifications,
    Organization,
}

impl SettingsSection {
    /// All sections, in menu order.
    const ALL: &[Self] = &[
        Self::Members,
        Self::Teams,
        Self::OrgRoles,
        Self::SingleSignOn,
        Self::Clusters,
        Self::Actions,
        Self::Tokens,
        Self::ServiceAccounts,
        Self::Notifications,
        Self::Organization,
    ];

    /// Returns the sections that a member with these permissions can open.
    pub fn accessible_with(permissions: &BTreeSet<Permission>) -> impl Iterator<Item = Self> {
        let open = |section: &Self| section.required_permissions().iter().all(|needed| permissions.contains(needed));
        Self::ALL.iter().copied().filter(open)
    }

    /// Returns the accessible sections under the titles of their groups.
    pub fn groups_for(permissions: &BTreeSet<Permission>) -> Vec<(&'static str, Vec<Self>)> {
        let sections: Vec<Self> = Self::accessible_with(permissions).collect();
        let groups = sections.chunk_by(|one, next| one.group() == next.group());
        groups.filter_map(|sections| Some((sections.first()?.group(), sections.to_vec()))).collect()
    }

    fn group(self) -> &'static str {
        match self {
            Self::Members | Self::Teams | Self::OrgRoles | Self::SingleSignOn => {
                t!(settings.people_group)
            }
            Self::Clusters | Self::Actions => t!(settings.resources_group),
            Self::Tokens | Self::ServiceAccounts | Self::Notifications => {
                t!(settings.integrations_group)
            }
            Self::Organization => t!(settings.organization_group),
        }
    }

    /// Returns the permissions needed to open the section. Sections without any are open to every member.
    fn required_permissions(self) -> &'static [Permission] {
        match self {
            Self::Tokens => &[Permission::TokensManage],
            Self::ServiceAccounts => &[Permission::MembersManage, Permission::TokensManage],
            Self::SingleSignOn | Self::Notifications => &[Permission::OrganizationManage],
            _ => &[],
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Members => t!(settings.members),
            Self::Teams => t!(settings.teams),
            Self::OrgRoles => t!(settings.org_roles),
            Self::SingleSignOn => t!(settings.single_sign_on),
            Self::Clusters => t!(settings.clusters),
            Self::Actions => t!(settings.actions),
            Self::Tokens => t!(settings.tokens),
            Self::ServiceAccounts => t!(settings.service_accounts),
            Self::Notifications => t!(settings.notifications),
            Self::Organization => t!(settings.organization),
        }
    }

    pub fn path(self) -> &'static str {
        match self {
            Self::Members => "/settings/members",
            Self::Teams => "/settings/teams",
            Self::OrgRoles => "/settings/org-roles",
            Self::SingleSignOn => "/settings/single-sign-on",
            Self::Clusters => "/settings/clusters",
            Self::Actions => "/settings/actions",
            Self::Tokens => "/settings/tokens",
            Self::ServiceAccounts => "/settings/service-accounts",
            Self::Notifications => "/settings/webhooks",
            Self::Organization => "/settings/organization",
        }
    }

    pub fn glyph(self) -> Glyph {
        match self {
            Self::Members => Glyph::User,
            Self::Teams => Glyph::Users,
            Self::OrgRoles => Glyph::ShieldCheck,
            Self::SingleSignOn => Glyph::Lock,
            Self::Clusters => Glyph::Server,
            Self::Actions => Glyph::Zap,
            Self::Tokens => Glyph::KeyRound,
            Self::ServiceAccounts => Glyph::Terminal,
            Self::Notifications => Glyph::Bell,
            Self::Organization => Glyph::Building2,
        }
    }

    pub fn description(self) -> &'static str {
        match self {
            Self::Members => t!(settings.members_description),
            Self::Teams => t!(settings.teams_description),
            Self::OrgRoles => t!(settings.org_roles_description),
            Self::SingleSignOn => t!(settings.single_sign_on_description),
            Self::Clusters => t!(settings.clusters_description),
            Self::Actions => t!(settings.actions_description),
            Self::Tokens => t!(settings.tokens_description),
            Self::ServiceAccounts => t!(settings.service_accounts_description),
            Self::Notifications => t!(settings.notifications_description),
            Self::Organization => t!(settings.organization_description),
        }
    }
}

#[cfg(test)]
mod tests {
    use governance::organization::people::built_in_roles;

    use super::*;

    #[test]
    fn sections_are_hidden_without_their_permissions() {
        let [(_, owner), .., (_, member)] = built_in_roles();
        assert_eq!(SettingsSection::accessible_with(&owner).count(), SettingsSection::ALL.len());
        let labels: Vec<_> = SettingsSection::accessible_with(&member).map(SettingsSection::label).collect();
        assert_eq!(labels, ["Members", "Teams", "Org roles", "Clusters", "Actions", "Organization"]);
    }
}
