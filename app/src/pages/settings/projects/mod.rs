//! The pages that create and change projects. Environments lists them.

mod import;
mod new;
mod show;

pub use import::ImportProjectsPage;
pub use new::NewProjectPage;
pub use show::ProjectPage;

use governance::wire::directory::ProjectView;

/// The form's field names and their labels, for the error summary.
const LABELS: [(&str, &str); 6] = [
    ("name", t!(settings.name)),
    ("slug", t!(settings.slug)),
    ("environments", t!(projects.environments)),
    ("team", t!(projects.team)),
    ("serviceAccount", t!(projects.pipeline)),
    ("aliases", t!(settings.aliases)),
];

/// Returns the name and settings URL of each of the project's environments.
fn environment_links(project: &ProjectView) -> Vec<(String, String)> {
    let environments = project.environments.iter();
    environments.map(|one| (one.name.clone(), format!("/settings/environments/{}", one.id))).collect()
}
