//! The actor behind an operation: a member or Countersign itself.

use crate::ids::{MemberId, TokenId};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Actor {
    /// A member, acting directly or through one of their API tokens.
    Member {
        id: MemberId,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        token: Option<TokenId>,
    },
    /// Countersign itself, such as when a deadline passes or it runs an action.
    System,
}

impl Actor {
    /// Creates the actor for a member who acts without a token.
    pub const fn member(id: MemberId) -> Self {
        Self::Member { id, token: None }
    }

    pub const fn member_id(&self) -> Option<MemberId> {
        match self {
            Self::Member { id, .. } => Some(*id),
            Self::System => None,
        }
    }

    pub const fn token_id(&self) -> Option<TokenId> {
        match self {
            Self::Member { token, .. } => *token,
            Self::System => None,
        }
    }
}
