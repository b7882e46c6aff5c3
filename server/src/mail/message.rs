//! Builds the MIME message for an outgoing email.

use governance::Timestamp;
use lettre::message::header::{ContentType, Header, HeaderName, HeaderValue};
use lettre::message::{Mailbox, MultiPart, SinglePart};
use lettre::{Address, Message};
use messages::mail::RenderedEmail;
use service::outbox::OutgoingMail;

/// Builds an RFC 5322 message. The `Message-ID` is the same for every attempt. All emails to a member about one request
/// reply to the same id, so that mail clients thread them.
pub fn build_message(mail: &OutgoingMail, from: &Mailbox, at: Timestamp) -> Result<Message, String> {
    let RenderedEmail { subject, text, html, thread, unsubscribe } = &mail.letter;
    let address = mail.to_address.parse::<Address>().map_err(|error| format!("{}: {error}", mail.to_address))?;
    let domain = from.email.domain();
    let mut builder = Message::builder()
        .from(from.clone())
        .to(Mailbox::new(Some(mail.to_name.clone()).filter(|name| !name.is_empty()), address))
        .subject(subject.clone())
        .date(at.into())
        .message_id(Some(format!("<{}@{domain}>", mail.id)))
        // Suppress out-of-office replies (RFC 3834 §5).
        .header(AutoSubmitted("auto-generated".to_owned()));
    if let Some(thread) = thread {
        let thread = format!("<{thread}@{domain}>");
        builder = builder.in_reply_to(thread.clone()).references(thread);
    }
    if let Some(url) = unsubscribe {
        builder = builder.header(ListUnsubscribe(format!("<{url}>")));
    }
    let part = |kind: ContentType, body: &str| SinglePart::builder().header(kind).body(body.to_owned());
    let alternatives = MultiPart::alternative()
        .singlepart(part(ContentType::TEXT_PLAIN, text))
        .singlepart(part(ContentType::TEXT_HTML, html));
    builder.multipart(alternatives).map_err(|error| error.to_string())
}

/// The header with the unsubscribe link (RFC 2369).
#[derive(Clone)]
struct ListUnsubscribe(String);

/// The header that marks an email as automatically generated (RFC 3834).
#[derive(Clone)]
struct AutoSubmitted(String);

impl Header for ListUnsubscribe {
    fn name() -> HeaderName {
        HeaderName::new_from_ascii_str("List-Unsubscribe")
    }

    fn parse(text: &str) -> Result<Self, Box<dyn std::error::Error + Send + Sync>> {
        Ok(Self(text.to_owned()))
    }

    fn display(&self) -> HeaderValue {
        HeaderValue::new(Self::name(), self.0.clone())
    }
}

impl Header for AutoSubmitted {
    fn name() -> HeaderName {
        HeaderName::new_from_ascii_str("Auto-Submitted")
    }

    fn parse(text: &str) -> Result<Self, Box<dyn std::error::Error + Send + Sync>> {
        Ok(Self(text.to_owned()))
    }

    fn display(&self) -> HeaderValue {
        HeaderValue::new(Self::name(), self.0.clone())
    }
}
