//! Composes account emails. Link secrets are generated here, at send time, so that queued mails never contain one.

use super::{email, invitations, recovery};
use crate::store::account_mails::{About, AccountMail};
use crate::store::{Tx, logins};
use crate::{Error, System};
use chrono::TimeDelta;
use messages::mail::{AccountNews, Letter, account_letter};

/// Requested password reset and verification emails are dropped after this delay, because the user no longer expects
/// them.
const AWAITED: TimeDelta = TimeDelta::hours(1);

/// Returns the recipient's name (empty if unknown) and the email's content, or `None` if the email is obsolete.
pub(crate) async fn compose(tx: &Tx, system: &System, mail: &AccountMail) -> Result<Option<(String, Letter)>, Error> {
    let mut name = match mail.login {
        Some(login) => logins::find(tx, login).await?.map(|login| login.name).unwrap_or_default(),
        None => String::new(),
    };
    let late = system.now() - mail.created_at > AWAITED;
    let news = match &mail.about {
        About::PasswordReset | About::VerifyAddress if late => return Ok(None),
        About::PasswordReset => {
            let Some((login, news)) = recovery::mailed_link(tx, system, &mail.address).await? else { return Ok(None) };
            name = login.name;
            news
        }
        About::PasswordChanged => AccountNews::PasswordChanged,
        About::VerifyAddress => {
            let Some(login) = mail.login else { return Ok(None) };
            email::mailed_link(tx, system, mail, login).await?
        }
        About::AddressChanged { to } => AccountNews::AddressChanged { to: to.clone() },
        About::NewLogin { browser, address } => {
            AccountNews::NewLogin { browser: browser.clone(), address: *address, at: mail.created_at }
        }
        About::SecondFactor { title, did } => {
            AccountNews::SecondFactor { title: title.clone(), did: did.clone(), at: mail.created_at }
        }
        About::ProviderLinked { provider } => {
            AccountNews::ProviderLinked { provider: provider.clone(), at: mail.created_at }
        }
        About::Invitation { organization, id } => {
            let Some(news) = invitations::mailed_link(tx, system, *organization, *id).await? else { return Ok(None) };
            news
        }
    };
    if news == AccountNews::AddressTaken {
        // The recipient isn't the user who requested the email, so leave out that user's name.
        name.clear();
    }
    Ok(Some((name, account_letter(&news, system.base_url()))))
}
