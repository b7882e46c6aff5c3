//! Classifies an SMTP rejection as permanent or retryable.

use super::SmtpOutcome;

/// Phrases that show that the mail server rejects the SMTP client, not the email: its greeting, its address or its
/// missing authentication.
const CLIENT_REJECTION_PHRASES: [&str; 8] =
    ["helo", "client host", "client address", "relay access", "relaying", "to relay", "authenticat", "reverse dns"];

/// Phrases that show a limit or a block of the sender, which a later attempt can pass.
const SENDER_LIMIT_PHRASES: [&str; 10] = [
    "quota",
    "daily",
    "per hour",
    "per day",
    "sending limit",
    "rate limit",
    "too many",
    "threshold",
    "throttl",
    "sender",
];

impl SmtpOutcome {
    /// Classifies an SMTP rejection. A 55x status is permanent if it concerns the email's recipient or content (RFC 5321
    /// §4.2.1). Many servers also answer 55x for the connection, the greeting or a limit of the sender. That is
    /// retryable, because it passes or an administrator can fix it. `text` is the server's reply, and `error` is the
    /// message for users.
    pub fn from_smtp_rejection(status: u16, text: &str, error: String) -> Self {
        let about_mail = match parse_enhanced_status(text) {
            // RFC 3463: a bad or disabled recipient, one without a route, and a message that is too large or malformed.
            // Exchange adds 5.1.10 for an unknown recipient.
            Some((1, 1..=6 | 10) | (2, 1 | 3) | (3, 4) | (4, 1 | 4) | (6, _)) => true,
            // These codes have no fixed meaning.
            None | Some((0 | 7, _) | (1, 0)) => {
                let text = text.to_lowercase();
                !CLIENT_REJECTION_PHRASES.iter().chain(&SENDER_LIMIT_PHRASES).any(|phrase| text.contains(phrase))
            }
            Some(_) => false,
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
            (550, "5.1.10 RESOLVER.ADR.RecipientNotFound", true),
            (552, "Message size exceeds fixed limit", true),
            (550, "5.4.5 Daily user sending limit exceeded", false),
            (554, "5.2.2 mailbox full", false),
            (554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", false),
            (550, "5.1.8 Access denied, bad outbound sender", false),
            (550, "5.1.90 You've reached your daily limit for message recipients", false),
            (550, "5.7.705 Access denied, tenant has exceeded threshold", false),
            (550, "Domain example.com has exceeded the max emails per hour", false),
            (550, "Hourly quota exceeded", false),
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
