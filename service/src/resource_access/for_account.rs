//! Lists the restricted projects and clusters, with what one service account can do in each.

use crate::directory::begin_read;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Place;
use governance::ids::{MemberId, TeamId};
use governance::organization::grants::Resource;
use governance::support::names::sort_key;
use governance::wire::Ref;
use std::collections::{BTreeMap, BTreeSet};

/// A restricted or private project or cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RestrictedResource {
    pub resource: Resource,
    /// Such as "project api".
    pub description: String,
    pub slug: String,
    /// The teams that can request in all of its environments.
    pub teams: BTreeSet<TeamId>,
    /// `None` if the account can't request in it.
    pub grant: Option<AccountGrant>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AccountGrant {
    Everywhere,
    Limited { environments: Vec<Ref> },
}

impl RestrictedResource {
    pub fn is_project(&self) -> bool {
        matches!(self.resource, Resource::Project { .. })
    }
}

/// Returns the projects, and then the clusters, by slug. `account` is `None` for one that doesn't exist yet.
#[operation]
pub async fn for_account(
    system: &System,
    caller: &Caller,
    account: Option<MemberId>,
) -> Result<Vec<RestrictedResource>, Error> {
    let tx = begin_read(system, caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let resources = &facts.resources;
    let mut environments = BTreeMap::<Resource, Vec<Ref>>::new();
    for one in resources.environments() {
        environments.entry(one.project.into()).or_default().push(Ref::new(one.id.0, &one.name));
    }
    let projects = resources.projects().map(|project| (Resource::from(project.id), &project.slug));
    let clusters = resources.clusters().map(|cluster| (Resource::from(cluster.id), &cluster.slug));
    let mut found = Vec::new();
    for (resource, slug) in projects.chain(clusters) {
        let access = facts.roster.access(resource);
        if !access.is_restricted() {
            continue;
        }
        let grant = account.filter(|id| access.service_accounts().contains(id)).map(|id| {
            if access.grants_service_account(id, None) {
                return AccountGrant::Everywhere;
            }
            let mut environments = environments.remove(&resource).unwrap_or_default();
            environments.retain(|one| access.grants_service_account(id, Some(one.id.into())));
            AccountGrant::Limited { environments }
        });
        let description = Place::from(resource).describe(resources);
        found.push(RestrictedResource {
            resource,
            description,
            slug: slug.clone(),
            teams: access.unlimited_teams(),
            grant,
        });
    }
    found.sort_by_cached_key(|one| (!one.is_project(), sort_key(&one.slug)));
    Ok(found)
}
