//! Emails about a user's account. They don't belong to an organization, and some contain a single-use link.

use super::Letter;
use super::sheet::{LINE, Sheet};
use super::{SUBJECT_MOST, html, text};
use crate::brief::instant_in_words;
use governance::Timestamp;
use governance::visible::one_line;
use governance::zone::Tz;
use std::net::IpAddr;

/// The data for an email about an account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AccountNews {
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
        did: String,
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
        by: Option<String>,
        url: String,
    },
}

/// Renders an account email. `public_url` is the server's public URL, without a trailing slash.
pub fn account_letter(news: &AccountNews, public_url: &str) -> Letter {
    let sheet = sheet(news, public_url);
    Letter {
        subject: one_line(&subject(news), SUBJECT_MOST),
        text: text::render(&sheet),
        html: html::render(&sheet),
        thread: None,
        unsubscribe: sheet.settings.map(|(_, url)| url),
    }
}

fn subject(news: &AccountNews) -> String {
    let subject = match news {
        AccountNews::PasswordReset { .. } => t!(account_email.reset_subject),
        AccountNews::NoPassword { .. } => t!(account_email.no_password_subject),
        AccountNews::PasswordChanged => t!(account_email.password_changed_subject),
        AccountNews::VerifyAddress { .. } => t!(account_email.verify_subject),
        AccountNews::AddressTaken => t!(account_email.address_taken_subject),
        AccountNews::AddressChanged { .. } => t!(account_email.address_changed_subject),
        AccountNews::NewLogin { .. } => t!(account_email.new_login_subject),
        AccountNews::SecondFactor { title, .. } => return t!(account_email.second_factor_subject, title),
        AccountNews::ProviderLinked { provider, .. } => return t!(account_email.linked_subject, provider),
        AccountNews::Invitation { organization, .. } => return t!(account_email.invitation_subject, organization),
    };
    subject.to_owned()
}

fn sheet(news: &AccountNews, public_url: &str) -> Sheet {
    let page = |path: &str| format!("{public_url}{path}");
    let sheet = Sheet {
        from: None,
        hazard: None,
        title: String::new(),
        says: String::new(),
        why: None,
        quote: None,
        facts: Vec::new(),
        items: Vec::new(),
        more: 0,
        link: (t!(account_email.open_product), public_url.to_owned()),
        because: String::new(),
        settings: None,
    };
    match news {
        AccountNews::PasswordReset { url } => Sheet {
            title: t!(account_email.reset_title).to_owned(),
            says: t!(account_email.reset_text).to_owned(),
            link: (t!(account_email.reset_button), url.clone()),
            because: t!(account_email.reset_footer, forgot_footer = FORGOTTEN),
            ..sheet
        },
        AccountNews::NoPassword { provider } => Sheet {
            title: t!(account_email.no_password_title).to_owned(),
            says: t!(account_email.no_password_text, provider = one_line(provider, LINE)),
            link: (t!(account_email.log_in), page("/login")),
            because: FORGOTTEN.to_owned(),
            ..sheet
        },
        AccountNews::PasswordChanged => Sheet {
            title: t!(account_email.password_changed_title).to_owned(),
            says: t!(account_email.password_changed_text).to_owned(),
            why: Some(t!(account_email.password_changed_warning).to_owned()),
            link: (t!(account_email.password_changed_button), page("/login/forgot-password")),
            because: t!(account_email.password_changed_footer).to_owned(),
            ..sheet
        },
        AccountNews::VerifyAddress { url } => Sheet {
            title: t!(account_email.verify_title).to_owned(),
            says: t!(account_email.verify_text).to_owned(),
            link: (t!(account_email.verify_button), url.clone()),
            because: ENTERED.to_owned(),
            ..sheet
        },
        AccountNews::AddressTaken => Sheet {
            title: t!(account_email.address_taken_title).to_owned(),
            says: t!(account_email.address_taken_text).to_owned(),
            link: (t!(account_email.log_in), page("/login")),
            because: ENTERED.to_owned(),
            ..sheet
        },
        AccountNews::AddressChanged { to } => Sheet {
            title: t!(account_email.address_changed_title).to_owned(),
            says: t!(account_email.address_changed_text, email = one_line(to, LINE)),
            why: Some(t!(account_email.address_changed_warning).to_owned()),
            because: t!(account_email.address_changed_footer).to_owned(),
            ..sheet
        },
        AccountNews::NewLogin { browser, address, at } => Sheet {
            title: t!(account_email.new_login_title, browser = one_line(browser, LINE)),
            says: t!(account_email.new_login_text).to_owned(),
            why: Some(t!(account_email.new_login_warning).to_owned()),
            facts: vec![
                (t!(account_email.new_login_ip_address), address.to_string()),
                (t!(account_email.when), instant_in_words(*at, Tz::UTC)),
            ],
            link: (t!(account_email.new_login_button), page("/account#sessions")),
            because: t!(account_email.new_login_footer).to_owned(),
            settings: Some((t!(account_email.new_login_turn_off), page("/account#new-logins"))),
            ..sheet
        },
        AccountNews::SecondFactor { title, did, at } => Sheet {
            title: one_line(title, LINE),
            says: t!(account_email.second_factor_text, did = one_line(did, LINE)),
            why: Some(t!(account_email.second_factor_warning).to_owned()),
            facts: vec![(t!(account_email.when), instant_in_words(*at, Tz::UTC))],
            link: (t!(account_email.second_factor_button), page("/account#second-factor")),
            because: t!(account_email.second_factor_footer).to_owned(),
            ..sheet
        },
        AccountNews::ProviderLinked { provider, at } => Sheet {
            title: t!(account_email.linked_title).to_owned(),
            says: t!(account_email.linked_text, provider = one_line(provider, LINE)),
            why: Some(t!(account_email.linked_warning).to_owned()),
            facts: vec![(t!(account_email.when), instant_in_words(*at, Tz::UTC))],
            link: (t!(account_email.second_factor_button), page("/account#single-sign-on")),
            because: t!(account_email.linked_footer).to_owned(),
            ..sheet
        },
        AccountNews::Invitation { organization, by, url } => {
            let organization = one_line(organization, LINE);
            let by = by.as_ref().map(|by| one_line(by, LINE));
            Sheet {
                title: t!(account_email.invitation_title, organization),
                says: by.map_or_else(
                    || t!(account_email.invitation_text).to_owned(),
                    |by| t!(account_email.invitation_text_by, inviter = by),
                ),
                link: (t!(account_email.invitation_button), url.clone()),
                because: t!(account_email.invitation_footer).to_owned(),
                from: Some(organization),
                ..sheet
            }
        }
    }
}

/// The footer for emails that follow a password reset request.
const FORGOTTEN: &str = t!(account_email.forgot_footer);

/// The footer for emails to an address that someone entered in their account.
const ENTERED: &str = t!(account_email.entered_footer);
