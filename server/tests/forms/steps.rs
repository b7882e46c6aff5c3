//! Steps that several files take.

use serde_json::Value;

use crate::driver::{Page, Rest};

pub struct OpenedRequest {
    pub id: String,
    pub number: u64,
    /// The path of its page.
    pub page: String,
}

pub async fn open_request(rest: &Rest, body: Value) -> OpenedRequest {
    let request = rest.post("/requests", body).await;
    let id = request["id"].as_str().unwrap().to_owned();
    OpenedRequest { page: format!("/approvals/{id}"), number: request["number"].as_u64().unwrap(), id }
}

/// Approves the displayed request where the page asks once more, as it does for a critical risk.
pub async fn approve_and_confirm(page: &Page) {
    page.main().open_dialog("Approve #", "Approve #").press("Yes, approve").await;
}

/// Rejects the displayed request or requests.
pub async fn reject(page: &Page, reason: &str) {
    let dialog = page.main().open_dialog("Reject", "Reject ");
    dialog.fill("Reason", reason);
    dialog.press("Reject ").await;
}
