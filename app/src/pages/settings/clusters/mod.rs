//! Settings pages for clusters.

mod gate;
mod list;
mod new;
mod show;

pub use gate::ClusterGatePage;
pub use list::ClustersPage;
pub use new::NewClusterPage;
pub use show::ClusterPage;

/// The form's field names and their labels, for the error summary.
const LABELS: [(&str, &str); 5] = [
    ("name", t!(settings.name)),
    ("slug", t!(settings.slug)),
    ("labels", t!(settings.labels)),
    ("aliases", t!(settings.aliases)),
    ("environment", t!(clusters.counts_as)),
];
