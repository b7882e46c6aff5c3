//! Service accounts: identities for pipelines, which keep working when a person leaves.
//!
//! A service account has no login, never approves, never starts break-glass and gets no notifications. It can do what
//! its scopes allow, on requests that it opened itself. The member who started a job counts as the requester: see
//! [`crate::requests::opening::open`]. A trusted job gets its secret from [`job`].
//!
//! Anyone with a service account's secret can open requests in other people's names. So managing service accounts
//! requires `members.manage` as well as `tokens.manage`, and a new secret needs a confirmation
//! ([`crate::accounts::confirmations`]).

mod change;
pub mod code_host_ids;
mod create;
pub mod job;
mod list;
mod newest_request;
mod seen_tokens;
mod tokens;

pub use change::change;
pub use create::create;
pub use list::{list, names, show};
pub use newest_request::newest_request;
pub use seen_tokens::tokens_seen_by;
pub use tokens::{issue, trust};

use crate::store::Tx;
use crate::store::identity::service_accounts::ServiceAccountRecord;
use crate::store::identity::tokens::Token;
use crate::store::organization::facts;
use crate::{Caller, Error, System, input};
use governance::ids::MemberId;
use governance::organization::people::Roster;
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::{ServiceAccountBody, ServiceAccountView};
use governance::{FieldErrors, Permission};
use std::collections::BTreeSet;

/// Begins a write transaction, checks that the caller can manage service accounts, and loads the roster.
async fn begin_authorized_write(system: &System, caller: &Caller) -> Result<(Tx, Roster), Error> {
    let tx = system.store.write_as(caller).await?;
    authorize(&tx, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    Ok((tx, roster))
}

pub(crate) async fn authorize(tx: &Tx, caller: &Caller) -> Result<(), Error> {
    tx.authorize(caller, Permission::MembersManage).await?;
    tx.authorize(caller, Permission::TokensManage).await
}

/// Validates `body` and returns the service account `before` with the body's values applied.
fn validate_and_apply(
    before: ServiceAccountRecord,
    body: &ServiceAccountBody,
    roster: &Roster,
) -> Result<ServiceAccountRecord, FieldErrors> {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", &body.name);
    if roster
        .service_accounts()
        .any(|other| other.id != before.id && governance::support::names::same(&other.name, &name))
    {
        errors.add("name", t!(tokens.account_name_taken));
    } else if roster.members().any(|member| governance::support::names::same(&member.name, &name)) {
        errors.add("name", t!(tokens.name_of_member));
    }
    let team = body.team.as_deref().map(str::trim).filter(|team| !team.is_empty()).and_then(|text| {
        let team = roster.find_team(text).map(|team| team.id);
        if team.is_none() {
            errors.add("team", roster.team_lookup_error(text));
        }
        team
    });
    let parse = |text: &str| text.parse().ok();
    let scopes: BTreeSet<TokenScope> =
        input::find_all(&mut errors, "scopes", &body.scopes, parse, t!(tokens.not_a_scope));
    if body.scopes.is_empty() {
        errors.add("scopes", t!(tokens.needs_scope));
    }
    if scopes.contains(&TokenScope::TokensManage) {
        errors.add("scopes", t!(tokens.account_cannot_manage));
    }
    errors.or(ServiceAccountRecord { name, team, scopes: scopes.into_iter().collect(), active: body.active, ..before })
}

/// Checks that the caller's token has all of `scopes`, and that the caller has the permissions they carry.
pub(crate) fn check_can_grant_scopes(caller: &Caller, scopes: &[TokenScope], roster: &Roster) -> Result<(), Error> {
    if let Some(caller_token) = &caller.token
        && scopes.iter().any(|scope| !caller_token.scopes.contains(scope))
    {
        let message = t!(tokens.account_more_scopes);
        return Err(Error::TokenForbidden(message.to_owned()));
    }
    let held = roster.permissions(caller.member);
    let needed = scopes.iter().flat_map(|scope| scope.permissions()).copied();
    let missing = needed.into_iter().find(|needed| !held.contains(needed));
    missing.map_or(Ok(()), |missing| Err(Error::Forbidden(missing)))
}

/// Builds the view of a service account, including its unrevoked tokens from `tokens`.
fn build_view(account: ServiceAccountRecord, tokens: &[Token], roster: &Roster, system: &System) -> ServiceAccountView {
    let own = tokens.iter().filter(|token| token.owner == account.id && token.revoked_at.is_none());
    ServiceAccountView {
        id: account.id.0,
        name: account.name,
        active: account.active,
        team: account.team.map(|id| Ref::new(id.0, roster.team_name(id))),
        scopes: account.scopes,
        created_at: account.created_at,
        tokens: own.map(|token| token.clone().into_view(roster, system.now())).collect(),
    }
}

/// Returns the subject of audit events about a service account.
fn event_subject(name: &str) -> String {
    t!(subjects.service_account, name)
}

/// Returns an active service account with a new id and no name, team or scopes.
fn blank_account(system: &System) -> ServiceAccountRecord {
    ServiceAccountRecord {
        id: system.new_id::<MemberId>(),
        name: String::new(),
        active: true,
        team: None,
        scopes: Vec::new(),
        created_at: system.now(),
    }
}
