//! Decides whether calling a function is routine. One that the script doesn't define can do anything, unless it's built in.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The functions of PostgreSQL, MySQL, SQL Server and SQLite that lose no data and change no rights.
const BUILT_IN: &str = "abs age array array_agg array_append array_cat array_length array_position array_remove \
    array_replace array_to_json array_to_string ascii avg bool_and bool_or btrim cardinality ceil ceiling changes char \
    char_length charindex chr clock_timestamp coalesce col_length col_name columnproperty concat concat_ws count crypt \
    curdate current_database current_date current_schema current_setting current_time current_timestamp current_user \
    currval database datalength date date_add date_format date_part date_sub date_trunc dateadd datediff datename \
    datepart datetime day db_id db_name decode dense_rank digest encode error_line error_message error_number \
    error_severity error_state find_in_set first_value floor format from_unixtime gen_random_bytes gen_random_uuid \
    gen_salt generate_series getdate getutcdate greatest group_concat hashbytes hex if ifnull iif initcap instr \
    isjson isnull julianday lag last_insert_id last_insert_rowid last_value lastval lead least left len length \
    localtime localtimestamp locate lower lpad ltrim make_interval max md5 min mod month newid newsequentialid nextval \
    now nullif object_id object_name parsename pg_advisory_lock pg_advisory_unlock pg_advisory_xact_lock \
    pg_get_serial_sequence pg_notify pg_sleep power printf quote_ident quote_literal quotename raise rand random \
    randomblob rank regexp_match regexp_matches regexp_replace regexp_split_to_array repeat replace replicate reverse \
    right round row row_number row_to_json rpad rtrim schema_id schema_name scope_identity serverproperty session_user \
    set_config setval setweight sha1 sha2 sha256 split_part strftime string_agg string_split string_to_array strpos \
    stuff substr substring substring_index sum suser_name suser_sname sysdatetime sysdatetimeoffset sysutcdatetime \
    time timezone to_char to_date to_json to_jsonb to_number to_regclass to_regtype to_timestamp to_tsvector translate \
    trim trunc type_id typeof unhex unix_timestamp unixepoch unnest upper user utc_timestamp uuid uuid_generate_v1 \
    uuid_generate_v4 uuid_to_bin uuidv7 values version xact_state year";
const BUILT_IN_PREFIXES: &[&str] = &["json_", "jsonb_"];
const HARMLESS_PROCEDURES: &[&str] = &[
    "sp_rename",
    "sp_addextendedproperty",
    "sp_updateextendedproperty",
    "sp_dropextendedproperty",
    "sp_refreshview",
    "sp_refreshsqlmodule",
];

/// The functions that a script defines, by their name without a schema. `true` if the body is routine.
#[derive(Default)]
pub(super) struct Functions(BTreeMap<String, bool>);

impl Functions {
    pub fn define(&mut self, name: String, is_harmless: bool) {
        *self.0.entry(name).or_insert(true) &= is_harmless;
    }

    /// `name` can have a schema.
    pub fn is_harmless(&self, name: &str) -> bool {
        static NAMES: LazyLock<BTreeSet<&str>> = LazyLock::new(|| BUILT_IN.split_whitespace().collect());
        let (schema, name) = name.rsplit_once('.').unwrap_or(("", name));
        let is_built_in = || NAMES.contains(name) || BUILT_IN_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
        let defined = self.0.get(&name.to_lowercase()).copied();
        defined.unwrap_or_else(|| matches!(schema, "" | "pg_catalog" | "public" | "sys") && is_built_in())
    }
}

pub(super) fn is_harmless_procedure(name: &str) -> bool {
    HARMLESS_PROCEDURES.contains(&name.strip_prefix("sys.").or(name.strip_prefix("dbo.")).unwrap_or(name))
}
