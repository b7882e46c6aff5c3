//! Adds the parts that all operations share to the OpenAPI document: the `id` path parameter, constraints on common
//! parameters, security schemes and error responses.

use service::page::MAX_PAGE_SIZE;
use utoipa::openapi::path::{Operation, Parameter, ParameterBuilder, ParameterIn, PathItem};
use utoipa::openapi::response::ResponseBuilder;
use utoipa::openapi::schema::{KnownFormat, ObjectBuilder, Schema, SchemaFormat, Type};
use utoipa::openapi::security::SecurityRequirement;
use utoipa::openapi::{ContentBuilder, OpenApi, Ref, RefOr, Required, Response};

use super::{BEARER_SCHEME, COOKIE_SCHEME};

pub fn add_shared_parts(document: &mut OpenApi) {
    for (path, item) in &mut document.paths.paths {
        for operation in operations(item) {
            qualify_id(operation);
            if path.contains("{id}") {
                operation.parameters.get_or_insert_default().insert(0, RefOr::T(id_parameter(path)));
            }
            for parameter in operation.parameters.iter_mut().flatten() {
                if let RefOr::T(parameter) = parameter {
                    add_constraints(parameter);
                }
            }
            let public = operation.security.is_some();
            if !public {
                operation.security =
                    Some([BEARER_SCHEME, COOKIE_SCHEME].map(|name| SecurityRequirement::new(name, [""; 0])).to_vec());
            }
            add_problem_responses(path, public, operation);
        }
    }
}

fn operations(item: &mut PathItem) -> impl Iterator<Item = &mut Operation> {
    [&mut item.get, &mut item.post, &mut item.put, &mut item.patch, &mut item.delete].into_iter().flatten()
}

/// Puts the tag before the handler's name, as in `service_accounts_list`, because an operation's ID must be unique.
fn qualify_id(operation: &mut Operation) {
    let tag = operation.tags.iter().flatten().next().map(|tag| tag.to_lowercase().replace([' ', '-'], "_"));
    if let Some((tag, id)) = tag.zip(operation.operation_id.as_mut()) {
        *id = format!("{tag}_{id}");
    }
}

fn id_parameter(path: &str) -> Parameter {
    let takes_slug = path.starts_with("/projects/") || path.starts_with("/clusters/");
    let format = (!takes_slug).then_some(SchemaFormat::KnownFormat(KnownFormat::Uuid));
    let schema = ObjectBuilder::new().schema_type(Type::String).format(format);
    ParameterBuilder::new()
        .name("id")
        .description(takes_slug.then_some("The ID or the slug"))
        .parameter_in(ParameterIn::Path)
        .required(Required::True)
        .schema(Some(RefOr::T(Schema::Object(schema.build()))))
        .build()
}

/// Adds the range, length or pattern that follows from a parameter's name, such as `limit`.
fn add_constraints(parameter: &mut Parameter) {
    let Some(RefOr::T(Schema::Object(schema))) = &mut parameter.schema else { return };
    match parameter.name.as_str() {
        "limit" => {
            schema.minimum = Some(1_u64.into());
            schema.maximum = Some(MAX_PAGE_SIZE.into());
        }
        "after" => schema.min_length = Some(1),
        "Idempotency-Key" => {
            schema.min_length = Some(1);
            schema.max_length = Some(255);
        }
        "confirm" | "base" => schema.pattern = Some("^sha256:[0-9a-fA-F]{64}$".to_owned()),
        _ => {}
    }
}

fn add_problem_responses(path: &str, is_public: bool, operation: &mut Operation) {
    let has_body = operation.request_body.is_some();
    let changes = !operation.responses.responses.contains_key("200") || has_body;
    let parameters = operation.parameters.as_deref().unwrap_or_default();
    let has_query = parameters.iter().any(
        |parameter| matches!(parameter, RefOr::T(parameter) if !matches!(parameter.parameter_in, ParameterIn::Path)),
    );
    let possible = [
        (!is_public, "401", "Not authenticated"),
        (!is_public, "403", "A permission or scope is missing, or you are not an eligible approver"),
        (path.contains('{'), "404", "Not found, or not in your organization"),
        (changes, "409", "Conflict with existing data or another change"),
        (has_body, "400", "The body isn't valid JSON"),
        (has_body, "413", "The body is too large"),
        (has_body, "415", "The body isn't sent as JSON"),
        (has_body || has_query, "422", "Fields that can't be accepted, or policy violations"),
        (!is_public, "429", "The API token sent too many requests. Wait for the seconds in `Retry-After`"),
        (true, "default", "Any other problem"),
    ];
    for (_, status, description) in possible.into_iter().filter(|(possible, ..)| *possible) {
        operation
            .responses
            .responses
            .entry(status.to_owned())
            .or_insert_with(|| RefOr::T(problem_response(description)));
    }
}

fn problem_response(description: &str) -> Response {
    let content = ContentBuilder::new().schema(Some(RefOr::Ref(Ref::from_schema_name("Problem")))).build();
    ResponseBuilder::new().description(description).content("application/problem+json", content).build()
}
