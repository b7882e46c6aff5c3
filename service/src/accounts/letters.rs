//! What mails about accounts say. Links get their secrets here, so that none waits in the database.

use super::{email, invitations, recovery};
use crate::store::account_mails::{About, AccountMail};
use crate::store::{Tx, logins};
use crate::{Error, System};
use chrono::TimeDelta;
use messages::mail::{AccountNews, Letter, account_letter};

/// For how long someone waits for a link that they asked for. What couldn't be sent by then would only surprise them.
const AWAITED: TimeDelta = TimeDelta::hours(1);

/// The name of the reader, if it is known, and their letter; `None` where there is nothing to tell any more.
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
        // It goes to someone else.
        name.clear();
    }
    Ok(Some((name, account_letter(&news, system.base_url()))))
}
