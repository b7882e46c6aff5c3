//! How far a new organization is on its way to the first approval.

use crate::store::{facts, first_approval};
use crate::{Caller, Error, System};
use governance::policy::Mode;
use governance::wire::directory::TokenScope;
use governance::{Facts, Permission};

/// What it takes to the first approval, and whether it is there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SetUp {
    /// There is an environment or a cluster that can be protected.
    pub has_target: bool,
    /// A policy requires approval somewhere.
    pub is_protected: bool,
    /// Someone besides the first member can approve.
    pub has_approvers: bool,
}

/// The permissions that it takes to add something.
const NEEDED: [Permission; 3] = [Permission::ResourcesManage, Permission::PoliciesManage, Permission::MembersManage];

/// What is there, for members who can add the rest; `None` once people approved a request.
#[tracing::instrument(skip_all)]
pub async fn set_up(system: &System, caller: &Caller) -> Result<Option<SetUp>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    let permissions = tx.permissions(caller).await?;
    let organization = caller.organization;
    if !NEEDED.iter().any(|needed| permissions.contains(needed)) || first_approval::is_there(&tx, organization).await? {
        return Ok(None);
    }
    let Facts { directory, policies, roster, .. } = facts::load(&tx, organization).await?;
    Ok(Some(SetUp {
        has_target: directory.environments().next().is_some() || directory.clusters().next().is_some(),
        is_protected: policies.bindings.iter().any(|binding| binding.mode == Mode::Enforce),
        has_approvers: roster.reviewers().len() > 1,
    }))
}
