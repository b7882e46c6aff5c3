//! The response for clients that poll whether a request can run.

use crate::refusal::Violation;
use crate::request::StateName;
use serde::{Deserialize, Serialize};

/// `GET /requests/{id}/gate`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct GateAnswer {
    pub state: StateName,
    pub data: GateData,
    /// The reasons why an approved request can't run now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub violations: Vec<Violation>,
}

/// The request's state as two booleans, for systems that compare a single value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct GateData {
    /// Whether the request can run now, which means that a claim would succeed.
    pub ok: bool,
    /// Whether `ok` won't change anymore: the request is rejected, cancelled, expired or claimed.
    #[serde(rename = "final")]
    pub is_final: bool,
}

impl GateAnswer {
    /// Builds the response from the request's state and the violations that would block a claim.
    pub fn new(state: StateName, violations: Vec<Violation>) -> Self {
        let ok = state == StateName::Approved && violations.is_empty();
        let is_final = match state {
            StateName::Pending => false,
            StateName::Approved => violations.iter().any(Violation::is_final),
            _ => true,
        };
        Self { state, data: GateData { ok, is_final }, violations }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_approved_unclaimed_request_can_run() {
        for state in StateName::ALL {
            let data = GateAnswer::new(state, Vec::new()).data;
            assert_eq!(data.ok, state == StateName::Approved, "{state:?}");
            let can_change = matches!(state, StateName::Pending | StateName::Approved);
            assert_eq!(data.is_final, !can_change, "{state:?}");
        }
    }

    #[test]
    fn approved_request_with_violations_cannot_run() {
        let blocked = |violation| GateAnswer::new(StateName::Approved, vec![violation]).data;
        assert_eq!(blocked(Violation::newer_released(45)), GateData { ok: false, is_final: false });
        assert_eq!(blocked(Violation::session_over()), GateData { ok: false, is_final: true });
    }

    #[test]
    fn response_has_the_documented_json_format() {
        let text = |violations| serde_json::to_string(&GateAnswer::new(StateName::Approved, violations)).unwrap();
        assert_eq!(text(Vec::new()), r#"{"state":"approved","data":{"ok":true,"final":false}}"#);
        let gone = text(vec![Violation::target_gone()]);
        let violations = r#""violations":[{"code":"target-gone","message":"the target no longer exists"}]"#;
        assert_eq!(gone, format!(r#"{{"state":"approved","data":{{"ok":false,"final":true}},{violations}}}"#));
    }
}
