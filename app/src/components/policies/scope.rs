//! Labels, icons and page paths for the four scopes at which policies are bound.

use governance::Scope;
use governance::ids::OrganizationId;
pub use governance::support::letters::capital;
use governance::wire::policies::BindingView;
use uuid::Uuid;

use crate::kit::Glyph;

pub fn scope_icon(scope: Scope) -> Glyph {
    match scope {
        Scope::Organization => Glyph::Building2,
        Scope::Project => Glyph::Box,
        Scope::Cluster => Glyph::Server,
        Scope::Environment => Glyph::Layers,
    }
}

/// Returns the scope's capitalized name.
pub fn scope_title(scope: Scope) -> &'static str {
    match scope {
        Scope::Organization => t!(policies.level_organization),
        Scope::Project => t!(policies.level_project),
        Scope::Cluster => t!(policies.level_cluster),
        Scope::Environment => t!(policies.level_environment),
    }
}

/// Returns the path of the page that lists a resource's policies.
pub fn resource_path(scope: Scope, id: Uuid) -> String {
    format!("/resources/{scope}/{id}")
}

/// Returns the path of the bound resource's page.
pub fn bound_resource_path(binding: &BindingView, organization: OrganizationId) -> String {
    resource_path(binding.level, binding.resource.as_ref().map_or(organization.0, |resource| resource.id))
}
