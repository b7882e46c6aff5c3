//! Projects.

mod list;
mod new;
mod show;

pub use list::ProjectsPage;
pub use new::NewProjectPage;
pub use show::ProjectPage;

use governance::wire::directory::ProjectView;

/// The form's fields, as the reader knows them.
const LABELS: [(&str, &str); 3] =
    [("name", t!(settings.name)), ("slug", t!(settings.slug)), ("aliases", t!(settings.aliases))];

/// The environments of a project by name, each with the address of its page.
fn linked_environments(project: &ProjectView) -> Vec<(String, String)> {
    let environments = project.environments.iter();
    environments.map(|one| (one.name.clone(), format!("/settings/environments/{}", one.id))).collect()
}
