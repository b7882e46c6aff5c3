//! An organization's settings pages. Every member can view the directory, but forms appear only with the matching
//! permission.

mod actions;
mod clusters;
mod email;
mod environment;
mod executor;
mod members;
mod org_roles;
mod organization;
mod projects;
mod scim;
mod service_accounts;
mod single_sign_on;
mod slack;
mod teams;
mod token_secret;
mod tokens;
mod webhooks;

pub use actions::{ActionPage, ActionsPage, NewActionPage};
pub use clusters::{ClusterGatePage, ClusterPage, ClustersPage, NewClusterPage};
pub use email::EmailPage;
pub use environment::EnvironmentPage;
pub use members::{DeactivateMemberPage, MemberPage, MembersPage};
pub use org_roles::{NewOrgRolePage, OrgRolePage, OrgRolesPage};
pub use organization::OrganizationPage;
pub use projects::{ImportProjectsPage, NewProjectPage, ProjectPage};
pub use service_accounts::{
    CodeHostIdsPage, CredentialsPage, NewServiceAccountPage, PeopleTrustPage, RecipePage, RerunsPage,
    ServiceAccountPage, ServiceAccountsPage,
};
pub use single_sign_on::SingleSignOnPage;
pub use slack::SlackPage;
pub use teams::{NewTeamPage, TeamPage, TeamsPage};
pub use tokens::{NewTokenPage, TokensPage};
pub use webhooks::{DeliveryPage, NewWebhookPage, WebhookPage, WebhooksPage};

use governance::Permission;

use crate::AppError;
use crate::session::{Viewer, viewer};

/// Returns the viewer if they have the permission `needed`, and fails with 403 otherwise.
pub(super) async fn require_permission(needed: Permission) -> Result<Viewer, AppError> {
    let viewer = viewer().await?;
    if viewer.can(needed) { Ok(viewer) } else { Err(service::Error::Forbidden(needed).into()) }
}
