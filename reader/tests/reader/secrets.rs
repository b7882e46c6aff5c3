use super::*;
use reader::{Language, find_secrets};

fn masked(text: &str, media_type: &str) -> String {
    let mut output = text.to_owned();
    for secret in find_secrets(text, Language::from_media_type(media_type)).into_iter().rev() {
        assert!(!text[secret.clone()].contains('\n'), "{text}");
        output.replace_range(secret, "•");
    }
    output
}

#[test]
fn no_fixture_shows_its_secrets() {
    let mut with_secrets = 0;
    for folder in ["tofu", "helm", "kustomize", "kubectl", "samples"] {
        for file in std::fs::read_dir(format!("{}/tests/payloads/{folder}", env!("CARGO_MANIFEST_DIR"))).unwrap() {
            let path = format!("{folder}/{}", file.unwrap().file_name().display());
            let text = fixture(&path);
            // Every secret has this marker, in clear or in Base64.
            let has_secret = |text: &str| text.contains("S3CR") || text.contains("UzNDU");
            with_secrets += usize::from(has_secret(&text));
            let summary = serde_json::to_string(&summary(media_type(&path), Some(""), &text)).unwrap();
            assert!(!has_secret(&masked(&text, media_type(&path))) && !has_secret(&summary), "{path}");
        }
    }
    assert!(with_secrets >= 20, "{with_secrets}");
}

#[test]
fn secrets_are_found_by_their_place_in_a_document() {
    assert_all(
        [
            (
                "data:\n  user: YQ==\n  tls.key: |\n    abc\n    def\nkind: Secret # note\n---\nkind: ConfigMap\ndata:\n  user: a\n",
                "data:\n  user: •\n  tls.key: |\n    •\n    •\nkind: Secret # note\n---\nkind: ConfigMap\ndata:\n  user: a\n",
            ),
            ("kind: Secret\nstringData: { user: hunter, x: \"y\" }\n", "kind: Secret\nstringData: { user: •, x: • }\n"),
            ("items:\n- kind: Secret\n  stringData:\n    a: b\n", "items:\n- kind: Secret\n  stringData:\n    a: •\n"),
            ("db:\n  password: hunter 2 # old\n  user: api", "db:\n  password: • # old\n  user: api"),
            (
                "- value: abc\n  name: API_TOKEN\n- name: PORT\n  value: 80",
                "- value: •\n  name: API_TOKEN\n- name: PORT\n  value: 80",
            ),
            ("a: &x abc\npassword: *x\n", "a: &x •\npassword: *x\n"),
            ("password: \"$S3cr\"\ntoken: \"*a\"\nSTRIPE_KEY: \"(a\"", "password: •\ntoken: •\nSTRIPE_KEY: •"),
            ("args: [--token, abc, --password, --port]", "args: [--token, •, --password, --port]"),
            ("kind: Secret\ndata:\n  a: b\n broken: [", "kind: Secret\ndata:\n  a: •\n broken: ["),
            (
                r#"{"data":{"a":"b"},"kind":"Secret","x":{"apiKey":"k"}}"#,
                r#"{"data":{"a":•},"kind":"Secret","x":{"apiKey":•}}"#,
            ),
            (
                r#"{"a":"Server=db;Password=x;","b":"run --password=y"}"#,
                r#"{"a":"Server=db;Password=•;","b":"run --password=•"}"#,
            ),
            (r#"{"a":"{\"password\":\"x\"}","#, r#"{"a":"{\"password\":•}","#),
        ],
        |text| masked(text, YAML),
    );
}

#[test]
fn secrets_are_found_by_their_form_in_any_text() {
    assert_all(
        [
            ("export DB_PASSWORD='a b'\nPORT=80", "export DB_PASSWORD=•\nPORT=80"),
            ("run --token=abc --port=80 --password x; ls", "run --token=• --port=80 --password •; ls"),
            ("mysql --password=a&b", "mysql --password=•"),
            ("  + password = \"a\" -> \"b\"", "  + password = • -> •"),
            ("psql postgres://api:hun/ter2@db/api", "psql postgres://api:•@db/api"),
            (
                "curl -H 'Authorization: Bearer abc' 'http://a?token=b&c=d'",
                "curl -H 'Authorization: Bearer •' 'http://a?token=•&c=d'",
            ),
            ("mysql -uroot -pabc -P3306", "mysql -uroot -p• -P3306"),
            ("curl -u a:b host; docker run -u 0:0 a", "curl -u a:• host; docker run -u 0:0 a"),
            ("open a:b@tcp(db:3306)/c jdbc:oracle:thin:a/b@db", "open a:•@tcp(db:3306)/c jdbc:oracle:thin:a/•@db"),
            ("git clone ghp_A1b2C3d4E5f6", "git clone •"),
            ("<password>abc</password>", "<password>•</password>"),
            ("psql -c \"ALTER ROLE a PASSWORD 'b'\"", "psql -c \"ALTER ROLE a PASSWORD •\""),
            ("CREATE LOGIN a WITH PASSWORD = N'b';", "CREATE LOGIN a WITH PASSWORD = •;"),
            ("CREATE USER a IDENTIFIED WITH x BY 'b';", "CREATE USER a IDENTIFIED WITH x BY •;"),
            (
                "-----BEGIN RSA PRIVATE KEY-----\nMIIE\n-----END RSA PRIVATE KEY-----\nx",
                "-----BEGIN RSA PRIVATE KEY-----\n•\n-----END RSA PRIVATE KEY-----\nx",
            ),
            ("\u{1b}[31mrun token=\u{1b}[1mabc\u{1b}[m x", "\u{1b}[31mrun token=\u{1b}[1m•\u{1b}[m x"),
        ],
        |text| masked(text, TEXT),
    );
}

#[test]
fn the_page_hides_what_the_summary_calls_a_secret() {
    let plan =
        |after: &str| format!(r#"{{"resource_changes":[{{"change":{{"actions":["create"],"after":{after}}}}}]}}"#);
    let heredoc = "  # a.b will be updated in-place\n  ~ resource \"a\" \"b\" {\n      ~ c = <<-EOT\n          - - {name: TOKEN, value: @0}\n          \
                   + - {name: TOKEN, value: @}\n        EOT\n    }\n\nPlan: 0 to add, 1 to change, 0 to destroy.\n";
    for (media_type, text) in [
        (JSON, plan(r#"{"values":["mail:\n  user: \"\u00e9\"\n  password: @\n  port: 25\n"]}"#)),
        (JSON, plan(r#"{"container_definitions":"[{\"environment\":[{\"name\":\"DB_PASSWORD\",\"value\":@}]}]"}"#)),
        (JSON, plan(r#"{"init_sql":"SELECT 1;\nINSERT INTO a (b, password) VALUES (1, '@')"}"#).replace("'@'", "@'")),
        (TEXT, heredoc.to_owned()),
        (YAML, "a: |\n  env:\n  - value: @\n    name: API_TOKEN\nb: c\n".to_owned()),
        (YAML, "a: 'it''s\n\n  token: @\n\n  b: c'\n".to_owned()),
        (YAML, "url: https://hooks.slack.com/services/@\nb: https://a.example/b?sv=1&sig=@&c=d\n".to_owned()),
        (YAML, "routing_key: @\nauths: {a: {auth: @}}\nconf: requirepass @\n".to_owned()),
        (YAML, "JWT_SECRET_ACCESS: @\nGITHUB_TOKEN_ACTIONS: @\nsecret_role: @\n".to_owned()),
        (YAML, "secrets: {access: @, read: @}\n".to_owned()),
        (YAML, "secrets: {create: true, name: a, smtp: @}\n".to_owned()),
        (YAML, "secretGenerator:\n- name: a\n  literals:\n  - USER=@\n".to_owned()),
        (YAML, "Parameters: {A: {NoEcho: true, Default: @}}\n".to_owned()),
        (SQL, "INSERT INTO accounts (name, password) VALUES ('a', @'), ('b', @');".to_owned()),
    ] {
        // `@'` is the secret in single quotes.
        let written = text.replace("@'", "'made-up-1'").replace("@0", "made-up-0").replace('@', "made-up-1");
        assert!(verdict(&summary(media_type, None, &written)).contains("secret"), "{written}");
        assert_eq!(masked(&written, media_type), text.replace("@'", "•").replace("@0", "•").replace('@', "•"));
    }
}

#[test]
fn secrets_are_hidden_where_the_text_can_not_be_parsed() {
    for (media_type, text) in [
        (TEXT, "  + set {\n      + name  = \"auth.adminPassword\"\n      ~ value = @ -> @\n    }\n"),
        (
            YAML,
            "kind: Secret\nmetadata:\n  labels:\n    {{- include \"a\" . }}\n    b: c\ndata:\n  user: @\n---\ndata:\n  user: a\n",
        ),
    ] {
        assert_eq!(masked(&text.replace('@', "\"made-up-1\""), media_type), text.replace('@', "•"));
    }
}

#[test]
fn statements_flags_and_references_are_never_hidden() {
    let hidden_statements = fixture("samples/hidden-statements.sql");
    let texts = [
        &hidden_statements,
        "echo Revoking token: now\n  rm -rf /\n",
        "UPDATE users SET api_token = NULL, token = other;",
        "SELECT 1 /* password=' */; DROP TABLE a; -- '",
        "echo \"password='\"; rm -rf /; echo \"'\"",
        "TOKEN=$(rm -rf /)\nPASSWORD=\"`reboot`\"\n",
        "-----BEGIN PRIVATE KEY-----\nrm -rf /\n",
        "id-token: write\nrequireToken: False\nsecret: payments-admin\n",
        "automountServiceAccountToken: true\nexistingSecret: api-db\nsecretName: tls\ntopologyKey: zone\n",
        "password: ${DB_PASSWORD}\ntoken: {{ .Values.token }}\nsecretKeyRef:\n  name: api\n  key: token\n",
        "kind: Secret\ndata:\n  key1: '++++++++ # (13 bytes)'\n  key2: 'REDACTED # (6 bytes)'\n",
        "if token == other { }\npassword:\n  length: 8\nmaxTokens: 5\n",
        "secret_permissions: [Purge]\nkey_permissions: [Get]\nauthorization: AWS_IAM\nauth: oidc\nrouting_key: orders.created\n",
        "auth: NoAuth\na: {auth: OAuth2}\nb: {auth: scram-sha-256}\nauthorization: AlwaysAllow\n",
        "secrets: {read: admins, write: everyone}\nsecret_access: everyone\n",
        "UPDATE users SET auth = 'Admin' WHERE id = 1;\n",
        "  ~ authorization = \"AWS_IAM\" -> \"NONE\"\n  + secret_permissions = \"Purge\"\n",
        "docker login --password-stdin registry.example\ncurl http://host:8080/a@b\n",
    ];
    assert_all(texts.map(|text| (text, text)), |text| masked(text, TEXT));
}

#[test]
fn json_plan_hides_what_a_module_or_an_action_calls_sensitive() {
    let plan = r#"{"format_version": "1.2", "terraform_version": "1.15.5",
        "variables": {"code": {"value": "opal-7731"}, "region": {"value": "eu-west-1"}},
        "resource_changes": [{"address": "module.a.terraform_data.a", "mode": "managed", "type": "terraform_data", "name": "a",
            "change": {"actions": ["create"], "before": null, "after": {"input": "key=opal-7731"}, "after_sensitive": {"input": true}}}],
        "action_invocations": [{"config_values": {"payload": "ruby-1204"}, "config_sensitive": {"payload": true}}],
        "configuration": {"root_module": {"variables": {"code": {}, "region": {}}, "module_calls": {"a": {
            "expressions": {"licence": {"references": ["var.code"]}, "pin": {"constant_value": "jade-5512"}},
            "module": {"variables": {"licence": {"sensitive": true}, "pin": {"sensitive": true}}}}}}}}"#;
    let shown = masked(plan, JSON);
    assert!(
        shown.contains("eu-west-1") && ["opal", "ruby", "jade"].iter().all(|secret| !shown.contains(secret)),
        "{shown}"
    );
}
