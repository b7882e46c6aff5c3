//! Accounts, tokens and trusted pipelines that wait for a second person's confirmation.

use crate::ids::{MemberId, Ref};
use crate::organization::people::{Roster, Unconfirmed};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// An account, a token's secret or a trusted pipeline that counts as its maker until someone else confirms it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct UnconfirmedView {
    /// For an account, the member's ID. Each secret of a token has an ID of its own.
    pub id: Uuid,
    /// Such as "Bo (bo@example.com)" or "The token deploy, of CI".
    pub name: String,
    /// The member who invited the account, or created the secret.
    pub counts_as: Ref,
    /// Whether you can confirm it.
    pub can_confirm: bool,
    /// A sentence that names the people who can confirm it.
    pub confirmers: String,
}

impl UnconfirmedView {
    pub fn new(unconfirmed: Unconfirmed, name: String, viewer: MemberId, roster: &Roster) -> Self {
        Self {
            id: unconfirmed.id,
            name,
            counts_as: Ref::new(unconfirmed.maker.0, roster.member_name(unconfirmed.maker)),
            can_confirm: roster.can_confirm(viewer, unconfirmed),
            confirmers: roster.describe_confirmers(unconfirmed),
        }
    }

    /// Returns "Bo (bo@example.com) counts as Ana until someone else confirms it."
    pub fn describe(&self) -> String {
        t!(people.counts_as, name = self.name, maker = self.counts_as.name)
    }
}

/// The body of `POST /confirmations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct UnconfirmedIds {
    /// IDs from `GET /confirmations`, or from a request's `unconfirmed`.
    pub ids: Vec<Uuid>,
}
