//! Resolves the current member's API tokens by name, secret prefix or id.

use super::current_member::current_member_id;
use crate::client::{CliFailure, Client};
use crate::output::sanitize;
use governance::support::list::join_with_and;
use governance::wire::directory::TokenView;
use uuid::Uuid;

/// Returns the ids of the named tokens. Skips the server call if all names are ids. Fails if a name matches no token or
/// several.
pub fn resolve_ids(client: &Client, named: &[String]) -> Result<Vec<Uuid>, CliFailure> {
    let all_ids: Result<Vec<Uuid>, _> = named.iter().map(|named| named.parse::<Uuid>()).collect();
    if let Ok(ids) = all_ids {
        return Ok(ids);
    }
    let own = fetch_own_tokens(client)?;
    named.iter().map(|named| named.parse::<Uuid>().or_else(|_| resolve_name(&own, named))).collect()
}

fn resolve_name(own_tokens: &[TokenView], named: &str) -> Result<Uuid, CliFailure> {
    let prefix = named.trim_end_matches('…');
    let matching: Vec<&TokenView> =
        own_tokens.iter().filter(|token| token.name == named || token.prefix == prefix).collect();
    let named = sanitize(named);
    let message = match matching.as_slice() {
        [token] => return Ok(token.id),
        [] if own_tokens.is_empty() => t!(break_glass.no_tokens).to_owned(),
        [] => t!(break_glass.unknown_token, name = named, tokens = format_tokens(own_tokens.iter())),
        several => t!(break_glass.ambiguous_token, name = named, tokens = format_tokens(several.iter().copied())),
    };
    Err(CliFailure::InvalidInput(message))
}

/// Formats tokens as "Deployments (csn_sMC9) and Nightly (csn_x7Qa)".
fn format_tokens<'a>(tokens: impl Iterator<Item = &'a TokenView>) -> String {
    let tokens: Vec<String> =
        tokens.map(|token| format!("{} ({})", sanitize(&token.name), sanitize(&token.prefix))).collect();
    join_with_and(&tokens)
}

/// Fetches the current member's tokens that aren't revoked or expired.
fn fetch_own_tokens(client: &Client) -> Result<Vec<TokenView>, CliFailure> {
    let me = current_member_id(client)?;
    let mut all: Vec<TokenView> = client.list("/tokens", &[]).map_err(|failure| add_browser_hint(failure, client))?;
    let now = client.now();
    let expired = |token: &TokenView| token.expires_at.zip(now).is_some_and(|(expires, now)| expires <= now);
    all.retain(|token| token.owner.id == me && token.revoked_at.is_none() && !expired(token));
    Ok(all)
}

/// If the user lacks permission to list tokens, replaces the failure with a link to pick the token in the browser.
fn add_browser_hint(failure: CliFailure, client: &Client) -> CliFailure {
    if failure.code() != "missing-permission" {
        return failure;
    }
    let page = client.page_url("/break-glass/start");
    CliFailure::InvalidInput(t!(break_glass.cannot_list_tokens, url = page))
}
