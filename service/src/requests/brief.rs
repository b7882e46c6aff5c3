//! A request as mail and chat tell of it.

use crate::blocking::blocking;
use crate::store::{Tx, message_settings, payloads, requests, tokens};
use crate::{Error, System};
use governance::Facts;
use governance::ids::OrganizationId;
use governance::request::Request;
use messages::brief::{Brief, PayloadBrief};

/// How many bytes the payload of a request takes at most of which they say what changes: they are written for each reader,
/// while others wait.
const COMPARED: i64 = 128 * 1024;

/// What mail and chat say of a request that was read in this transaction, as it is now.
pub(crate) async fn brief(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: Request,
    facts: &Facts,
) -> Result<Brief, Error> {
    let token = match request.token {
        Some(id) => tokens::names(tx, organization, [id]).await?.remove(&id),
        None => None,
    };
    let (base_url, now) = (system.base_url().to_owned(), system.now());
    let payload = if PayloadBrief::needed_for(request.action) {
        requests::payload(tx, request.id).await?
    } else if message_settings::read(tx, organization).await?.show_changes {
        payloads::small(tx, request.id, COMPARED).await?
    } else {
        None
    };
    if payload.is_none() {
        return Ok(Brief::of(&request, None, token, facts, &base_url, now));
    }
    let facts = facts.clone();
    blocking(move || Brief::of(&request, payload.as_ref(), token, &facts, &base_url, now)).await
}
