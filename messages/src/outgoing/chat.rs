//! The chat app that receives a webhook's messages.

use super::Endpoint;
use serde::{Deserialize, Serialize};

/// The chat app that receives Slack-format messages. Apps differ in how they read them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Chat {
    /// Detects the app from the webhook's URL.
    #[default]
    Auto,
    /// Slack, or Mattermost, which reads text the same way.
    Slack,
    /// Rocket.Chat, which shows Slack's escapes (`&amp;`) literally.
    RocketChat,
}

impl Chat {
    /// All options, in display order.
    pub const ALL: [Self; 3] = [Self::Auto, Self::Slack, Self::RocketChat];

    /// Resolves [`Auto`](Self::Auto) to a specific app. Rocket.Chat's URLs end in `/hooks/ID/TOKEN`, and Mattermost's
    /// in `/hooks/ID`.
    pub fn resolve(self, endpoint: &Endpoint) -> Self {
        if self != Self::Auto {
            return self;
        }
        let path = endpoint.as_str().split('?').next().unwrap_or_default();
        // The first three segments are the scheme, an empty string and the host.
        let hook = path.split('/').skip(3).skip_while(|part| *part != "hooks").skip(1);
        if hook.filter(|part| !part.is_empty()).count() > 1 { Self::RocketChat } else { Self::Slack }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chat_app_is_detected_from_the_url_unless_set() {
        for (url, chat) in [
            ("https://hooks.slack.com/services/T012/B345/aBcDeF", Chat::Slack),
            ("https://chat.example.com/hooks/k1yb4c7xwbgz3q", Chat::Slack),
            ("https://chat.example.com/hooks/k1yb4c7xwbgz3q/?a=b/c", Chat::Slack),
            ("https://chat.example.com/hooks/64f0c2/Zk3q9Y", Chat::RocketChat),
            ("https://example.com/chat/hooks/64f0c2/Zk3q9Y", Chat::RocketChat),
        ] {
            let endpoint = url.parse().unwrap();
            assert_eq!(Chat::Auto.resolve(&endpoint), chat, "{url}");
            assert_eq!(Chat::RocketChat.resolve(&endpoint), Chat::RocketChat);
        }
    }
}
