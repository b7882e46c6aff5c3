//! The table of all problem kinds that the REST API can return. Error responses and `/api/docs` both use it.

use axum::http::StatusCode;

#[derive(Debug, PartialEq, Eq)]
pub struct ProblemKind {
    /// A stable kebab-case code, used as the last part of the problem's `type`.
    pub code: &'static str,
    pub status: StatusCode,
    /// A short summary, shared by every problem of this kind.
    pub title: &'static str,
    /// An explanation of the problem and how to fix it, shown in `/api/docs`.
    pub help: &'static str,
}

macro_rules! kinds {
    ($($name:ident = $code:literal, $status:ident, $title:expr, $says:expr;)+) => {
        $(#[doc = $says] pub static $name: ProblemKind =
            ProblemKind { code: $code, status: StatusCode::$status, title: $title, help: $says };)+

        pub static ALL: &[&ProblemKind] = &[$(&$name),+];
    };
}

kinds! {
    POLICY_VIOLATIONS = "policy-violations", UNPROCESSABLE_ENTITY, t!(problems.policy_violations_title),
        t!(problems.policy_violations_help);
    NOT_ELIGIBLE = "not-eligible", FORBIDDEN, t!(problems.not_eligible_title),
        t!(problems.not_eligible_help);
    SAME_PERSON = "same-person", FORBIDDEN, t!(problems.same_person_title),
        t!(problems.same_person_help);
    ALREADY_REVIEWED = "already-reviewed", CONFLICT, t!(problems.already_reviewed_title),
        t!(problems.already_reviewed_help);
    NOT_YOUR_TURN = "not-your-turn", CONFLICT, t!(problems.not_your_turn_title),
        t!(problems.not_your_turn_help);
    REQUEST_NOT_FOUND = "request-not-found", NOT_FOUND, t!(problems.request_not_found_title),
        t!(problems.request_not_found_help);
    CLOSED = "closed", CONFLICT, t!(problems.closed_title),
        t!(problems.closed_help);
    SUPERSEDED = "superseded", CONFLICT, t!(problems.superseded_title),
        t!(problems.superseded_help);
    STEP_UP_REQUIRED = "step-up-required", FORBIDDEN, t!(problems.step_up_required_title),
        t!(problems.step_up_required_help);
    SECOND_FACTOR_MISSING = "second-factor-missing", FORBIDDEN, t!(problems.second_factor_missing_title),
        t!(problems.second_factor_missing_help);
    NOT_STALE = "not-stale", CONFLICT, t!(problems.not_stale_title),
        t!(problems.not_stale_help);
    TOO_SOON = "too-soon", TOO_MANY_REQUESTS, t!(problems.too_soon_title),
        t!(problems.too_soon_help);
    NOBODY_TO_NUDGE = "nobody-to-nudge", CONFLICT, t!(problems.no_one_to_nudge_title),
        t!(problems.no_one_to_nudge_help);
    NOT_APPROVED = "not-approved", CONFLICT, t!(problems.not_approved_title),
        t!(problems.not_approved_help);
    ALREADY_CLAIMED = "already-claimed", CONFLICT, t!(problems.already_claimed_title),
        t!(problems.already_claimed_help);
    EXECUTOR_IN_CHARGE = "executor-in-charge", CONFLICT, t!(problems.executor_in_charge_title),
        t!(problems.executor_in_charge_help);
    CALLBACK_SPENT = "callback-spent", GONE, t!(problems.callback_spent_title),
        t!(problems.callback_spent_help);
    CLAIM_NOT_FOUND = "claim-not-found", NOT_FOUND, t!(problems.claim_not_found_title),
        t!(problems.claim_not_found_help);
    NOTHING_TO_RETRACT = "nothing-to-retract", CONFLICT, t!(problems.nothing_to_retract_title),
        t!(problems.nothing_to_retract_help);
    NOTHING_NEWER = "nothing-newer", CONFLICT, t!(problems.nothing_newer_title),
        t!(problems.nothing_newer_help);
    SESSION_ACTIVE = "break-glass-active", CONFLICT, t!(problems.break_glass_active_title),
        t!(problems.break_glass_active_help);
    SESSION_PAUSE = "break-glass-pause", TOO_MANY_REQUESTS, t!(problems.break_glass_pause_title),
        t!(problems.break_glass_pause_help);
    REVIEWS_OWED = "break-glass-reviews-owed", CONFLICT, t!(problems.break_glass_reviews_owed_title),
        t!(problems.break_glass_reviews_owed_help);
    SESSION_OVER = "break-glass-over", CONFLICT, t!(problems.break_glass_over_title),
        t!(problems.break_glass_over_help);
    SESSION_RUNS = "break-glass-not-over", CONFLICT, t!(problems.break_glass_not_over_title),
        t!(problems.break_glass_not_over_help);
    OWN_SESSION = "break-glass-own-session", FORBIDDEN, t!(problems.break_glass_own_session_title),
        t!(problems.break_glass_own_session_help);
    FOLLOW_UP_DONE = "follow-up-done", CONFLICT, t!(problems.follow_up_done_title),
        t!(problems.follow_up_done_help);
    MISSING_PERMISSION = "missing-permission", FORBIDDEN, t!(problems.missing_permission_title),
        t!(problems.missing_permission_help);
    OWNERS_ONLY = "owners-only", FORBIDDEN, t!(problems.owners_only_title),
        t!(problems.owners_only_help);
    NO_ACCESS = "no-access", FORBIDDEN, t!(problems.no_access_title),
        t!(problems.no_access_help);
    TOKEN_FORBIDDEN = "token-forbidden", FORBIDDEN, t!(problems.token_forbidden_title),
        t!(problems.token_forbidden_help);
    NOT_YOUR_TOKEN = "not-your-token", FORBIDDEN, t!(problems.not_your_token_title),
        t!(problems.not_your_token_help);
    UNAUTHENTICATED = "unauthenticated", UNAUTHORIZED, t!(problems.unauthenticated_title),
        t!(problems.unauthenticated_help);
    BAD_CREDENTIALS = "bad-credentials", UNAUTHORIZED, t!(problems.bad_credentials_title),
        t!(problems.bad_credentials_help);
    ID_TOKEN = "id-token-refused", UNAUTHORIZED, t!(problems.id_token_refused_title),
        t!(problems.id_token_refused_help);
    ISSUER_AWAY = "issuer-unreachable", BAD_GATEWAY, t!(problems.issuer_unreachable_title),
        t!(problems.issuer_unreachable_help);
    CROSS_SITE = "cross-site", FORBIDDEN, t!(problems.cross_site_title),
        t!(problems.cross_site_help);
    NOT_FOUND = "not-found", NOT_FOUND, t!(problems.not_found_title),
        t!(problems.not_found_help);
    CONFLICTING = "conflict", CONFLICT, t!(problems.conflict_title),
        t!(problems.conflict_help);
    BUSY = "busy", SERVICE_UNAVAILABLE, t!(problems.busy_title),
        t!(problems.busy_help);
    NEEDS_CONFIRMATION = "needs-confirmation", CONFLICT, t!(problems.needs_confirmation_title),
        t!(problems.needs_confirmation_help);
    INVALID = "invalid-input", UNPROCESSABLE_ENTITY, t!(problems.invalid_input_title),
        t!(problems.invalid_input_help);
    MALFORMED = "malformed-json", BAD_REQUEST, t!(problems.malformed_json_title),
        t!(problems.malformed_json_help);
    UNSUPPORTED = "unsupported-media-type", UNSUPPORTED_MEDIA_TYPE, t!(problems.unsupported_media_type_title),
        t!(problems.unsupported_media_type_help);
    TOO_LARGE = "body-too-large", PAYLOAD_TOO_LARGE, t!(problems.body_too_large_title),
        t!(problems.body_too_large_help);
    NO_SUCH_ROUTE = "no-such-route", NOT_FOUND, t!(problems.no_such_route_title),
        t!(problems.no_such_route_help);
    METHOD_NOT_ALLOWED = "method-not-allowed", METHOD_NOT_ALLOWED, t!(problems.method_not_allowed_title),
        t!(problems.method_not_allowed_help);
    TOO_MANY = "too-many-attempts", TOO_MANY_REQUESTS, t!(problems.too_many_attempts_title),
        t!(problems.too_many_attempts_help);
    RATE_LIMITED = "rate-limited", TOO_MANY_REQUESTS, t!(problems.rate_limited_title),
        t!(problems.rate_limited_help);
    DATABASE_UNAVAILABLE = "database-unavailable", SERVICE_UNAVAILABLE, t!(problems.database_unavailable_title),
        t!(problems.database_unavailable_help);
    STORAGE_FULL = "storage-full", SERVICE_UNAVAILABLE, t!(problems.storage_full_title),
        t!(problems.storage_full_help);
    INTERNAL = "internal-error", INTERNAL_SERVER_ERROR, t!(problems.internal_error_title),
        t!(problems.internal_error_help);
}

pub fn find_by_code(code: &str) -> Option<&'static ProblemKind> {
    ALL.iter().copied().find(|kind| kind.code == code)
}
