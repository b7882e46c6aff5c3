//! Checks whether a member can start a break-glass session, and gathers the data for the start form.

use super::start::check_limits;
use crate::store::identity::tokens;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::break_glass::Limits;
use governance::policy::ResolveInput;
use governance::wire::Ref;
use governance::wire::break_glass::LimitsBody;
use governance::{Action, Permission, Refusal, Target};

/// The conditions under which the caller can start a session now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Readiness {
    pub limits: LimitsBody,
    /// The caller's API tokens that can be included in a session.
    pub tokens: Vec<Ref>,
    /// The reason that the caller can't start a session, if any.
    pub obstacle: Option<Refusal>,
    /// Names of the policies that require approval to start a session.
    pub policies: Vec<String>,
    /// Whether another member could review the session now.
    pub reviewable: bool,
}

/// Checks whether the caller can start a session now. Needs `break_glass.initiate`.
#[operation]
pub async fn readiness(system: &System, caller: &Caller) -> Result<Readiness, Error> {
    super::reject_api_token(caller)?;
    let now = system.now();
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::BreakGlassInitiate).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let obstacle = match check_limits(&tx, system, caller, &facts).await {
        Ok(()) => None,
        Err(Error::Refused(refusal)) => Some(refusal),
        Err(error) => return Err(error),
    };
    let own_tokens = tokens::usable_for_member(&tx, caller.organization, caller.member, now).await?;
    let (action, target, zone) = (Action::BreakGlassInitiate, Target::ORGANIZATION, facts.settings.timezone);
    let resolution = facts.policies.resolve(&ResolveInput::new(&[action], &[target], now), &facts.resources, zone);
    let mut others = facts.roster.members().map(|member| member.id).filter(|id| *id != caller.member);
    let limits: &Limits = &facts.settings.break_glass;
    Ok(Readiness {
        limits: LimitsBody::from_limits(limits),
        tokens: own_tokens.into_iter().map(|token| Ref::new(token.id.0, token.name)).collect(),
        obstacle,
        policies: resolution.enforced().map(|matched| matched.policy.template.name.clone()).collect(),
        reviewable: others.any(|id| facts.roster.has_permission(id, Permission::BreakGlassReview)),
    })
}
