//! Limits the wrong second-factor codes per login and day, and warns the user by email. A code is only requested after
//! the password, so anyone who guesses codes already has the password.

use crate::store::Tx;
use crate::store::identity::{factors, logins, wrong_codes};
use crate::store::outgoing::account_mails::{self, AccountMailKind};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::ids::LoginId;

/// The period in which a wrong code counts toward the limit. At most one email is sent per period.
const WRONG_CODE_TTL: TimeDelta = TimeDelta::days(1);

const MAX_WRONG_CODES: usize = 20;

/// Fails if the login has reached the limit of wrong codes. Locks the login until the transaction ends, so that
/// attempts can't run concurrently.
pub(super) async fn check_limit(tx: &Tx, system: &System, login: LoginId) -> Result<(), Error> {
    factors::list_for_update(tx, login).await?;
    if wrong_codes::for_login(tx, login, system.now()).await?.count < MAX_WRONG_CODES {
        return Ok(());
    }
    let message = t!(second_factor.codes_locked);
    Err(Error::field("code", message))
}

/// Records a wrong code, emails the user at most once a day, and commits the transaction.
pub(super) async fn record_and_commit(tx: Tx, system: &System, login: LoginId) -> Result<(), Error> {
    let now = system.now();
    let mut mail_to = None;
    if !wrong_codes::for_login(&tx, login, now).await?.mailed {
        let owner = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
        let (title, did) =
            (t!(second_factor.wrong_code_title).to_owned(), t!(second_factor.wrong_code_entered).to_owned());
        let about = AccountMailKind::SecondFactor { title, did };
        account_mails::enqueue(&tx, Some(login), &owner.email, &about, now).await?;
        mail_to = Some(owner.email);
    }
    wrong_codes::insert(&tx, login, mail_to, now, now + WRONG_CODE_TTL).await?;
    tx.commit().await
}
