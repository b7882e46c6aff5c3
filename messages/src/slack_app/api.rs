//! Interprets the answers of Slack's Web API.

use crate::back_off::back_off;
use crate::outgoing::parse_retry_after;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::support::visible::one_line;
use serde::{Deserialize, Serialize};
use serde_json::Value;

const INITIAL_RETRY_DELAY: TimeDelta = TimeDelta::seconds(2);
const MAX_RETRY_DELAY: TimeDelta = TimeDelta::minutes(5);

/// The backoff for rate limits only spreads a large batch out.
const MAX_LIMITED_DELAY: TimeDelta = TimeDelta::seconds(20);

/// About a day of retries.
const MAX_FAILURES: u32 = 300;

/// The pause after a 429 without `Retry-After`, and the longest one that is obeyed.
const DEFAULT_PAUSE: TimeDelta = TimeDelta::minutes(1);
const MAX_PAUSE: TimeDelta = TimeDelta::days(1);

/// The reason why a member gets no direct messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Unreachable {
    #[error("{}", t!(slack_app.not_found))]
    Missing,
    /// A guest, a bot, or someone from another organization's workspace.
    #[error("{}", t!(slack_app.guest))]
    Guest,
    #[error("{}", t!(slack_app.deactivated))]
    Deactivated,
}

/// A failed call. It displays as a sentence without a full stop.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SlackError {
    /// The method must not be called for this long.
    #[error("{}", t!(slack_app.limited))]
    Limited(TimeDelta),
    /// No usable answer came. Holds the reason.
    #[error("{}", t!(slack_app.unavailable, reason = .0))]
    Unavailable(String),
    /// Holds Slack's error code.
    #[error("{}", t!(slack_app.refused, code = .0))]
    Refused(String),
    #[error(transparent)]
    Unreachable(#[from] Unreachable),
}

impl SlackError {
    fn has_code(&self, codes: &[&str]) -> bool {
        matches!(self, Self::Refused(code) if codes.contains(&code.as_str()))
    }

    pub fn is_unknown_channel(&self) -> bool {
        self.has_code(&["channel_not_found"])
    }

    /// Whether Slack refused a message for its blocks, so that a single line could pass.
    pub fn is_about_blocks(&self) -> bool {
        self.has_code(&["invalid_blocks", "invalid_blocks_format", "msg_too_long", "msg_blocks_too_long"])
    }

    /// Returns the time of the next attempt after `failures` failed ones, or `None` to give up. A refused token is
    /// retried, because an admin can replace it.
    pub fn retry_at(&self, failures: u32, now: Timestamp, random: u64) -> Option<Timestamp> {
        let is_final = self.is_about_blocks()
            || self.has_code(&["message_not_found", "cant_update_message", "edit_window_closed", "channel_not_found"]);
        let delay = back_off(INITIAL_RETRY_DELAY, MAX_RETRY_DELAY, failures, random);
        match self {
            Self::Limited(pause) => Some(now + delay.min(MAX_LIMITED_DELAY).max(*pause)),
            Self::Unreachable(_) => None,
            Self::Unavailable(_) | Self::Refused(_) => (!is_final && failures < MAX_FAILURES).then(|| now + delay),
        }
    }
}

/// Returns the JSON of a successful answer. Slack reports most errors with status 200.
pub fn read_response(status: u16, retry_after: Option<&str>, body: &[u8], now: Timestamp) -> Result<Value, SlackError> {
    let answer: Value = serde_json::from_slice(body).unwrap_or_default();
    let pause = retry_after.and_then(|text| parse_retry_after(text, now)).map(|pause| pause.min(MAX_PAUSE));
    match (status, answer["error"].as_str(), pause) {
        (200, ..) if answer["ok"] == true => Ok(answer),
        (.., Some(pause)) => Err(SlackError::Limited(pause)),
        (429, ..) | (_, Some("ratelimited" | "rate_limited"), _) => Err(SlackError::Limited(DEFAULT_PAUSE)),
        (_, Some("users_not_found" | "user_not_found" | "user_not_visible"), _) => Err(Unreachable::Missing.into()),
        (_, Some("user_disabled"), _) => Err(Unreachable::Deactivated.into()),
        (_, Some(code), _) => Err(SlackError::Refused(one_line(code, 60))),
        _ => Err(SlackError::Unavailable(t!(slack_app.unexpected_answer, status))),
    }
}

/// A full member of the workspace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlackUser {
    pub id: String,
    pub name: String,
}

impl SlackUser {
    /// Reads the `user` of `users.info` or `users.lookupByEmail`.
    pub fn from_json(user: &Value) -> Result<Self, Unreachable> {
        let id = user["id"].as_str().ok_or(Unreachable::Missing)?;
        if user["deleted"] == true {
            return Err(Unreachable::Deactivated);
        }
        if ["is_restricted", "is_ultra_restricted", "is_stranger", "is_bot"].iter().any(|flag| user[flag] == true) {
            return Err(Unreachable::Guest);
        }
        let name = ["real_name", "name"].iter().find_map(|key| user[key].as_str().filter(|name| !name.is_empty()));
        Ok(Self { id: one_line(id, 64), name: one_line(name.unwrap_or(id), 100) })
    }
}
