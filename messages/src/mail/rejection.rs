//! Classifies an SMTP rejection as permanent or retryable.

use super::SmtpOutcome;

/// The part of an email that a mail server refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SmtpStage {
    /// `MAIL FROM`.
    Sender,
    /// `RCPT TO`.
    Recipient,
    /// `DATA`, or the email that follows it.
    Content,
}

impl SmtpOutcome {
    /// Gives an email up only if its recipient is wrong, or it's too large. Any other refusal can concern all emails,
    /// so it's retried until it passes or an administrator notices. `text` is the server's reply, and `error` is the
    /// message for users.
    pub fn from_smtp_reply(stage: SmtpStage, status: u16, text: &str, error: String) -> Self {
        // The enhanced codes are those of RFC 3463. Exchange adds 5.1.10 for an unknown recipient. A plain 550 isn't
        // enough, because Exim also refuses a client or a sender that way.
        let code = parse_enhanced_status(text);
        let is_wrong_address = matches!((status, code), (500.., Some([5, 1, 1..=4 | 6 | 10])));
        let is_wrong_recipient = stage == SmtpStage::Recipient && is_wrong_address;
        let is_too_large = match code {
            Some(code) => status >= 500 && matches!(code, [5, 2, 3] | [5, 3, 4]),
            // Before the content, 552 means a full mailbox or a limit of the sender.
            None => status == 552 && stage == SmtpStage::Content,
        };
        if is_wrong_recipient || is_too_large { Self::Refused(error) } else { Self::Failed(error) }
    }
}

/// Finds an error's enhanced status code, such as `5.1.1`. Some servers put it at the end.
fn parse_enhanced_status(text: &str) -> Option<[u16; 3]> {
    text.split_whitespace().find_map(|word| {
        let word = word.trim_matches(|c: char| !c.is_ascii_digit());
        let numbers: Vec<u16> = word.split('.').map(str::parse).collect::<Result<_, _>>().ok()?;
        match numbers[..] {
            [class @ (4 | 5), subject, detail] => Some([class, subject, detail]),
            _ => None,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::SmtpStage::{Content, Recipient, Sender};
    use super::*;

    #[test]
    fn only_a_wrong_recipient_and_the_size_are_permanent() {
        let everywhere = &[Sender, Recipient, Content][..];
        for (status, text, permanent_at) in [
            (550, "sorry, no mailbox here by that name (#5.1.1)", &[Recipient][..]),
            (550, "5.1.1 <x@relay.example.com>: User unknown in relay recipient table", &[Recipient]),
            (501, "5.1.3 Bad recipient address syntax", &[Recipient]),
            (550, "5.1.10 RESOLVER.ADR.RecipientNotFound", &[Recipient]),
            (552, "5.3.4 Message size exceeds fixed limit", everywhere),
            (550, "5.2.3 Message too large for this recipient", everywhere),
            (552, "Message size exceeds fixed limit", &[Content]),
            (550, "relay not permitted", &[]),
            (550, "Sender verification failed", &[]),
            (550, "5.7.0 Mail relay denied", &[]),
            (554, "Message rejected: Sending paused for this account", &[]),
            (554, "5.7.1 Message rejected as spam", &[]),
            (554, "5.7.1 <unknown[192.0.2.1]>: Client host rejected: Access denied", &[]),
            (550, "5.1.0 <countersign@example.com>: Sender address rejected", &[]),
            (550, "5.1.8 Access denied, bad outbound sender", &[]),
            (550, "5.1.90 You've reached your daily limit for message recipients", &[]),
            (550, "5.4.5 Daily user sending limit exceeded", &[]),
            (552, "5.2.2 mailbox full", &[]),
            (550, "4.7.1 Try again later", &[]),
            (450, "5.1.1 Unknown for now", &[]),
            (452, "4.3.4 Too large for now", &[]),
            (530, "5.7.0 Authentication required", &[]),
        ] {
            for stage in everywhere {
                let outcome = SmtpOutcome::from_smtp_reply(*stage, status, text, text.to_owned());
                let is_permanent = outcome == SmtpOutcome::Refused(text.to_owned());
                assert_eq!(is_permanent, permanent_at.contains(stage), "{stage:?}: {status} {text}");
            }
        }
    }
}
