//! Settings pages for service accounts.

mod access;
mod credentials;
mod ids;
mod list;
mod new;
mod people_trust;
mod recipe;
mod reruns;
mod show;

pub use credentials::CredentialsPage;
pub use ids::CodeHostIdsPage;
pub use list::ServiceAccountsPage;
pub use new::NewServiceAccountPage;
pub use people_trust::PeopleTrustPage;
pub use recipe::RecipePage;
pub use reruns::RerunsPage;
pub use show::ServiceAccountPage;

use governance::Permission;

use super::require_permission;
use crate::AppError;
use crate::session::Viewer;

/// The form's field names and their labels, for the error summary.
const LABELS: [(&str, &str); 3] =
    [("name", t!(service_accounts.name)), ("team", t!(service_accounts.team)), ("scopes", t!(service_accounts.scopes))];

/// Returns the viewer if they can manage both members and tokens, and fails with 403 otherwise.
async fn require_account_manager() -> Result<Viewer, AppError> {
    require_permission(Permission::MembersManage).await?;
    require_permission(Permission::TokensManage).await
}
