//! Settings pages for teams.

mod list;
mod new;
mod show;

pub use list::TeamsPage;
pub use new::NewTeamPage;
pub use show::TeamPage;

/// The form's field names and their labels, for the error summary.
const LABELS: [(&str, &str); 2] = [("name", t!(teams.name)), ("members", t!(teams.members))];
