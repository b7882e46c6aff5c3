//! Composes account emails. Link secrets are generated here, at send time, so that queued mails never contain one.

use super::{email, invitations, recovery};
use crate::store::Tx;
use crate::store::identity::logins;
use crate::store::outgoing::account_mails::{AccountMail, AccountMailKind};
use crate::{Error, System};
use chrono::TimeDelta;
use messages::mail::{AccountEmail, RenderedEmail, render_account_email};

/// Requested password reset and verification emails are dropped after this delay, because the user no longer expects
/// them.
const MAX_LINK_MAIL_DELAY: TimeDelta = TimeDelta::hours(1);

/// Returns the recipient's name (empty if unknown) and the email's content, or `None` if the email is obsolete.
pub(crate) async fn compose(
    tx: &Tx,
    system: &System,
    mail: &AccountMail,
) -> Result<Option<(String, RenderedEmail)>, Error> {
    let mut name = match mail.login {
        Some(login) => logins::find(tx, login).await?.map(|login| login.name).unwrap_or_default(),
        None => String::new(),
    };
    let is_late = system.now() - mail.created_at > MAX_LINK_MAIL_DELAY;
    let content = match &mail.kind {
        AccountMailKind::PasswordReset | AccountMailKind::VerifyAddress if is_late => return Ok(None),
        AccountMailKind::PasswordReset => {
            let Some((login, content)) = recovery::build_reset_mail(tx, system, &mail.address).await? else {
                return Ok(None);
            };
            name = login.name;
            content
        }
        AccountMailKind::PasswordChanged => AccountEmail::PasswordChanged,
        AccountMailKind::VerifyAddress => {
            let Some(login) = mail.login else { return Ok(None) };
            email::build_verification_mail(tx, system, mail, login).await?
        }
        AccountMailKind::AddressChanged { to } => AccountEmail::AddressChanged { to: to.clone() },
        AccountMailKind::NewLogin { browser, address } => {
            AccountEmail::NewLogin { browser: browser.clone(), address: *address, at: mail.created_at }
        }
        AccountMailKind::SecondFactor { title, did } => {
            AccountEmail::SecondFactor { title: title.clone(), activity: did.clone(), at: mail.created_at }
        }
        AccountMailKind::ProviderLinked { provider } => {
            AccountEmail::ProviderLinked { provider: provider.clone(), at: mail.created_at }
        }
        AccountMailKind::Invitation { organization, id } => {
            let Some(content) = invitations::build_invitation_mail(tx, system, *organization, *id).await? else {
                return Ok(None);
            };
            content
        }
    };
    if content == AccountEmail::AddressTaken {
        // The address belongs to someone other than the user who entered it, so don't reveal that user's name.
        name.clear();
    }
    Ok(Some((name, render_account_email(&content, system.base_url()))))
}
