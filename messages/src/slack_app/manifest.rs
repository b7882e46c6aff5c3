//! The manifest from which an admin creates the app.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The bot's permissions: to send direct messages, and to find people by their email address.
pub const BOT_SCOPES: [&str; 4] = ["chat:write", "im:write", "users:read", "users:read.email"];

/// The way in which clicks reach the server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum SlackTransport {
    /// The server opens a WebSocket, so it needs no public address.
    #[default]
    Socket,
    /// Slack posts signed requests to the server.
    Http,
}

/// Builds the manifest. `request_url` is the server's endpoint for [`SlackTransport::Http`].
pub fn manifest(transport: SlackTransport, request_url: &str) -> Value {
    let interactivity = match transport {
        SlackTransport::Socket => json!({ "is_enabled": true }),
        SlackTransport::Http => json!({ "is_enabled": true, "request_url": request_url }),
    };
    json!({
        "display_information": { "name": "Countersign", "description": t!(slack_app.app_description) },
        "features": {
            "app_home": {
                "home_tab_enabled": false,
                "messages_tab_enabled": true,
                "messages_tab_read_only_enabled": true,
            },
            "bot_user": { "display_name": "countersign", "always_online": true },
        },
        "oauth_config": { "scopes": { "bot": BOT_SCOPES } },
        "settings": {
            "interactivity": interactivity,
            "org_deploy_enabled": false,
            "socket_mode_enabled": transport == SlackTransport::Socket,
            "token_rotation_enabled": false,
        },
    })
}

/// Returns the page at Slack that creates an app from the manifest.
pub fn create_app_url(manifest: &Value) -> String {
    let encoded: String = url::form_urlencoded::byte_serialize(manifest.to_string().as_bytes()).collect();
    format!("https://api.slack.com/apps?new_app=1&manifest_json={}", encoded.replace('+', "%20"))
}
