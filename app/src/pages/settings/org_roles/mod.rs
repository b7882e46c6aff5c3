//! Settings pages for org roles.

mod list;
mod new;
mod show;

pub use list::OrgRolesPage;
pub use new::NewOrgRolePage;
pub use show::OrgRolePage;

/// The form's field names and their labels, for the error summary.
const LABELS: [(&str, &str); 2] = [("name", t!(org_roles.name)), ("permissions", t!(org_roles.permissions))];
