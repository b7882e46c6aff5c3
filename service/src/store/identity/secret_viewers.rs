//! Finds who saw the secret of a service account's token. Only the audit log knows.

use super::tokens::Token;
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::events::{Column as C, Entity};
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::{MemberId, OrganizationId, TokenId};
use governance::reporting::evidence::{self, Evidence};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use serde::Deserialize;
use serde_json::Value;
use uuid::Uuid;

/// The events that created a secret, the newest first.
pub(crate) struct SecretEvents(Vec<SecretEvent>);

struct SecretEvent {
    by: Option<MemberId>,
    at: Timestamp,
    subject: String,
    /// `None` for a member's own token, and for every token before 0.5.0.
    token: Option<TokenId>,
}

impl SecretEvents {
    pub async fn load(tx: &Tx, organization: OrganizationId) -> Result<Self, Error> {
        let mut rows: Vec<(i64, Option<Uuid>, Timestamp, String, String)> = Entity::find()
            .select_only()
            .columns([C::Sequence, C::ActorId, C::At, C::Subject, C::Happening])
            .filter(C::OrganizationId.eq(organization.0))
            .filter(C::Kind.is_in([EventKind::TokenIssued.key(), EventKind::TokenRotated.key()]))
            .into_tuple()
            .all(&**tx)
            .await?;
        // Sorting in SQL would let the database walk the whole log.
        rows.sort_by_key(|(sequence, ..)| std::cmp::Reverse(*sequence));
        let event = |(_, by, at, subject, happening): (i64, Option<Uuid>, Timestamp, String, String)| {
            let stored: Value = json::deserialize(&happening).unwrap_or_default();
            let evidence = Evidence::deserialize(&stored["detail"][evidence::FIELD]).unwrap_or_default();
            SecretEvent { by: by.map(MemberId), at, subject, token: evidence.token_with_new_secret() }
        };
        Ok(Self(rows.into_iter().map(event).collect()))
    }

    /// Whether the member created a secret of the token that still works. After a rotation, two can.
    pub fn has_seen(&self, member: MemberId, token: &Token, now: Timestamp) -> bool {
        let has_previous = token.previous.as_ref().is_some_and(|(_, until)| now < *until);
        let working = if has_previous { 2 } else { 1 };
        let newest = Vec::from_iter(self.0.iter().filter(|event| event.token == Some(token.id)).take(working));
        if newest.iter().any(|event| event.by == Some(member)) {
            return true;
        }
        if newest.len() == working {
            return false;
        }
        // Older events have only a name, which tokens can share. In doubt, the token counts as seen.
        let subject = t!(subjects.token, name = token.name);
        let mut unnamed = self.0.iter().filter(|event| event.token.is_none() && event.at >= token.created_at);
        unnamed.any(|event| event.by == Some(member) && event.subject == subject)
    }
}
