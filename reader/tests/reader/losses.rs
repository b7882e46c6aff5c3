//! Losses that no removed object or dropped table shows, and what their lines tell an approver.

use super::*;

/// Reads a case that has `+` or `~` and the resource's type in its first line, and then the plan's lines.
fn plan(case: &str) -> ChangeSummary {
    let (heading, lines) = case.split_once('\n').unwrap();
    let (sign, kind) = heading.split_once(' ').unwrap();
    let (verb, add, change) = if sign == "+" { ("created", 1, 0) } else { ("updated in-place", 0, 1) };
    let lines: String = lines.lines().map(|line| format!("      {line}\n")).collect();
    let resource = format!("  # {kind}.a will be {verb}\n  {sign} resource \"{kind}\" \"a\" {{\n{lines}    }}\n");
    summary(TEXT, None, &format!("{resource}\nPlan: {add} to add, {change} to change, 0 to destroy.\n"))
}

#[test]
fn data_that_expires_sooner_is_at_risk() {
    assert_all(
        [
            ("~ aws_s3_bucket_lifecycle_configuration\n~ rule {\n~ expiration {\n~ days = 3650 -> 1\n}\n}", "destroy"),
            ("~ aws_s3_bucket_lifecycle_configuration\n~ rule {\n~ expiration {\n~ days = 1 -> 3650\n}\n}", ""),
            ("~ aws_s3_bucket_lifecycle_configuration\n+ rule {\n+ expiration {\n+ days = 30\n}\n}", "destroy"),
            ("+ aws_s3_bucket_lifecycle_configuration\n+ rule {\n+ expiration {\n+ days = 30\n}\n}", "destroy"),
            ("~ aws_s3_bucket_lifecycle_configuration\n+ rule {\n+ transition {\n+ days = 30\n}\n}", ""),
            ("~ google_storage_bucket\n+ lifecycle_rule {\n+ action {\n+ type = \"Delete\"\n}\n}", "destroy"),
            ("~ aws_cloudwatch_log_group\n~ retention_in_days = 365 -> 1", "destroy"),
            ("~ aws_cloudwatch_log_group\n~ retention_in_days = 0 -> 30", "destroy"),
            ("~ aws_cloudwatch_log_group\n~ retention_in_days = 30 -> 365", ""),
            ("+ aws_cloudwatch_log_group\n+ retention_in_days = 30", ""),
            ("~ aws_s3_bucket_lifecycle_configuration\n~ rule {\n~ status = \"Disabled\" -> \"Enabled\"\n}", "destroy"),
            (
                "~ aws_s3_bucket_lifecycle_configuration\n~ rule {\n~ filter {\n- prefix = \"tmp/\" -> null\n}\n}",
                "destroy",
            ),
            ("~ azurerm_mssql_database\n~ weekly_retention = \"P12W\" -> \"P1W\"", "destroy"),
            ("~ azurerm_mssql_database\n~ yearly_retention = \"P5Y\" -> \"PT0S\"", "destroy"),
            ("~ azurerm_mssql_database\n~ yearly_retention = \"P4W\" -> \"P1Y\"", ""),
            ("~ aws_s3_bucket_lifecycle_configuration\n~ filter {\n- tag {\n- key = \"temp\" -> null\n}\n}", "destroy"),
            ("~ aws_db_instance\n~ backup_retention_period = 30 -> 7", "destroy"),
            ("~ aws_sqs_queue\n~ message_retention_seconds = 86400 -> 60", "destroy"),
        ],
        |case| verdict(&plan(case)),
    );
    let lowered = plan("~ aws_s3_bucket_lifecycle_configuration\n~ rule {\n~ expiration {\n~ days = 3650 -> 1\n}\n}");
    assert!(lowered.lines[0].text.ends_with("expiration.days 3650 → 1"), "{:?}", lowered.lines);
}

#[test]
fn variable_that_shortens_retention_is_a_risk_in_a_workload() {
    let pod = |days: &str| {
        format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: a}}, spec: {{containers: [{{name: a, env: [{{name: RETENTION_DAYS, value: '{days}'}}]}}]}}}}"
        )
    };
    assert_eq!(verdict(&summary(YAML, Some(&pod("365")), &pod("1"))), "destroy");
    assert_eq!(verdict(&summary(YAML, Some(&pod("1")), &pod("365"))), "");
}

#[test]
fn swapped_storage_is_at_risk() {
    let workload = |volume: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: a}}, spec: {{template: {{spec: {{volumes: [{{name: data, {volume}}}]}}}}}}}}"
        )
    };
    let claim = "persistentVolumeClaim: {claimName: data}";
    for (old, new, expected) in [
        (claim, "emptyDir: {}", "destroy"),
        (claim, "persistentVolumeClaim: {claimName: other}", "destroy"),
        ("nfs: {server: files, path: /data}", "emptyDir: {}", "destroy"),
        ("emptyDir: {}", claim, ""),
    ] {
        assert_eq!(verdict(&summary(YAML, Some(&workload(old)), &workload(new))), expected, "{old} to {new}");
    }
}

#[test]
fn stateful_set_can_lose_its_claims_and_its_replicas() {
    let set = |spec: &str| {
        format!("{{apiVersion: apps/v1, kind: StatefulSet, metadata: {{name: a}}, spec: {{serviceName: a, {spec}}}}}")
    };
    let without = |spec: &str| summary(YAML, Some(&set(spec)), &set(""));
    assert_eq!(verdict(&without("volumeClaimTemplates: [{metadata: {name: data}}]")), "destroy");
    assert_eq!(without("replicas: 3").lines[0].text, "StatefulSet a: replicas 3 → 1");
}

#[test]
fn patch_that_deletes_is_marked_wherever_it_stands() {
    let before = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [a.yaml]\n";
    let patch =
        "|\n    $patch: delete\n    apiVersion: v1\n    kind: PersistentVolumeClaim\n    metadata: {name: data}\n";
    for added in [format!("patches:\n- patch: {patch}"), format!("patchesStrategicMerge:\n- {patch}")] {
        assert_eq!(verdict(&summary(YAML, Some(before), &format!("{before}{added}"))), "destroy ?", "{added}");
    }
}

#[test]
fn line_names_what_an_approver_must_judge() {
    let attached = plan(
        "+ aws_iam_role_policy_attachment\n+ policy_arn = \"arn:aws:iam::aws:policy/AdministratorAccess\"\n+ role = \"ci\"",
    );
    assert!(attached.lines[0].text.contains(": policy_arn: AdministratorAccess"), "{:?}", attached.lines);

    let statement =
        "+ Statement = [\n+ {\n+ Action = \"iam:PassRole\"\n+ Effect = \"Allow\"\n+ Resource = \"*\"\n},\n]";
    let policy = plan(&format!(
        "+ aws_iam_policy\n+ name = \"ci\"\n+ path = \"/\"\n+ policy = jsonencode(\n{{\n{statement}\n}}\n)"
    ));
    assert!(policy.lines[0].text.contains("Resource: *, Action: iam:PassRole"), "{:?}", policy.lines);

    assert!(!verdict(&plan("+ aws_apigatewayv2_route\n+ route_key = \"ANY /admin\"")).contains("secret"));

    let failed =
        "Planning failed. OpenTofu encountered an error while generating this plan.\n\nError: Invalid reference\n";
    let failed = summary(TEXT, None, &format!("{}\n{failed}", fixture("tofu/routine.txt")));
    assert!(failed.notes[0].starts_with("This plan failed"), "{:?}", failed.notes);
}

#[test]
fn egress_exposes_nothing() {
    let group = |direction: &str| {
        format!(
            "+ aws_security_group\n+ {direction} = [\n+ {{\n+ cidr_blocks = [\n+ \"0.0.0.0/0\",\n]\n+ protocol = \"-1\"\n}},\n]"
        )
    };
    assert_all(
        [
            (group("egress").as_str(), ""),
            (group("ingress").as_str(), "exposure"),
            ("+ aws_security_group_rule\n+ cidr_blocks = [\n+ \"0.0.0.0/0\",\n]\n+ type = \"egress\"", ""),
            ("+ aws_security_group_rule\n+ cidr_blocks = [\n+ \"0.0.0.0/0\",\n]\n+ type = \"ingress\"", "exposure"),
        ],
        |case| verdict(&plan(case)),
    );
}

#[test]
fn rebuilt_table_is_still_destroyed_and_worded_as_a_rebuild() {
    let script = |copy: &str| {
        summary(SQL, None, &format!("CREATE TABLE new_a (c int); CREATE TABLE b (c int); {copy}; DROP TABLE a;"))
    };
    let rebuild = script("INSERT INTO new_a (c) SELECT c FROM a");
    assert_eq!(verdict(&rebuild), "destroy");
    assert!(rebuild.headline.starts_with("Rebuilds 1 table"), "{}", rebuild.headline);
    for copy in [
        "new_a SELECT c FROM a WHERE c > 1",
        "new_a SELECT DISTINCT c FROM a",
        "new_a SELECT c FROM a GROUP BY c",
        "b SELECT c FROM a",
    ] {
        assert!(script(&format!("INSERT INTO {copy}")).headline.starts_with("Destroys 1"), "{copy}");
    }
}
