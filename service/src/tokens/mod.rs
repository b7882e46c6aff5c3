//! API tokens, with which pipelines act on behalf of a member.
//!
//! A token belongs to the member who issued it. It has at most that member's permissions, is limited to its scopes, and
//! can never review. Its secret is shown once, and only the SHA-256 hash is stored. The secret's last six characters
//! are a checksum, which lets secret scanners tell a real token from a made-up one.

mod authenticate;
mod issue;
mod rotate;
mod secret;

pub use authenticate::authenticate;
pub use issue::issue;
pub(crate) use issue::{ensure_no_escalation, validate_lifetime};
pub use rotate::rotate;
pub(crate) use secret::{is_valid_secret, new as new_secret};

use crate::page::PageRequest;
use crate::secret::fingerprint;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::tokens::{self, Token};
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::event::{Actor, EventDetail};
use governance::ids::{MemberId, OrganizationId, TokenId};
use governance::wire::Page;
use governance::wire::directory::{TokenScope, TokenView};
use governance::{Permission, Timestamp};

/// Returns a page of the organization's tokens, including revoked ones, the newest first.
#[operation]
pub async fn list(system: &System, caller: &Caller, page: &PageRequest) -> Result<Page<TokenView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::TokensManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut found = tokens::list_before(&tx, caller.organization, page.parse_cursor()?, page.limit() + 1).await?;
    let next = page.truncate_to_page(&mut found, |token| token.id.to_string());
    let now = system.now();
    Ok(Page { items: found.into_iter().map(|token| token.into_view(&roster, now)).collect(), next })
}

/// Revokes a token permanently. Does nothing if it's already revoked.
#[operation]
pub async fn revoke(system: &System, caller: &Caller, id: TokenId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::TokensManage).await?;
    let token = tokens::lock(&tx, caller.organization, id).await?;
    if token.revoked_at.is_some() {
        return Ok(());
    }
    tokens::revoke(&tx, id, system.now()).await?;
    tx.evidence().revoke_token(id);
    events::record(&tx, system, caller, t!(subjects.token, name = token.name), EventDetail::TokenRevoked).await?;
    tx.commit().await
}

/// Creates the first token of a new installation from a given secret, with all scopes and no expiry.
pub(crate) async fn bootstrap(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    owner: MemberId,
    secret: &str,
) -> Result<(), Error> {
    let scopes = TokenScope::ALL.to_vec();
    let token = build_token(system, organization, owner, t!(tokens.bootstrap_name).to_owned(), secret, scopes, None);
    insert_and_record(tx, system, Actor::member(owner), &token).await
}

/// Inserts a token, and records the event that it was issued.
pub(crate) async fn insert_and_record(tx: &Tx, system: &System, actor: Actor, token: &Token) -> Result<(), Error> {
    tokens::insert(tx, token).await?;
    let scopes = token.scopes.iter().map(|scope| scope.key().to_owned()).collect();
    let subject = t!(subjects.token, name = token.name);
    events::record_as(tx, system, token.organization, actor, subject, EventDetail::TokenIssued { scopes }).await
}

pub(crate) fn build_token(
    system: &System,
    organization: OrganizationId,
    owner: MemberId,
    name: String,
    secret: &str,
    scopes: Vec<TokenScope>,
    expires_at: Option<Timestamp>,
) -> Token {
    Token {
        id: system.new_id(),
        organization,
        owner,
        name,
        prefix: secret::display_prefix(secret),
        secret_hash: fingerprint(secret),
        previous: None,
        previous_used_at: None,
        scopes,
        created_at: system.now(),
        expires_at,
        last_used_at: None,
        revoked_at: None,
        pipeline: None,
        allow_merge_queue: false,
        bots: Vec::new(),
        secret_id: None,
        previous_secret_id: None,
    }
}
