//! The four levels at which policies are bound: their words, icons and addresses.

use governance::Scope;
use governance::ids::OrganizationId;
pub use governance::letters::capital;
use governance::wire::policies::BindingView;
use uuid::Uuid;

use crate::kit::Glyph;

/// The icon of a level.
pub fn glyph(scope: Scope) -> Glyph {
    match scope {
        Scope::Organization => Glyph::Building2,
        Scope::Project => Glyph::Box,
        Scope::Cluster => Glyph::Server,
        Scope::Environment => Glyph::Layers,
    }
}

/// The level's word with a capital letter.
pub fn title(scope: Scope) -> &'static str {
    match scope {
        Scope::Organization => t!(policies.level_organization),
        Scope::Project => t!(policies.level_project),
        Scope::Cluster => t!(policies.level_cluster),
        Scope::Environment => t!(policies.level_environment),
    }
}

/// The page that tells what gates a resource.
pub fn resource_path(scope: Scope, id: Uuid) -> String {
    format!("/resources/{scope}/{id}")
}

/// The page of the resource that a binding stands at.
pub fn path_of(binding: &BindingView, organization: OrganizationId) -> String {
    resource_path(binding.level, binding.resource.as_ref().map_or(organization.0, |resource| resource.id))
}
