//! Builds the summary of a request for emails and chat messages.

use crate::blocking::blocking;
use crate::store::{Tx, message_settings, payloads, requests, tokens};
use crate::{Error, System};
use governance::Facts;
use governance::ids::OrganizationId;
use governance::request::Request;
use messages::brief::{Brief, PayloadBrief};

/// The largest payload whose changes are summarized. The limit is low because a summary is built for each recipient
/// while other writers wait.
const COMPARED: i64 = 128 * 1024;

/// Builds the current summary of a request that was loaded in this transaction.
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
