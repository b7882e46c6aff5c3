//! Builds the CloudEvents 1.0 JSON body that hands an approved request to its executor.

use super::cloud_event::{envelope, source_url};
use governance::Timestamp;
use governance::ids::{ClaimId, ExecutionId};
use governance::organization::people::Roster;
use governance::organization::resources::Resources;
use governance::payloads::payload::Payload;
use governance::request::Request;
use governance::wire::Ref;
use governance::wire::accounts::OrganizationRef;
use governance::wire::requests::request_url;
use governance::wire::requests::{TargetView, WholePayload};
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The CloudEvents type of the body that an executor receives.
pub const EXECUTION_TYPE: &str = "dev.countersign.execution.requested";

/// The data that an executor receives with a request.
#[derive(Clone, Copy, Debug)]
pub struct ExecutionHandover<'a> {
    /// Stays the same across attempts.
    pub id: ExecutionId,
    pub request: &'a Request,
    pub payload: Option<&'a Payload>,
    pub claim: ClaimId,
    pub claimed_at: Timestamp,
    /// The URL for the executor's reports. Anyone who knows it can report.
    pub callback_url: &'a str,
    /// The callback URL works at least until this time. The real deadline can be later, because `limit_minutes` only
    /// starts when the executor acknowledges the request.
    pub callback_until: Timestamp,
    pub limit_minutes: u32,
}

/// Returns the exact text that is signed and sent. `public_url` is the server's public URL, without a trailing slash.
/// Serialization doesn't fail in practice.
pub fn execution_event(
    handover: &ExecutionHandover<'_>,
    organization: &OrganizationRef,
    resources: &Resources,
    roster: &Roster,
    public_url: &str,
) -> serde_json::Result<String> {
    let ExecutionHandover { id, request, payload, claim, claimed_at: at, .. } = *handover;
    let target =
        TargetView { name: request.target_name.clone(), ..TargetView::from_target(&request.target, resources) };
    let mut data = json!({
        "organization": organization,
        "request": {
            "id": request.id, "number": request.number, "url": request_url(public_url, request.id),
        },
        "action": request.action,
        "target": target,
        "requester": Ref::new(request.requester.0, roster.member_name(request.requester)),
        "reason": request.reason,
        "payloadDigest": request.digest,
        "claimId": claim,
        "timeLimitMinutes": handover.limit_minutes,
        "callback": { "url": handover.callback_url, "expiresAt": handover.callback_until },
    });
    if let Some(artifact) = &request.options.artifact {
        data["artifact"] = json!(artifact);
    }
    if !request.options.tickets.is_empty() {
        data["tickets"] = json!(request.options.tickets);
    }
    let (source, subject) = (source_url(organization, public_url), request.id.to_string());
    let mut body = raw_fields(envelope(json!(id), &source, EXECUTION_TYPE, &subject, at, Value::Null))?;
    let mut data = raw_fields(data)?;
    // Send the stored digest. Recomputing it could differ, because older digests were made with rounded numbers.
    let payload = payload.map(|payload| WholePayload { digest: request.digest, ..payload.clone().into() });
    data.insert("payload".to_owned(), to_raw_value(&payload)?);
    body.insert("data".to_owned(), to_raw_value(&data)?);
    serde_json::to_string(&body)
}

/// Splits an object into raw JSON fields, because a [`Value`] would round the numbers in a payload.
fn raw_fields(object: Value) -> serde_json::Result<BTreeMap<String, Box<RawValue>>> {
    serde_json::from_value(object)
}
