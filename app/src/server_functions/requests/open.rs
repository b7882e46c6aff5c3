//! Opens a request.

use std::collections::BTreeMap;

use leptos::prelude::*;

use super::OptionFields;
use crate::AppError;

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
    #[server(default)] options: OptionFields,
    #[server(default)] intent: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};
    use governance::StateName;
    use governance::wire::requests::{OpenBody, TargetBody};
    use service::Idempotency;

    if intent == "preview" {
        return Err(AppError::new(422, ""));
    }
    if action.is_empty() {
        return Err(AppError::invalid().field("action", t!(new_request.action_missing)));
    }
    let body = OpenBody {
        action,
        target: TargetBody::from_form(&project, &environment, &cluster),
        reason,
        payload: parse_payload(&media_type, &text, &before)?,
        resubmission_of: resubmission_of.parse().ok(),
        ..OpenBody::default()
    };
    let body = body.with_options(options.try_into_body()?);
    let key = Idempotency::for_form(&once, "requests", &body)?;
    let opened =
        service::requests::open(&system()?, &caller().await?, service::requests::Submission::new(body), key.as_ref())
            .await;
    let opened = opened.map_err(|error| merge_payload_errors(error.into()))?.request;
    let number = opened.number;
    let no_approval_notice = match &opened.bypass {
        Some(bypass) => t!(new_request.opened_in_session, number, skipped = bypass.sentence()),
        None => t!(new_request.opened_without_policy, number),
    };
    let notice = match opened.state {
        StateName::Pending => t!(new_request.opened, number),
        StateName::Succeeded => t!(new_request.opened_and_run, no_approval = no_approval_notice),
        StateName::Failed => t!(new_request.opened_and_failed, no_approval = no_approval_notice),
        _ => format!("{no_approval_notice}."),
    };
    form::redirect_with_notice(&super::request_url(opened.id), &notice);
    Ok(())
}

/// Merges all errors about the payload into `payload.text`, the form's only field for it.
fn merge_payload_errors(refused: AppError) -> AppError {
    let parts = ["payload.json", "payload.text"];
    let path = |field: &str| parts.into_iter().find_map(|part| field.strip_prefix(part)).map(str::to_owned);
    let (payload_errors, mut errors): (BTreeMap<_, _>, BTreeMap<_, _>) =
        refused.errors.into_iter().partition(|(field, _)| field == "payload" || path(field).is_some());
    let messages = payload_errors.into_iter().map(|(field, messages)| {
        match path(&field).unwrap_or_default().trim_start_matches('.') {
            "" => messages,
            path => format!("{path}: {messages}"),
        }
    });
    let messages: Vec<String> = messages.collect();
    if !messages.is_empty() {
        errors.insert("payload.text".to_owned(), messages.join(" "));
    }
    AppError { errors, ..refused }
}

/// Builds the payload from the form's fields. Returns `None` if the text is empty.
fn parse_payload(
    media_type: &str,
    text: &str,
    before: &str,
) -> Result<Option<governance::wire::requests::PayloadBody>, AppError> {
    use governance::payloads::payload::{ExactJson, JsonError};
    use governance::wire::requests::PayloadBody;

    // Browsers submit line breaks as CRLF. Convert them to LF, so that the digest matches the original file's.
    let (text, before) = (text.replace("\r\n", "\n"), before.replace("\r\n", "\n"));
    if text.trim().is_empty() {
        return match before.trim().is_empty() {
            true => Ok(None),
            false => Err(AppError::invalid().field("payload.text", t!(new_request.payload_missing))),
        };
    }
    if media_type != "application/json" {
        let media_type = (!media_type.is_empty()).then(|| media_type.to_owned());
        let before = (!before.is_empty()).then(|| before.into());
        return Ok(Some(PayloadBody { media_type, text: Some(text), json: None, before }));
    }
    let parse_json = |field: &str, text: &str| {
        text.parse::<ExactJson>().map_err(|error| {
            let message = match error {
                JsonError::Twice(key) => t!(new_request.json_duplicate_key, key),
                JsonError::Deep => t!(new_request.json_too_deep).to_owned(),
                JsonError::Syntax(error) => t!(new_request.json_invalid, error),
            };
            AppError::invalid().field(field, message)
        })
    };
    let before = if before.trim().is_empty() { None } else { Some(parse_json("payload.before", &before)?) };
    Ok(Some(PayloadBody { media_type: None, text: None, json: Some(parse_json("payload.text", &text)?), before }))
}

#[cfg(test)]
mod tests {
    use super::{merge_payload_errors, parse_payload};
    use crate::AppError;

    #[test]
    fn crlf_becomes_lf_and_json_is_parsed_exactly() {
        let text = parse_payload("application/yaml", "a: 1\r\nb: 2\r\n", "").unwrap().unwrap();
        assert_eq!(text.text.as_deref(), Some("a: 1\nb: 2\n"));
        let json = parse_payload("application/json", "\u{feff}{\"id\": 900719925474099301}", "").unwrap().unwrap();
        assert_eq!(json.json.unwrap().as_str(), "{\"id\":900719925474099301}");
        assert!(
            parse_payload("application/json", "{", "").unwrap_err().errors["payload.text"].starts_with("Invalid JSON")
        );
        let twice = parse_payload("application/json", "{\"a\": {\"b\": 1, \"b\": 2}}", "").unwrap_err();
        assert_eq!(twice.errors["payload.text"], "The key a.b appears twice. Keep one of them.");
    }

    #[test]
    fn schema_errors_are_merged_into_the_payload_field() {
        let refused = AppError::invalid()
            .field("payload.json", "\"plan\" is a required property.")
            .field("payload.text.size", "5 is greater than the maximum of 3.")
            .field("reason", "Is required.");
        let errors = merge_payload_errors(refused).errors;
        assert_eq!(errors.len(), 2);
        let expected = "\"plan\" is a required property. size: 5 is greater than the maximum of 3.";
        assert_eq!(errors["payload.text"], expected);
    }

    #[test]
    fn blank_text_gives_no_payload() {
        assert_eq!(parse_payload("application/yaml", " \r\n", "").unwrap(), None);
        assert!(parse_payload("application/yaml", "", "a").is_err());
    }
}
