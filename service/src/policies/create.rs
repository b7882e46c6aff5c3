//! Creates a policy.

use super::ChangeReason;
use super::change::change;
use super::view::policy_view;
use crate::store::database::idempotency::{find_created, retry_on_conflict};
use crate::store::organization::facts;
use crate::store::policies;
use crate::{Caller, Error, Idempotency, System};
use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::{Change, PolicyBody};
use governance::wire::policies::PolicyView;

/// Creates version 1 of a policy, without bindings. Needs `policies.manage`.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: &PolicyBody,
    key: Option<&Idempotency>,
) -> Result<PolicyView, Error> {
    retry_on_conflict(key, || async {
        let read = system.store.read().await?;
        read.authorize(caller, Permission::PoliciesManage).await?;
        let earlier = find_created(&read, caller, key).await?;
        drop(read);
        if let Some(id) = earlier {
            return load_policy_view(system, caller, TemplateId(id)).await;
        }
        let id: TemplateId = system.new_id();
        change(system, caller, ChangeReason::default(), key.map(|key| (key, id.0)), |facts| {
            Ok(Change::Create { policy: id, template: body.check_for_save(&facts.roster, facts.resources.actions())? }
                .into())
        })
        .await?;
        load_policy_view(system, caller, id).await
    })
    .await
}

pub(super) async fn load_policy_view(system: &System, caller: &Caller, id: TemplateId) -> Result<PolicyView, Error> {
    let read = system.store.read().await?;
    let facts = facts::load(&read, caller.organization).await?;
    policy_view(&policies::find(&read, caller.organization, id).await?, &facts)
}
