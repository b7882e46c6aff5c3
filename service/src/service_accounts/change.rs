//! Updates a service account.

use super::{begin_authorized_write, build_view, check_can_grant_scopes, event_subject, validate_and_apply};
use crate::directory::lost_rights;
use crate::store::audit::events;
use crate::store::identity::service_accounts::{self as store, ServiceAccountRecord};
use crate::store::identity::tokens;
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::MemberId;
use governance::organization::people::Roster;
use governance::wire::service_accounts::{ServiceAccountBody, ServiceAccountView};

/// Updates a service account. Its API tokens follow its scopes, and don't work while it's inactive. Service accounts
/// are never deleted, because the history refers to them.
#[operation]
pub async fn change(
    system: &System,
    caller: &Caller,
    id: MemberId,
    body: &ServiceAccountBody,
) -> Result<ServiceAccountView, Error> {
    let (tx, roster) = begin_authorized_write(system, caller).await?;
    let before = store::find(&tx, caller.organization, id).await?;
    let after = validate_and_apply(before.clone(), body, &roster)?;
    // An inactive account's scopes have no effect, so reactivating it grants all of them again.
    let granted = after.scopes.iter().copied().filter(|scope| !before.active || !before.scopes.contains(scope));
    if after.active {
        check_can_grant_scopes(caller, &granted.collect::<Vec<_>>(), &roster)?;
    }
    let changes = describe_changes(&before, &after, &roster);
    if !changes.is_empty() {
        store::update(&tx, &after).await?;
        let detail = EventDetail::ServiceAccountChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, event_subject(&after.name), detail).await?;
        lost_rights::end_sessions_and_access(&tx, system, caller.organization, caller.actor()).await?;
    }
    let tokens = tokens::list(&tx, caller.organization).await?;
    let view = build_view(after, &tokens, &roster, system);
    tx.commit().await?;
    Ok(view)
}

/// Describes each difference for the audit log.
fn describe_changes(before: &ServiceAccountRecord, after: &ServiceAccountRecord, roster: &Roster) -> Vec<String> {
    let name = &after.name;
    let mut changes = Vec::new();
    if before.name != after.name {
        changes.push(t!(tokens.renamed_account, before = before.name, after = name));
    }
    if before.team != after.team {
        changes.extend(before.team.map(|team| t!(tokens.removed_team, team = roster.team_name(team), name)));
        changes.extend(after.team.map(|team| t!(tokens.put_team_in_charge, team = roster.team_name(team), name)));
    }
    if before.scopes != after.scopes {
        let [before, after] =
            [before, after].map(|account| Vec::from_iter(account.scopes.iter().map(|scope| scope.key())).join(", "));
        changes.push(t!(tokens.changed_scopes, name, before, after));
    }
    if before.active != after.active {
        changes.push(if after.active {
            t!(tokens.reactivated_account, name)
        } else {
            t!(tokens.deactivated_account, name)
        });
    }
    changes
}
