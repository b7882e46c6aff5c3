//! The permissions that members can have (docs/reference/rules.md, section 11).

use serde::{Deserialize, Serialize};
use std::str::FromStr;

macro_rules! permissions {
    ($($variant:ident = $key:literal, $says:expr;)+) => {
        /// A permission that org roles grant. The list is fixed.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum Permission { $(#[doc = $says] #[serde(rename = $key)] $variant),+ }

        impl Permission {
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];
            /// Returns the key that the API and the CLI use.
            pub const fn key(self) -> &'static str { match self { $(Self::$variant => $key),+ } }
            /// Returns a short description of what the permission allows.
            pub const fn description(self) -> &'static str { match self { $(Self::$variant => $says),+ } }
        }
    };
}

permissions! {
    PoliciesManage = "policies.manage", t!(permissions.policies_manage);
    ResourcesManage = "resources.manage", t!(permissions.resources_manage);
    MembersManage = "members.manage", t!(permissions.members_manage);
    RequestsOpen = "requests.open", t!(permissions.requests_open);
    RequestsReview = "requests.review", t!(permissions.requests_review);
    RequestsManage = "requests.manage", t!(permissions.requests_manage);
    BreakGlassInitiate = "break_glass.initiate", t!(permissions.break_glass_initiate);
    BreakGlassRevoke = "break_glass.revoke", t!(permissions.break_glass_revoke);
    BreakGlassReview = "break_glass.review", t!(permissions.break_glass_review);
    SecurityAlerts = "security.alerts", t!(permissions.security_alerts);
    AuditRead = "audit.read", t!(permissions.audit_read);
    TokensManage = "tokens.manage", t!(permissions.tokens_manage);
    OrganizationManage = "organization.manage", t!(permissions.organization_manage);
}

impl Permission {
    /// Whether it manages something or starts break-glass, so that giving it is an important event.
    pub fn is_powerful(self) -> bool {
        match self {
            Self::PoliciesManage
            | Self::ResourcesManage
            | Self::MembersManage
            | Self::RequestsManage
            | Self::TokensManage
            | Self::OrganizationManage
            | Self::BreakGlassInitiate => true,
            Self::RequestsOpen
            | Self::RequestsReview
            | Self::BreakGlassRevoke
            | Self::BreakGlassReview
            | Self::SecurityAlerts
            | Self::AuditRead => false,
        }
    }
}

impl FromStr for Permission {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.iter().copied().find(|permission| permission.key() == text).ok_or(())
    }
}
