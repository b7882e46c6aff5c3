//! Reads what people do in Slack. Socket Mode and HTTP deliver the same payloads.

use super::modal::REASON;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::RequestId;
use governance::payloads::payload::Digest;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use uuid::Uuid;

/// A signed request or an approval that is older than this is refused.
pub const MAX_CLICK_AGE: TimeDelta = TimeDelta::minutes(5);

pub(super) const APPROVE: &str = "approve";
pub(super) const REJECT: &str = "reject";
pub(super) const TEST: &str = "test";

/// The value of a button: the request that the reader saw, and their copy of the message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ButtonTarget {
    /// The message's ID in the outbox. It's random, so only the recipient's copy reveals it.
    pub message: Uuid,
    pub request: RequestId,
    /// The request's number, for the title of the modal.
    pub number: u64,
    pub digest: Digest,
}

/// The Slack user who acted, and the conversation in which to answer them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin {
    pub user: String,
    pub channel: String,
}

/// A click on Approve or Reject. The modal of a rejection carries it to the submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Click {
    pub target: ButtonTarget,
    pub channel: String,
    /// Slack's time of the click. A redelivery has the same one.
    pub at: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Interaction {
    Approve(Click),
    /// The first step of a rejection. `trigger` opens the modal, and lasts three seconds.
    AskForReason {
        click: Click,
        trigger: String,
    },
    Reject {
        click: Click,
        reason: String,
    },
    /// A click on the test message's button.
    Test,
}

impl Interaction {
    /// Returns `None` for anything that the app's buttons and modal don't produce. Team IDs are ignored, because they
    /// differ from the app's own on Enterprise Grid.
    pub fn read(payload: &Value) -> Option<(Origin, Self)> {
        let text = |value: &Value| value.as_str().filter(|text| !text.contains('\0')).map(str::to_owned);
        let user = text(&payload["user"]["id"])?;
        match payload["type"].as_str()? {
            "block_actions" => {
                let (action, channel) = (&payload["actions"][0], text(&payload["container"]["channel_id"])?);
                let click = || {
                    let target = serde_json::from_str(action["value"].as_str()?).ok()?;
                    Some(Click { target, channel: channel.clone(), at: parse_time(action["action_ts"].as_str()?)? })
                };
                let interaction = match action["action_id"].as_str()? {
                    APPROVE => Self::Approve(click()?),
                    REJECT => Self::AskForReason { click: click()?, trigger: text(&payload["trigger_id"])? },
                    TEST => Self::Test,
                    _ => return None,
                };
                Some((Origin { user, channel }, interaction))
            }
            "view_submission" if payload["view"]["callback_id"] == REJECT => {
                let click: Click = serde_json::from_str(payload["view"]["private_metadata"].as_str()?).ok()?;
                let reason = payload["view"]["state"]["values"][REASON][REASON]["value"].as_str().unwrap_or_default();
                Some((
                    Origin { user, channel: click.channel.clone() },
                    Self::Reject { click, reason: reason.to_owned() },
                ))
            }
            _ => None,
        }
    }
}

/// Parses a time such as `1767787200.000216`.
fn parse_time(text: &str) -> Option<Timestamp> {
    let (seconds, fraction) = text.split_once('.').unwrap_or((text, ""));
    let micros: u32 = format!("{fraction:0<6}").get(..6)?.parse().ok()?;
    Timestamp::from_timestamp(seconds.parse().ok()?, micros * 1000)
}
