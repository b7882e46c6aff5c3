//! Finds the names in a filter that match nothing, so that a typo doesn't pass for an empty list.

use super::filter::{RequestQuery, matching_environments};
use crate::store::organization::facts;
use crate::store::requests::search::lookup_tables;
use crate::{Caller, Error, System};
use governance::ids::TemplateId;
use governance::support::names;
use governance::support::nearest::nearest;
use governance::wire::directory::TokenScope;
use governance::{Facts, FieldErrors};

/// Returns a sentence for each field of the filter whose name is unknown.
#[operation]
pub async fn unknown_names(system: &System, caller: &Caller, filter: &RequestQuery) -> Result<FieldErrors, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let Facts { roster, resources, policies, .. } = &facts::load(&tx, caller.organization).await?;
    let mut errors = FieldErrors::default();
    let mut add = |field: &str, name: &str, known: Vec<&str>| match nearest(name, known).filter(|meant| *meant != name)
    {
        Some(meant) => errors.add(field, t!(requests.unknown_name_near, field, name, meant)),
        None => errors.add(field, t!(requests.unknown_name, field, name)),
    };
    if let Some(name) = filter.requester.as_ref().filter(|name| *name != "me" && roster.find_actor(name).is_none()) {
        add("requester", name, roster.members().flat_map(|member| [&*member.name, &*member.email]).collect());
    }
    if let Some(name) = filter.project.as_ref().filter(|name| resources.find_project(name).is_none()) {
        add("project", name, resources.projects().map(|project| &*project.slug).collect());
    }
    if let Some(name) = filter.cluster.as_ref().filter(|name| resources.find_cluster(name).is_none()) {
        add("cluster", name, resources.clusters().map(|cluster| &*cluster.slug).collect());
    }
    if let Some(name) =
        filter.policy.as_ref().filter(|name| name.parse::<TemplateId>().is_err() && policies.find(name).is_none())
    {
        add("policy", name, policies.policies.iter().map(|policy| &*policy.template.name).collect());
    }
    if let Some(name) =
        filter.environment.as_ref().filter(|name| matching_environments(name, resources).next().is_none())
    {
        let mut known: Vec<&str> = resources.clusters().filter_map(|cluster| cluster.environment.as_deref()).collect();
        known.extend(resources.environments().map(|environment| &*environment.name));
        let is_current = known.iter().any(|known| names::same(known, name));
        if !is_current && !lookup_tables::has_environment_name(&tx, caller.organization, name).await? {
            add("environment", name, known);
        }
    }
    Ok(errors)
}
