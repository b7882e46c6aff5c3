//! Resolves the current member's API tokens by name, secret prefix or id.

use super::me::me;
use crate::client::{Client, Failure};
use crate::output::{harmless, listed};
use governance::wire::directory::TokenView;
use uuid::Uuid;

/// Returns the ids of the named tokens. Skips the server call if all names are ids. Fails if a name matches no token or
/// several.
pub fn find(client: &Client, named: &[String]) -> Result<Vec<Uuid>, Failure> {
    let all_ids: Result<Vec<Uuid>, _> = named.iter().map(|named| named.parse::<Uuid>()).collect();
    if let Ok(ids) = all_ids {
        return Ok(ids);
    }
    let own = own(client)?;
    named.iter().map(|named| named.parse::<Uuid>().or_else(|_| one(&own, named))).collect()
}

fn one(own: &[TokenView], named: &str) -> Result<Uuid, Failure> {
    let prefix = named.trim_end_matches('…');
    let fitting: Vec<&TokenView> = own.iter().filter(|token| token.name == named || token.prefix == prefix).collect();
    let named = harmless(named);
    let says = match fitting.as_slice() {
        [token] => return Ok(token.id),
        [] if own.is_empty() => t!(break_glass.no_tokens).to_owned(),
        [] => t!(break_glass.unknown_token, name = named, tokens = told(own.iter())),
        several => t!(break_glass.ambiguous_token, name = named, tokens = told(several.iter().copied())),
    };
    Err(Failure::Unusable(says))
}

/// Formats tokens as "Deployments (csn_sMC9) and Nightly (csn_x7Qa)".
fn told<'a>(tokens: impl Iterator<Item = &'a TokenView>) -> String {
    let tokens: Vec<String> =
        tokens.map(|token| format!("{} ({})", harmless(&token.name), harmless(&token.prefix))).collect();
    listed(&tokens)
}

/// Fetches the current member's tokens that aren't revoked or expired.
fn own(client: &Client) -> Result<Vec<TokenView>, Failure> {
    let me = me(client)?;
    let mut all: Vec<TokenView> = client.list("/tokens", &[]).map_err(|failure| unlisted(failure, client))?;
    let now = client.now();
    let expired = |token: &TokenView| token.expires_at.zip(now).is_some_and(|(expires, now)| expires <= now);
    all.retain(|token| token.owner.id == me && token.revoked_at.is_none() && !expired(token));
    Ok(all)
}

/// Without permission to list tokens, users can pick theirs in the browser.
fn unlisted(failure: Failure, client: &Client) -> Failure {
    if failure.code() != "missing-permission" {
        return failure;
    }
    let page = client.page("/break-glass/start");
    Failure::Unusable(t!(break_glass.cannot_list_tokens, url = page))
}
