//! Settings pages for service accounts.

mod ids;
mod list;
mod new;
mod show;

pub use ids::CodeHostIdsPage;
pub use list::ServiceAccountsPage;
pub use new::NewServiceAccountPage;
pub use show::ServiceAccountPage;

use governance::Permission;

use super::reader_with;
use crate::Refused;
use crate::session::Viewer;

/// The form's field names and their labels, for the error summary.
const LABELS: [(&str, &str); 3] =
    [("name", t!(service_accounts.name)), ("team", t!(service_accounts.team)), ("scopes", t!(service_accounts.scopes))];

/// Returns the viewer if they can manage both members and tokens, and fails with 403 otherwise.
async fn reader() -> Result<Viewer, Refused> {
    reader_with(Permission::MembersManage).await?;
    reader_with(Permission::TokensManage).await
}
