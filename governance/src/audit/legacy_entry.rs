//! The audit entry type that a released migration builds. Released migrations never change, so this type's name and
//! fields can't change either.

use super::entry::SealedEntry;
use super::hash::Hash;
use super::seal::Seal;
use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, EventId, MemberId, OrganizationId, RequestId, TokenId};
use crate::organization::resources::Target;
use serde_json::Value;

/// A version 1 event, for migrations only. Other code uses [`SealedEntry`], which documents the fields.
#[derive(Debug)]
pub struct Entry {
    pub actor: Option<MemberId>,
    pub at: Timestamp,
    pub detail: Value,
    pub id: EventId,
    pub kind: String,
    pub organization: OrganizationId,
    pub prominent: bool,
    pub request: Option<RequestId>,
    pub sequence: u64,
    pub session: Option<BreakGlassSessionId>,
    pub subject: String,
    pub target: Option<Target>,
    pub token: Option<TokenId>,
}

impl Entry {
    /// Returns the digest that is linked into the chain.
    pub fn digest(self) -> Hash {
        let sealed = SealedEntry {
            actor: self.actor,
            at: self.at,
            detail: self.detail,
            id: self.id,
            kind: self.kind,
            organization: self.organization,
            prominent: self.prominent,
            request: self.request,
            sequence: self.sequence,
            session: self.session,
            subject: self.subject,
            target: self.target,
            token: self.token,
            seal: Seal::Plain,
        };
        sealed.digest()
    }
}
