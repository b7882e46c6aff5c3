//! Loads the data for a resource's page.

use governance::Permission;
use governance::ids::MemberId;
use governance::names::sort_key;
use governance::policy::Scope;
use governance::wire::policies::{BindingView, PolicyView};
use governance::wire::requests::RequestView;
use service::page::PageRequest;
use service::requests::RequestListFilter;
use service::{Caller, System, bindings, directory, policies, requests};
use uuid::Uuid;

use super::lookup::{ResourceDetails, find_resource};
use crate::components::policies::scope::resource_path;
use crate::components::resources::ScopeBindings;
use crate::kit::Choice;
use crate::moment::Moment;
use crate::pages::pending_change::load_pending_change;
use crate::session::{system, viewer};
use crate::{AppError, page};

pub(super) struct ResourcePageData {
    pub(super) resource: ResourceDetails,
    /// The bound policies at each scope that contains the resource.
    pub(super) levels: Vec<ScopeBindings>,
    /// The policies that can still be bound to this resource.
    pub(super) unbound: Vec<Choice>,
    /// The name of the member who froze the environment.
    pub(super) frozen_by: Option<String>,
    pub(super) recent_requests: Vec<RequestView>,
    /// The approval request for the change that the viewer just submitted.
    pub(super) waiting: Option<RequestView>,
    pub(super) me: MemberId,
    pub(super) can_manage: bool,
    pub(super) moment: Moment,
}

const MAX_RECENT_REQUESTS: u64 = 8;

/// Loads the resource named in the URL, with its policies and recent requests.
pub(super) async fn load() -> Result<ResourcePageData, AppError> {
    let kind: Scope = page::param("kind")?;
    let id: Uuid = page::param("id")?;
    let system = system()?;
    let viewer = viewer().await?;
    let caller = &viewer.caller;
    let found = find_resource(&system, caller, kind, id).await?;
    let frozen_by = match &found.freeze {
        Some(freeze) => Some(directory::members::show(&system, caller, freeze.by).await?.name),
        None => None,
    };
    let all = bindings::list(&system, caller, &bindings::BindingFilter::default()).await?;
    let policies = all_policies(&system, caller).await?;
    let levels: Vec<ScopeBindings> =
        found.scopes.iter().map(|place| build_level(place, &found, caller, &all, &policies)).collect();
    let bound_here: Vec<Uuid> = levels
        .iter()
        .filter(|level| level.scope == kind)
        .flat_map(|level| &level.bindings)
        .map(|(binding, _)| binding.policy.id)
        .collect();
    let unbound =
        policies.iter().filter(|policy| policy.body.scope == kind.word() && !bound_here.contains(&policy.id.0));
    let seek = PageRequest { after: None, limit: Some(MAX_RECENT_REQUESTS) };
    Ok(ResourcePageData {
        unbound: unbound.map(|policy| Choice::new(policy.id.to_string(), policy.body.name.clone())).collect(),
        recent_requests: requests::list(&system, caller, &request_filter(kind, id), &seek).await?.items,
        levels,
        frozen_by,
        waiting: load_pending_change(&system, caller).await?,
        me: caller.member,
        can_manage: viewer.can(Permission::PoliciesManage),
        moment: Moment::load().await?,
        resource: found,
    })
}

async fn all_policies(system: &System, caller: &Caller) -> Result<Vec<PolicyView>, AppError> {
    let mut all = Vec::new();
    let mut seek = PageRequest::first();
    loop {
        let page = policies::list(system, caller, false, &seek).await?;
        all.extend(page.items);
        match page.next {
            Some(next) => seek.after = Some(next),
            None => return Ok(all),
        }
    }
}

fn build_level(
    (scope, id, name): &(Scope, Option<Uuid>, String),
    details: &ResourceDetails,
    caller: &Caller,
    bindings: &[BindingView],
    policies: &[PolicyView],
) -> ScopeBindings {
    let matching = bindings
        .iter()
        .filter(|binding| binding.level == *scope && binding.resource.as_ref().map(|resource| resource.id) == *id);
    let with_policy = |binding: &BindingView| {
        let policy = policies.iter().find(|policy| policy.id.0 == binding.policy.id)?;
        Some((binding.clone(), policy.clone()))
    };
    let mut bound: Vec<_> = matching.filter_map(with_policy).collect();
    bound.sort_by_key(|(_, policy)| sort_key(&policy.body.name));
    let href = (*scope != details.kind).then(|| resource_path(*scope, id.unwrap_or(caller.organization.0)));
    ScopeBindings { scope: *scope, name: name.clone(), href, bindings: bound }
}

fn request_filter(kind: Scope, id: Uuid) -> RequestListFilter {
    let id = Some(id.to_string());
    match kind {
        Scope::Organization => RequestListFilter::default(),
        Scope::Project => RequestListFilter { project: id, ..RequestListFilter::default() },
        Scope::Environment => RequestListFilter { environment: id, ..RequestListFilter::default() },
        Scope::Cluster => RequestListFilter { cluster: id, ..RequestListFilter::default() },
    }
}
