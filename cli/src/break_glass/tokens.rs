//! Which of one's own API tokens are meant: by name, by the first characters of the secret, or by id.

use super::me::me;
use crate::client::{Client, Failure};
use crate::output::{harmless, listed};
use governance::wire::directory::TokenView;
use uuid::Uuid;

/// The ids of the tokens that are meant. Where all are named by id, nothing is asked.
///
/// # Errors
/// A name that fits no token or several, or the server does not answer.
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

/// "Deployments (csn_sMC9) and Nightly (csn_x7Qa)".
fn told<'a>(tokens: impl Iterator<Item = &'a TokenView>) -> String {
    let tokens: Vec<String> =
        tokens.map(|token| format!("{} ({})", harmless(&token.name), harmless(&token.prefix))).collect();
    listed(&tokens)
}

/// One's own tokens that are valid.
fn own(client: &Client) -> Result<Vec<TokenView>, Failure> {
    let me = me(client)?;
    let mut all: Vec<TokenView> = client.list("/tokens", &[]).map_err(|failure| unlisted(failure, client))?;
    let now = client.now();
    let expired = |token: &TokenView| token.expires_at.zip(now).is_some_and(|(expires, now)| expires <= now);
    all.retain(|token| token.owner.id == me && token.revoked_at.is_none() && !expired(token));
    Ok(all)
}

/// Who may not list tokens can still choose theirs on the page.
fn unlisted(failure: Failure, client: &Client) -> Failure {
    if failure.code() != "missing-permission" {
        return failure;
    }
    let page = client.page("/break-glass/start");
    Failure::Unusable(t!(break_glass.cannot_list_tokens, url = page))
}
