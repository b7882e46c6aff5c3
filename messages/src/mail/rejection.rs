//! Classifies an SMTP rejection as permanent or retryable.

use super::SmtpOutcome;

/// Phrases that show that the mail server rejects the SMTP client, not the email: its greeting, its address or its
/// missing authentication.
const CLIENT_REJECTION_PHRASES: [&str; 8] =
    ["helo", "client host", "client address", "relay access", "relaying", "to relay", "authenticat", "reverse dns"];

impl SmtpOutcome {
    /// Classifies an SMTP rejection. A 55x status is permanent if it concerns the email's sender, recipient or content
    /// (RFC 5321 §4.2.1). Many servers also reject the connection or greeting with 55x after the recipient. That is
    /// retryable, because an administrator can fix it. `text` is the server's reply, and `error` is the message for
    /// users.
    pub fn from_smtp_rejection(status: u16, text: &str, error: String) -> Self {
        let about_mail = match parse_enhanced_status(text) {
            // RFC 3463: address, mailbox, routing and content errors, and a message that is too large.
            Some((1 | 2 | 4 | 6, _) | (3, 4)) => true,
            // Mail system and protocol errors.
            Some((3 | 5, _)) => false,
            _ => {
                let text = text.to_lowercase();
                !CLIENT_REJECTION_PHRASES.iter().any(|phrase| text.contains(phrase))
            }
        };
        if (550..560).contains(&status) && about_mail { Self::Refused(error) } else { Self::Failed(error) }
    }
}

/// Parses the subject and detail of a permanent enhanced status code: `(1, 1)` for `5.1.1`.
fn parse_enhanced_status(text: &str) -> Option<(u16, u16)> {
    text.split_whitespace().find_map(|word| {
        let word = word.trim_matches(|c: char| !c.is_ascii_digit());
        let numbers: Vec<u16> = word.split('.').map(str::parse).collect::<Result<_, _>>().ok()?;
        match numbers[..] {
            [5, subject, detail] => Some((subject, detail)),
            _ => None,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_rejections_of_the_email_itself_are_permanent() {
        for (status, text, is_permanent) in [
            (550, "no such user", true),
            (550, "sorry, no mailbox here by that name (#5.1.1)", true),
            (550, "5.1.1 <x@relay.example.com>: User unknown in relay recipient table", true),
            (552, "5.3.4 Message size exceeds fixed limit", true),
            (550, "5.4.1 Recipient address rejected: Access denied", true),
            (554, "5.7.1 Message rejected as spam", true),
            (554, "Transaction failed", true),
            (550, "5.7.1 <[127.0.0.1]>: Helo command rejected: invalid name", false),
            (550, "Access denied - Invalid HELO name (See RFC2821 4.1.1.1)", false),
            (554, "5.7.1 <unknown[192.0.2.1]>: Client host rejected: Access denied", false),
            (554, "5.7.1 <el@example.com>: Relay access denied", false),
            (550, "5.7.1 Unable to relay", false),
            (550, "5.5.2 Protocol error", false),
            (550, "5.3.2 System not accepting network messages", false),
            (530, "5.7.0 Authentication required", false),
            (503, "5.1.1 bad sequence of commands", false),
        ] {
            let outcome = SmtpOutcome::from_smtp_rejection(status, text, text.to_owned());
            assert_eq!(outcome == SmtpOutcome::Refused(text.to_owned()), is_permanent, "{status} {text}");
        }
    }
}
