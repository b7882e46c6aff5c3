//! Binds policies to the organization, projects, clusters and environments.
//!
//! A binding change that affects an environment, at any of these levels, goes through that environment's
//! `environment.policy_update` gate and can require approval ([`crate::policies::change`]).

mod bind_targets;

pub use bind_targets::{bind_named, bind_targets};

use crate::policies::change::change;
use crate::policies::{ChangeReason, binding_view};
use crate::store::database::idempotency::{find_created, retry_on_conflict};
use crate::store::organization::facts;
use crate::store::{Tx, requests};
use crate::{Caller, Error, Idempotency, OrInternal, System};
use governance::ids::{BindingId, RequestId, TemplateId};
use governance::organization::resources::Resources;
use governance::payloads::payload::Payload;
use governance::policy::{Change, ChangeSet};
use governance::wire::directory::TokenScope;
use governance::wire::policies::{BindBody, BindingView, ChangeOutcome, PlaceBody};
use governance::{Facts, Mode, Permission, Place, Policy, Refusal, Timestamp};
use uuid::Uuid;

/// Criteria for listing bindings. Absent fields match everything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BindingFilter {
    pub policy: Option<TemplateId>,
    /// The id of the resource that the policy is bound to.
    pub resource: Option<Uuid>,
}

/// Lists the matching bindings, oldest first. Every member can see them.
#[operation]
pub async fn list(system: &System, caller: &Caller, filter: &BindingFilter) -> Result<Vec<BindingView>, Error> {
    // A token that can change bindings can also read them.
    caller.require_scope(TokenScope::RequestsRead).or_else(|_| caller.require_scope(TokenScope::PoliciesManage))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let views = facts.policies.bindings.iter().filter_map(|binding| {
        let policy = facts.policies.policy(binding.policy)?;
        Some(binding_view(binding, &policy.template.name, &facts))
    });
    Ok(views
        .filter(|view| filter.policy.is_none_or(|policy| view.policy.id == policy.0))
        .filter(|view| filter.resource.is_none_or(|id| view.resource.as_ref().is_some_and(|bound| bound.id == id)))
        .collect())
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: BindingId) -> Result<BindingView, Error> {
    let all = list(system, caller, &BindingFilter::default()).await?;
    all.into_iter().find(|binding| binding.id == id).ok_or(Error::NotFound(t!(errors.binding)))
}

/// Binds a policy to one resource at the level of the policy's scope. Needs `policies.manage`. Returns the binding's
/// id. The binding exists once the change takes effect.
///
/// Fails with [`Error::Conflict`] if the policy is already bound there or the idempotency key was used for something
/// else, and with [`Error::Unconfirmed`] if the binding would lock someone out.
#[tracing::instrument(skip_all)]
pub async fn bind(
    system: &System,
    caller: &Caller,
    body: &BindBody,
    reason: impl Into<ChangeReason>,
    key: Option<&Idempotency>,
) -> Result<(BindingId, ChangeOutcome), Error> {
    let reason = &reason.into();
    retry_on_conflict(key, || async {
        let read = system.store.read().await?;
        read.authorize(caller, Permission::PoliciesManage).await?;
        if let Some(earlier) = find_created(&read, caller, key).await? {
            let facts = facts::load(&read, caller.organization).await?;
            return replay_earlier_bind(&read, caller, earlier, &facts, system.now()).await;
        }
        drop(read);
        let id: BindingId = system.new_id();
        let outcome = change(system, caller, reason.clone(), key.map(|key| (key, id.0)), |facts| {
            let (policy, place) = resolve_policy_and_place(body, facts)?;
            Ok(Change::Bind { binding: id, policy: policy.id, version: policy.version, place, mode: body.mode }.into())
        })
        .await?;
        Ok((id, outcome.unwrap_or(ChangeOutcome::Done { request: None })))
    })
    .await
}

/// Returns the result of an earlier call with the same idempotency key: a binding, or the request that awaits approval
/// for it.
async fn replay_earlier_bind(
    tx: &Tx,
    caller: &Caller,
    id: Uuid,
    facts: &Facts,
    now: Timestamp,
) -> Result<(BindingId, ChangeOutcome), Error> {
    if facts.policies.bindings.iter().any(|binding| binding.id.0 == id) {
        return Ok((BindingId(id), ChangeOutcome::Done { request: None }));
    }
    let request = match requests::read(tx, caller.reader(), RequestId(id), now).await {
        Ok(request) => request,
        // The binding was created without a request, and has since been removed.
        Err(Error::Refused(Refusal::RequestNotFound)) => return Err(Error::NotFound(t!(errors.binding))),
        Err(other) => return Err(other),
    };
    let Some(Payload::Json { json, .. }) = requests::payload(tx, request.id).await? else {
        return Err(Error::NotFound(t!(errors.binding)));
    };
    let set: ChangeSet = json.read().or_internal()?;
    match set.changes.as_slice() {
        [Change::Bind { binding, .. }] => Ok((*binding, ChangeOutcome::from_request(&request))),
        _ => Err(Error::NotFound(t!(errors.binding))),
    }
}

/// Switches a binding between enforce and observe mode. Needs `policies.manage`.
///
/// Fails with [`Error::Conflict`] if the binding is already in that mode, and with [`Error::Unconfirmed`] if the change
/// would lock someone out.
#[tracing::instrument(skip_all)]
pub async fn set_mode(
    system: &System,
    caller: &Caller,
    id: BindingId,
    mode: Mode,
    reason: impl Into<ChangeReason>,
) -> Result<ChangeOutcome, Error> {
    change_existing_binding(system, caller, reason.into(), Change::SetMode { binding: id, mode }, id).await
}

/// Removes a binding. Needs `policies.manage`.
#[operation]
pub async fn unbind(system: &System, caller: &Caller, id: BindingId, reason: &str) -> Result<ChangeOutcome, Error> {
    change_existing_binding(system, caller, reason.into(), Change::Unbind { binding: id }, id).await
}

async fn change_existing_binding(
    system: &System,
    caller: &Caller,
    reason: ChangeReason,
    binding_change: Change,
    id: BindingId,
) -> Result<ChangeOutcome, Error> {
    let outcome = change(system, caller, reason, None, |facts| {
        let exists = facts.policies.bindings.iter().any(|binding| binding.id == id);
        if exists { Ok(binding_change.into()) } else { Err(Error::NotFound(t!(errors.binding))) }
    })
    .await?;
    Ok(outcome.unwrap_or(ChangeOutcome::Done { request: None }))
}

fn resolve_policy_and_place<'a>(body: &BindBody, facts: &'a Facts) -> Result<(&'a Policy, Place), Error> {
    let policy = facts
        .policies
        .find(&body.policy)
        .ok_or_else(|| Error::field("policy", facts.policies.lookup_error(&body.policy)))?;
    Ok((policy, resolve_place(&body.place(), &facts.resources)?))
}

pub(crate) fn resolve_place(body: &PlaceBody, resources: &Resources) -> Result<Place, Error> {
    let given =
        |text: &Option<String>| text.as_deref().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned);
    let (project, environment, cluster) = (given(&body.project), given(&body.environment), given(&body.cluster));
    match (body.organization == Some(true), project, environment, cluster) {
        (true, None, None, None) => Ok(Place::Organization),
        (false, Some(text), None, None) => resources
            .find_project(&text)
            .map(|project| Place::Project(project.id))
            .ok_or_else(|| Error::field("project", resources.project_lookup_error(&text))),
        (false, None, Some(text), None) => resources
            .find_environment_path(&text)
            .map(|environment| Place::Environment(environment.id))
            .ok_or_else(|| Error::field("environment", resources.environment_path_lookup_error(&text))),
        (false, None, None, Some(text)) => resources
            .find_cluster(&text)
            .map(|cluster| Place::Cluster(cluster.id))
            .ok_or_else(|| Error::field("cluster", resources.cluster_lookup_error(&text))),
        _ => Err(Error::field("policy", t!(policies.needs_one_target))),
    }
}
