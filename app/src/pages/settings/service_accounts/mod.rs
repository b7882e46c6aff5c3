//! Service accounts.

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

/// The form's fields, as the reader knows them.
const LABELS: [(&str, &str); 3] =
    [("name", t!(service_accounts.name)), ("team", t!(service_accounts.team)), ("scopes", t!(service_accounts.scopes))];

/// The reader, who manages service accounts.
///
/// # Errors
/// 403 for anyone else.
async fn reader() -> Result<Viewer, Refused> {
    reader_with(Permission::MembersManage).await?;
    reader_with(Permission::TokensManage).await
}
