//! Opens a request.

use std::collections::BTreeMap;

use leptos::prelude::*;

use crate::Refused;

/// Opens a request. `once` is the form's idempotency key.
///
/// With `intent=preview`, opens nothing and returns an empty error, so that the page refills the form and shows which
/// policies would apply.
#[server(endpoint = "requests/open")]
pub async fn open_request(
    #[server(default)] action: String,
    #[server(default)]
    #[server(rename = "target.project")]
    project: String,
    #[server(default)]
    #[server(rename = "target.environment")]
    environment: String,
    #[server(default)]
    #[server(rename = "target.cluster")]
    cluster: String,
    #[server(default)] reason: String,
    #[server(default)]
    #[server(rename = "payload.mediaType")]
    media_type: String,
    #[server(default)]
    #[server(rename = "payload.text")]
    text: String,
    #[server(default)]
    #[server(rename = "payload.before")]
    before: String,
    #[server(default)]
    #[server(rename = "resubmissionOf")]
    resubmission_of: String,
    #[server(default)] intent: String,
    #[server(default)] once: String,
) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};
    use governance::StateName;
    use governance::wire::requests::{OpenBody, TargetBody};
    use service::Idempotency;

    if intent == "preview" {
        return Err(Refused::new(422, ""));
    }
    if action.is_empty() {
        return Err(Refused::invalid().field("action", t!(new_request.action_missing)));
    }
    let body = OpenBody {
        action,
        target: TargetBody::from_form(&project, &environment, &cluster),
        reason,
        payload: payload(&media_type, &text, &before)?,
        resubmission_of: resubmission_of.parse().ok(),
        triggered_by: None,
    };
    let key = Idempotency::of_form(&once, "requests", &body)?;
    let opened = service::requests::open(&system()?, &caller().await?, body, key.as_ref()).await;
    let opened = opened.map_err(|error| beside_text(error.into()))?.request;
    let number = opened.number;
    let freely = match &opened.bypass {
        Some(bypass) => t!(new_request.opened_in_session, number, skipped = bypass.sentence()),
        None => t!(new_request.opened_without_policy, number),
    };
    let notice = match opened.state {
        StateName::Pending => t!(new_request.opened, number),
        StateName::Succeeded => t!(new_request.opened_and_run, no_approval = freely),
        StateName::Failed => t!(new_request.opened_and_failed, no_approval = freely),
        _ => format!("{freely}."),
    };
    form::done(&super::page_of(opened.id), &notice);
    Ok(())
}

/// Merges all errors about the payload into `payload.text`, the form's only field for it.
fn beside_text(refused: Refused) -> Refused {
    let parts = ["payload.json", "payload.text"];
    let path = |field: &str| parts.into_iter().find_map(|part| field.strip_prefix(part)).map(str::to_owned);
    let (within, mut errors): (BTreeMap<_, _>, BTreeMap<_, _>) =
        refused.errors.into_iter().partition(|(field, _)| field == "payload" || path(field).is_some());
    let says = within.into_iter().map(|(field, says)| match path(&field).unwrap_or_default().trim_start_matches('.') {
        "" => says,
        path => format!("{path}: {says}"),
    });
    let says: Vec<String> = says.collect();
    if !says.is_empty() {
        errors.insert("payload.text".to_owned(), says.join(" "));
    }
    Refused { errors, ..refused }
}

/// Builds the payload from the form's fields. Returns `None` if the text is empty.
fn payload(
    media_type: &str,
    text: &str,
    before: &str,
) -> Result<Option<governance::wire::requests::PayloadBody>, Refused> {
    use governance::payload::{ExactJson, JsonError};
    use governance::wire::requests::PayloadBody;

    // Browsers submit line breaks as CRLF. Convert them to LF, so that the digest matches the original file's.
    let (text, before) = (text.replace("\r\n", "\n"), before.replace("\r\n", "\n"));
    if text.trim().is_empty() {
        return match before.trim().is_empty() {
            true => Ok(None),
            false => Err(Refused::invalid().field("payload.text", t!(new_request.payload_missing))),
        };
    }
    if media_type != "application/json" {
        let media_type = (!media_type.is_empty()).then(|| media_type.to_owned());
        let before = (!before.is_empty()).then(|| before.into());
        return Ok(Some(PayloadBody { media_type, text: Some(text), json: None, before }));
    }
    let read = |field: &str, text: &str| {
        text.parse::<ExactJson>().map_err(|error| {
            let says = match error {
                JsonError::Twice(key) => t!(new_request.json_duplicate_key, key),
                JsonError::Deep => t!(new_request.json_too_deep).to_owned(),
                JsonError::Syntax(error) => t!(new_request.json_invalid, error),
            };
            Refused::invalid().field(field, says)
        })
    };
    let before = if before.trim().is_empty() { None } else { Some(read("payload.before", &before)?) };
    Ok(Some(PayloadBody { media_type: None, text: None, json: Some(read("payload.text", &text)?), before }))
}

#[cfg(test)]
mod tests {
    use super::{beside_text, payload};
    use crate::Refused;

    #[test]
    fn a_text_keeps_its_own_line_breaks_and_json_is_read() {
        let text = payload("application/yaml", "a: 1\r\nb: 2\r\n", "").unwrap().unwrap();
        assert_eq!(text.text.as_deref(), Some("a: 1\nb: 2\n"));
        let json = payload("application/json", "\u{feff}{\"id\": 900719925474099301}", "").unwrap().unwrap();
        assert_eq!(json.json.unwrap().as_str(), "{\"id\":900719925474099301}");
        assert!(payload("application/json", "{", "").unwrap_err().errors["payload.text"].starts_with("Invalid JSON"));
        let twice = payload("application/json", "{\"a\": {\"b\": 1, \"b\": 2}}", "").unwrap_err();
        assert_eq!(twice.errors["payload.text"], "The key a.b appears twice. Keep one of them.");
    }

    #[test]
    fn what_a_schema_finds_wrong_stands_beside_the_text() {
        let refused = Refused::invalid()
            .field("payload.json", "\"plan\" is a required property.")
            .field("payload.text.size", "5 is greater than the maximum of 3.")
            .field("reason", "Is required.");
        let errors = beside_text(refused).errors;
        assert_eq!(errors.len(), 2);
        let expected = "\"plan\" is a required property. size: 5 is greater than the maximum of 3.";
        assert_eq!(errors["payload.text"], expected);
    }

    #[test]
    fn no_text_is_no_payload() {
        assert_eq!(payload("application/yaml", " \r\n", "").unwrap(), None);
        assert!(payload("application/yaml", "", "a").is_err());
    }
}
