//! The authenticated caller of an operation, and checks of its token scopes.

use crate::Error;
use crate::store::revisions::Revision;
use governance::event::Actor;
use governance::ids::{MemberId, OrganizationId, SecretId, TokenId};
use governance::wire::directory::TokenScope;
use governance::wire::requests::Viewer;
use governance::{Confirmation, Permission, Roster};

/// An authenticated member of one organization, signed in or using an API token, or a service account using a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub organization: OrganizationId,
    pub member: MemberId,
    pub name: String,
    pub token: Option<TokenCaller>,
    /// Whether the caller is using a web page, which can prompt for confirmation.
    pub on_page: bool,
    /// The caller's recent second-factor confirmation, if any.
    pub confirmed: Option<Confirmation>,
    /// The revision of the record that the caller's form edits.
    pub revision: Option<Revision>,
}

/// The API token that authenticated a caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenCaller {
    pub id: TokenId,
    /// The service account's secret that was presented, if its maker is known.
    pub secret: Option<SecretId>,
    pub scopes: Vec<TokenScope>,
    /// The names that identify the person who started the CI job, if the job's ID token proved them.
    pub started_by: Option<Vec<String>>,
}

impl Caller {
    /// Creates the caller for a member who has no session, such as the recipient of a message.
    pub(crate) fn for_member(organization: OrganizationId, member: MemberId, roster: &Roster) -> Self {
        let name = roster.member_name(member).to_owned();
        Self { organization, member, name, token: None, on_page: false, confirmed: None, revision: None }
    }

    pub fn actor(&self) -> Actor {
        Actor::Member { id: self.member, token: self.token.as_ref().map(|token| token.id) }
    }

    pub fn viewer(&self) -> Viewer {
        Viewer { member: self.member, token: self.token.is_some() }
    }

    /// Requires a token to have the `needed` scope. Callers without a token always pass.
    pub fn require_scope(&self, needed: TokenScope) -> Result<(), Error> {
        match &self.token {
            Some(token) if !token.scopes.contains(&needed) => {
                Err(Error::TokenForbidden(t!(errors.token_needs_scope, scope = needed.key())))
            }
            _ => Ok(()),
        }
    }

    /// Rejects callers that use a token. `action` describes the operation in the error message.
    pub fn require_in_person(&self, action: &str) -> Result<(), Error> {
        match self.token {
            Some(_) => Err(Error::TokenForbidden(t!(errors.tokens_cannot, action))),
            None => Ok(()),
        }
    }

    /// Requires the scope that lets a token use its owner's `permission`. [`crate::store::Tx::authorize`] checks inside
    /// the transaction that the owner has the permission.
    pub(crate) fn require_scope_for(&self, permission: Permission) -> Result<(), Error> {
        match permission {
            Permission::RequestsOpen => self.require_scope(TokenScope::RequestsOpen),
            Permission::RequestsManage => self.require_scope(TokenScope::RequestsClaim),
            Permission::PoliciesManage => self.require_scope(TokenScope::PoliciesManage),
            Permission::ResourcesManage | Permission::MembersManage | Permission::OrganizationManage => {
                self.require_scope(TokenScope::DirectoryManage)
            }
            Permission::AuditRead => self.require_scope(TokenScope::AuditRead),
            Permission::TokensManage => self.require_scope(TokenScope::TokensManage),
            Permission::RequestsReview
            | Permission::BreakGlassInitiate
            | Permission::BreakGlassRevoke
            | Permission::BreakGlassReview
            | Permission::SecurityAlerts => self.require_in_person(t!(errors.use_permission)),
        }
    }
}
