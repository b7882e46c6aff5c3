//! Decides whom a provider's accounts count as ([`crate::accounts::confirmations`]).
//!
//! Anyone can have accounts at a provider that is open to all domains. One that is limited to a company's domains has one
//! for each person, so logging in there confirms an account.

use super::groups::MemberSync;
use super::{Identity, Provider};
use crate::Error;
use crate::store::identity::logins::Login;
use crate::store::identity::{makers, providers};
use crate::store::organization::{facts, first_approval};
use governance::ids::MemberId;
use governance::organization::people::Unconfirmed;

impl Provider {
    pub(super) fn vouches_for(&self, email: &str) -> bool {
        !self.domains.is_empty() && self.refused_domain(email).is_none()
    }
}

impl MemberSync<'_> {
    /// Makes an account count as the author of its joining rule or SCIM token, unless it's from the setup.
    pub(super) async fn record_maker(
        self,
        member: MemberId,
        email: &str,
        author: Option<MemberId>,
    ) -> Result<(), Error> {
        let Some(maker) = author else { return Ok(()) };
        if !first_approval::exists(self.tx, self.organization).await? {
            return Ok(());
        }
        let account =
            Unconfirmed { id: member.0, maker, first_maker: maker, awaits_provider: self.provider.vouches_for(email) };
        makers::save_account(self.tx, self.organization, account).await
    }

    /// Confirms the member who is logging in. The addresses must be equal, or one account at the provider could be linked
    /// to many logins in turn.
    pub(super) async fn confirm_on_login(self, identity: &Identity, login: &Login) -> Result<(), Error> {
        if identity.email != login.email || !self.provider.vouches_for(&identity.email) {
            return Ok(());
        }
        let Some(member) = providers::find_member(self.tx, self.organization, login.id).await? else { return Ok(()) };
        let roster = facts::roster(self.tx, self.organization).await?;
        if roster.unconfirmed(member.0).is_none() {
            return Ok(());
        }

        makers::confirm(self.tx, member.0).await?;
        let name = roster.member_name(member);
        self.log_change(name, t!(single_sign_on.confirmed_account, name)).await
    }
}
