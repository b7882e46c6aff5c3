//! Builds the summary of a request for emails and chat messages.

use crate::blocking::blocking;
use crate::store::{Tx, message_settings, payloads, requests, tokens};
use crate::{Error, System};
use governance::Facts;
use governance::ids::OrganizationId;
use governance::request::Request;
use messages::brief::{PayloadBrief, RequestBrief};

/// The largest payload whose changes are summarized. The limit is low because a summary is built for each recipient
/// inside a write transaction, which blocks other writers.
const MAX_DIFFED_PAYLOAD_BYTES: i64 = 128 * 1024;

/// Builds the current summary of a request that was loaded in this transaction.
pub(crate) async fn load_brief(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: Request,
    facts: &Facts,
) -> Result<RequestBrief, Error> {
    let token = match request.token {
        Some(id) => tokens::names(tx, organization, [id]).await?.remove(&id),
        None => None,
    };
    let (base_url, now) = (system.base_url().to_owned(), system.now());
    let payload = if PayloadBrief::is_required_for(request.action) {
        requests::payload(tx, request.id).await?
    } else if message_settings::read(tx, organization).await?.show_changes {
        payloads::find_if_small(tx, request.id, MAX_DIFFED_PAYLOAD_BYTES).await?
    } else {
        None
    };
    if payload.is_none() {
        return Ok(RequestBrief::new(&request, None, token, facts, &base_url, now));
    }
    let facts = facts.clone();
    blocking(move || RequestBrief::new(&request, payload.as_ref(), token, &facts, &base_url, now)).await
}
