//! Helpers that treat the outboxes of account mails, urgent mails and ordinary mails as one.

use messages::mail::SmtpOutcome;
use service::outbox::{AccountMails, Mails, Outbox, OutgoingMail};
use service::{Error, System};

pub async fn lease_mails(system: &System) -> Result<Vec<OutgoingMail>, Error> {
    let mut leased = AccountMails.lease_due(system, &[]).await?;
    leased.extend(Mails::Urgent.lease_due(system, &[]).await?);
    leased.extend(Mails::Ordinary.lease_due(system, &[]).await?);
    Ok(leased)
}

pub async fn settle_mail(system: &System, mail: &OutgoingMail, outcome: &SmtpOutcome) -> Result<(), Error> {
    if mail.is_account_mail {
        AccountMails.settle(system, mail, outcome).await
    } else {
        Mails::Ordinary.settle(system, mail, outcome).await
    }
}
