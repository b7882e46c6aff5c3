//! Emails about a user's account. They don't belong to an organization, and some contain a single-use link.

use super::RenderedEmail;
use super::layout::{EmailLayout, MAX_LINE_CHARS};
use super::{MAX_SUBJECT_CHARS, html, text};
use crate::brief::format_timestamp;
use governance::Timestamp;
use governance::support::visible::one_line;
use governance::timing::zone::Tz;
use std::net::IpAddr;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AccountEmail {
    /// A link for choosing a new password.
    PasswordReset {
        url: String,
    },
    /// Someone requested a password reset, but the recipient logs in with a provider and has no password.
    NoPassword {
        provider: String,
    },
    PasswordChanged,
    /// A link for verifying the email address.
    VerifyAddress {
        url: String,
    },
    /// Someone tried to add this email address to their account, but another account already uses it.
    AddressTaken,
    /// The account's email address changed. Sent to the old address.
    AddressChanged {
        to: String,
    },
    /// Someone logged in from a new browser.
    NewLogin {
        /// The browser's display name.
        browser: String,
        address: IpAddr,
        at: Timestamp,
    },
    /// The recipient's passkeys, authenticator apps or recovery codes changed, a recovery code was used, or a wrong
    /// code was entered.
    SecondFactor {
        /// The email's title: "Second factor added".
        title: String,
        /// A phrase that describes the event: "added the passkey Laptop".
        activity: String,
        at: Timestamp,
    },
    /// A provider account was linked to the recipient's login.
    ProviderLinked {
        provider: String,
        at: Timestamp,
    },
    /// A link for joining an organization.
    Invitation {
        organization: String,
        inviter: Option<String>,
        url: String,
    },
}

/// Renders an account email. `public_url` is the server's public URL, without a trailing slash.
pub fn render_account_email(content: &AccountEmail, public_url: &str) -> RenderedEmail {
    let sheet = build_layout(content, public_url);
    RenderedEmail {
        subject: one_line(&subject(content), MAX_SUBJECT_CHARS),
        text: text::render(&sheet),
        html: html::render(&sheet),
        thread: None,
        unsubscribe: sheet.settings.map(|(_, url)| url),
    }
}

fn subject(content: &AccountEmail) -> String {
    let subject = match content {
        AccountEmail::PasswordReset { .. } => t!(account_email.reset_subject),
        AccountEmail::NoPassword { .. } => t!(account_email.no_password_subject),
        AccountEmail::PasswordChanged => t!(account_email.password_changed_subject),
        AccountEmail::VerifyAddress { .. } => t!(account_email.verify_subject),
        AccountEmail::AddressTaken => t!(account_email.address_taken_subject),
        AccountEmail::AddressChanged { .. } => t!(account_email.address_changed_subject),
        AccountEmail::NewLogin { .. } => t!(account_email.new_login_subject),
        AccountEmail::SecondFactor { title, .. } => return t!(account_email.second_factor_subject, title),
        AccountEmail::ProviderLinked { provider, .. } => return t!(account_email.linked_subject, provider),
        AccountEmail::Invitation { organization, .. } => return t!(account_email.invitation_subject, organization),
    };
    subject.to_owned()
}

fn build_layout(content: &AccountEmail, public_url: &str) -> EmailLayout {
    let page = |path: &str| format!("{public_url}{path}");
    let defaults = EmailLayout {
        from: None,
        banner: None,
        title: String::new(),
        summary: String::new(),
        explanation: None,
        quote: None,
        details: Vec::new(),
        items: Vec::new(),
        omitted_count: 0,
        link: (t!(account_email.open_product), public_url.to_owned()),
        footer: String::new(),
        settings: None,
    };
    match content {
        AccountEmail::PasswordReset { url } => EmailLayout {
            title: t!(account_email.reset_title).to_owned(),
            summary: t!(account_email.reset_text).to_owned(),
            link: (t!(account_email.reset_button), url.clone()),
            footer: t!(account_email.reset_footer, forgot_footer = FORGOT_PASSWORD_FOOTER),
            ..defaults
        },
        AccountEmail::NoPassword { provider } => EmailLayout {
            title: t!(account_email.no_password_title).to_owned(),
            summary: t!(account_email.no_password_text, provider = one_line(provider, MAX_LINE_CHARS)),
            link: (t!(account_email.log_in), page("/login")),
            footer: FORGOT_PASSWORD_FOOTER.to_owned(),
            ..defaults
        },
        AccountEmail::PasswordChanged => EmailLayout {
            title: t!(account_email.password_changed_title).to_owned(),
            summary: t!(account_email.password_changed_text).to_owned(),
            explanation: Some(t!(account_email.password_changed_warning).to_owned()),
            link: (t!(account_email.password_changed_button), page("/login/forgot-password")),
            footer: t!(account_email.password_changed_footer).to_owned(),
            ..defaults
        },
        AccountEmail::VerifyAddress { url } => EmailLayout {
            title: t!(account_email.verify_title).to_owned(),
            summary: t!(account_email.verify_text).to_owned(),
            link: (t!(account_email.verify_button), url.clone()),
            footer: ADDRESS_ENTERED_FOOTER.to_owned(),
            ..defaults
        },
        AccountEmail::AddressTaken => EmailLayout {
            title: t!(account_email.address_taken_title).to_owned(),
            summary: t!(account_email.address_taken_text).to_owned(),
            link: (t!(account_email.log_in), page("/login")),
            footer: ADDRESS_ENTERED_FOOTER.to_owned(),
            ..defaults
        },
        AccountEmail::AddressChanged { to } => EmailLayout {
            title: t!(account_email.address_changed_title).to_owned(),
            summary: t!(account_email.address_changed_text, email = one_line(to, MAX_LINE_CHARS)),
            explanation: Some(t!(account_email.address_changed_warning).to_owned()),
            footer: t!(account_email.address_changed_footer).to_owned(),
            ..defaults
        },
        AccountEmail::NewLogin { browser, address, at } => EmailLayout {
            title: t!(account_email.new_login_title, browser = one_line(browser, MAX_LINE_CHARS)),
            summary: t!(account_email.new_login_text).to_owned(),
            explanation: Some(t!(account_email.new_login_warning).to_owned()),
            details: vec![
                (t!(account_email.new_login_ip_address), address.to_string()),
                (t!(account_email.when), format_timestamp(*at, Tz::UTC)),
            ],
            link: (t!(account_email.new_login_button), page("/account#sessions")),
            footer: t!(account_email.new_login_footer).to_owned(),
            settings: Some((t!(account_email.new_login_turn_off), page("/account#new-logins"))),
            ..defaults
        },
        AccountEmail::SecondFactor { title, activity: did, at } => EmailLayout {
            title: one_line(title, MAX_LINE_CHARS),
            summary: t!(account_email.second_factor_text, did = one_line(did, MAX_LINE_CHARS)),
            explanation: Some(t!(account_email.second_factor_warning).to_owned()),
            details: vec![(t!(account_email.when), format_timestamp(*at, Tz::UTC))],
            link: (t!(account_email.second_factor_button), page("/account#second-factor")),
            footer: t!(account_email.second_factor_footer).to_owned(),
            ..defaults
        },
        AccountEmail::ProviderLinked { provider, at } => EmailLayout {
            title: t!(account_email.linked_title).to_owned(),
            summary: t!(account_email.linked_text, provider = one_line(provider, MAX_LINE_CHARS)),
            explanation: Some(t!(account_email.linked_warning).to_owned()),
            details: vec![(t!(account_email.when), format_timestamp(*at, Tz::UTC))],
            link: (t!(account_email.second_factor_button), page("/account#single-sign-on")),
            footer: t!(account_email.linked_footer).to_owned(),
            ..defaults
        },
        AccountEmail::Invitation { organization, inviter: by, url } => {
            let organization = one_line(organization, MAX_LINE_CHARS);
            let by = by.as_ref().map(|by| one_line(by, MAX_LINE_CHARS));
            EmailLayout {
                title: t!(account_email.invitation_title, organization),
                summary: by.map_or_else(
                    || t!(account_email.invitation_text).to_owned(),
                    |by| t!(account_email.invitation_text_by, inviter = by),
                ),
                link: (t!(account_email.invitation_button), url.clone()),
                footer: t!(account_email.invitation_footer).to_owned(),
                from: Some(organization),
                ..defaults
            }
        }
    }
}

/// The footer for emails that follow a password reset request.
const FORGOT_PASSWORD_FOOTER: &str = t!(account_email.forgot_footer);

/// The footer for emails to an address that someone entered in their account.
const ADDRESS_ENTERED_FOOTER: &str = t!(account_email.entered_footer);
