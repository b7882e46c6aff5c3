//! Stores which dangers a request's payload can't have, although Countersign couldn't read all of it.
//!
//! A danger is a kind of change that a policy can depend on, such as destroying data. If Countersign can't tell what a
//! payload does, the request has a doubt, and the policies for every danger apply. Some doubts are narrower. For
//! example, SQL that can't be parsed could destroy data, but can't expose a service to the network. This module stores
//! the dangers that are ruled out in this way.
//!
//! The rules read them from `RequestFacts`. They belong to one request, so they aren't in the organization's
//! cached facts. `LoadedRequest::add_own_facts` adds them for a single request. Lists, queues, messages and replays
//! must add them for their requests, with `add_to_facts` or `load`.

use crate::Error;
use crate::store::database::json;
use crate::store::entities::narrowed_doubts::{ActiveModel, Column, Entity};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::danger::{Assessment, Dangers, Doubt};
use governance::ids::{OrganizationId, RequestId};
use governance::{Facts, Request};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, Set};
use std::collections::BTreeMap;
use uuid::Uuid;

pub(super) async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    request: RequestId,
    ruled_out: Dangers,
) -> Result<(), Error> {
    if ruled_out.is_empty() {
        return Ok(());
    }
    let ruled_out = Set(json::serialize(&ruled_out)?);
    let row = ActiveModel { request_id: Set(request.0), organization_id: Set(organization.0), ruled_out };
    Ok(tx.write_later(Entity::insert(row)).await?)
}

/// Needs no query unless one of the assessments has a doubt that can be narrowed.
pub(in crate::store) async fn load(
    tx: &Tx,
    requests: Vec<(RequestId, Assessment)>,
) -> Result<BTreeMap<RequestId, Dangers>, Error> {
    let doubtful = requests.iter().filter(|(_, assessment)| assessment.doubt == Some(Doubt::Unreadable));
    let ids: Vec<Uuid> = doubtful.map(|(id, _)| id.0).collect();
    let mut found = BTreeMap::new();
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        for row in Entity::find().filter(Column::RequestId.is_in(ids.iter().copied())).all(&**tx).await? {
            found.insert(RequestId(row.request_id), json::deserialize(&row.ruled_out)?);
        }
    }
    Ok(found)
}

/// Completes the facts for requests that weren't loaded as `RequestWithFacts`. Only open ones meet policies again.
pub(crate) async fn add_to_facts(tx: &Tx, requests: &[Request], mut facts: Facts) -> Result<Facts, Error> {
    let open = requests.iter().filter(|request| request.state.name().is_open());
    for (id, ruled_out) in load(tx, open.map(|request| (request.id, request.assessment)).collect()).await? {
        let mut own = facts.for_request(id);
        own.ruled_out = ruled_out;
        facts = facts.with_request(id, own);
    }
    Ok(facts)
}
