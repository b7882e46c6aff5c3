//! How many wrong codes can be entered for a login in a day, and the email about them. Only someone who has the password is
//! asked for a code, so whoever guesses codes has it.

use crate::store::account_mails::{self, About};
use crate::store::{Tx, factors, logins, wrong_codes};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::ids::LoginId;

/// For how long a wrong code counts. Within that time, one email is sent.
const COUNTS: TimeDelta = TimeDelta::days(1);

/// After how many no other code is taken.
const MOST: usize = 20;

/// Whether another code can be tried. Nobody else tries one until the transaction ends.
///
/// # Errors
/// [`Error::Invalid`] with the field `code`.
pub(super) async fn check(tx: &Tx, system: &System, login: LoginId) -> Result<(), Error> {
    factors::for_change(tx, login).await?;
    if wrong_codes::of_login(tx, login, system.now()).await?.count < MOST {
        return Ok(());
    }
    let says = t!(second_factor.codes_locked);
    Err(Error::field("code", says))
}

/// Notes that a code was wrong, and mails the login's holder, once a day. Ends the transaction.
pub(super) async fn note(tx: Tx, system: &System, login: LoginId) -> Result<(), Error> {
    let now = system.now();
    let mut mail_to = None;
    if !wrong_codes::of_login(&tx, login, now).await?.mailed {
        let owner = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
        let (title, did) =
            (t!(second_factor.wrong_code_title).to_owned(), t!(second_factor.wrong_code_entered).to_owned());
        let about = About::SecondFactor { title, did };
        account_mails::enqueue(&tx, Some(login), &owner.email, &about, now).await?;
        mail_to = Some(owner.email);
    }
    wrong_codes::insert(&tx, login, mail_to, now, now + COUNTS).await?;
    tx.commit().await
}
