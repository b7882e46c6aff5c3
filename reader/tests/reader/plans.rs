use super::*;
use reader::{ChangeAction, FieldValue, PlanSign};

const PLANS: [&str; 6] = ["mixed", "aws", "destroy", "routine", "no-changes", "outputs-only"];

/// Returns the number before "to add" or another action in the plan's own totals.
fn total(plan: &str, action: &str) -> usize {
    let totals = plan.lines().find_map(|line| line.strip_prefix("Plan: ")).unwrap_or_default();
    let count = totals.trim_end_matches('.').split(", ").find_map(|part| part.strip_suffix(&format!(" to {action}")));
    count.map_or(0, |count| count.parse().unwrap())
}

#[test]
fn counts_equal_the_plan_line_for_text_and_json() {
    for name in PLANS {
        let text = fixture(&format!("tofu/{name}.txt"));
        let json = fixture(&format!("tofu/{name}.json"));
        let as_value = Payload::Json { json: json.parse().unwrap(), before: None };
        let summaries = [
            summary(TEXT, None, &text),
            summary(TEXT, None, &format!("\u{feff}{}", text.replace('\n', "\r\n"))),
            summary(DIFF, None, &text),
            summary(JSON, None, &json),
            summary(TEXT, None, &json),
            read_changes(&as_value).summary(),
        ];
        for summary in &summaries {
            let counts = summary.counts;
            let expected = ["import", "add", "change", "destroy", "forget"].map(|action| total(&text, action));
            assert_eq!([counts.import, counts.add, counts.change, counts.destroy, counts.forget], expected, "{name}");
            // Without a note, the counts come from the resources and not from the totals.
            assert_eq!((summary.doubt, summary.dangers), (None, summaries[0].dangers), "{name}: {:?}", summary.notes);
        }
    }
}

#[test]
fn colours_and_progress_lines_change_nothing() {
    assert_eq!(summary_of_file(None, "tofu/mixed-coloured.txt"), summary_of_file(None, "tofu/mixed.txt"));
    let output = summary_of_file(None, "tofu/routine-plan-output.txt");
    assert_eq!(output.to_text(5), ["1 change", "terraform_data.api: input.image 1.4.0 → 1.5.0, and 1 more"]);
    assert_eq!(
        summary_of_file(None, "samples/terraform-plan.txt").to_text(1),
        [
            "Destroys 1, adds 2, changes 3, imports 1, moves 3",
            "[destroy] Replace kubernetes_storage_class_v1.invoices, forced by mount_options, storage_provisioner",
            "and 24 more",
        ]
    );
}

#[test]
fn text_and_json_name_the_same_dangers() {
    for path in ["tofu/aws.txt", "tofu/aws.json"] {
        let lines = dangerous_lines(&summary_of_file(None, path));
        assert_eq!(
            lines,
            [
                "[destroy] Destroy aws_s3_bucket.reports",
                "[destroy] Replace aws_db_instance.orders, forced by storage_encrypted",
                "[destroy] aws_autoscaling_group.workers: desired_capacity 4 → 0",
                "[privilege] Add aws_iam_role_policy.deploy: Action: *, Resource: *, name: deploy, and 5 more",
                "[exposure] aws_security_group.web: added 0.0.0.0/0 to ingress.cidr_blocks",
            ],
            "{path}"
        );
    }
}

#[test]
fn each_change_has_its_action_values_and_line() {
    let text = fixture("samples/tofu-plan.txt");
    let changes = read_changes(&payload(TEXT, None, &text));
    let line = |number: usize| text.lines().nth(number - 1).unwrap().trim();
    let object =
        |name: &str| changes.objects.iter().find(|object| object.name == format!("terraform_data.{name}")).unwrap();
    let actions = ["bucket", "db", "chart", "forgotten", "imported", "new_name"].map(|name| object(name).action);
    use ChangeAction::{Destroy, Forget, Import, Move, Replace, Update};
    assert_eq!(actions, [Destroy, Replace, Update, Forget, Import, Move]);
    assert_eq!(line(object("db").line.number), "# terraform_data.db must be replaced");
    let size = object("db").fields.iter().find(|field| field.path == "input.size").unwrap();
    let harmless = |text: &str| Some(FieldValue::Harmless(text.into()));
    assert_eq!(
        (&size.old, &size.new, line(size.line.number)),
        (&harmless("20"), &harmless("40"), "~ size   = 20 -> 40")
    );
    assert_eq!(changes.preamble[0], 1..object("bucket").line.number);
    let sign = |content: &str| changes.signs.get(&(1..).find(|number| line(*number) == content).unwrap()).copied();
    assert_eq!(
        [sign("- replicas: 2"), sign("- a.example")],
        [Some(PlanSign::Remove), None],
        "the second is a YAML item"
    );
}

#[test]
fn a_part_of_a_plan_is_not_taken_for_the_whole() {
    let plan = fixture("tofu/destroy.txt");
    let second = plan.find("  # terraform_data.database").unwrap();
    let totals = plan.find("Plan: ").unwrap();
    let cut = summary(TEXT, None, &plan[..second]);
    assert_eq!((cut.headline.as_str(), verdict(&cut).as_str()), ("Destroys 1, and maybe more", "destroy ?"));
    let only_totals = summary(TEXT, None, &plan[totals..]);
    assert_eq!((only_totals.counts.destroy, verdict(&only_totals).as_str()), (2, "destroy ?"));
    let routine = fixture("tofu/routine.txt");
    for text in
        [format!("{routine}\nrm -rf /\n"), format!("rm -rf /\n{routine}"), format!("{routine}\nError: Invalid value\n")]
    {
        let changes = read_changes(&payload(TEXT, None, &text));
        assert_eq!((verdict(&changes.summary()).as_str(), changes.preamble.len()), ("?", 0));
    }
    let second_is_cut = format!("{}\n{}", fixture("tofu/no-changes.txt"), &plan[..plan.find("  - resource").unwrap()]);
    assert_eq!(verdict(&summary(TEXT, None, &second_is_cut)), "?");
    let failed = fixture("tofu/routine.json").replace("\"errored\":false", "\"errored\":true");
    assert_eq!(verdict(&summary(JSON, None, &failed)), "?");
    assert_eq!(verdict(&summary(JSON, None, r#"{"resource_changes":[{"change":{"actions":["melt"]}}]}"#)), "?");
}

#[test]
fn each_rule_for_resources_finds_its_danger_and_spares_routine_changes() {
    let verdict_of_update = |case: &str| {
        let (kind, lines) = case.split_once('\n').unwrap();
        let lines: String = lines.lines().map(|line| format!("      {line}\n")).collect();
        let resource =
            format!("  # {kind}.a will be updated in-place\n  ~ resource \"{kind}\" \"a\" {{\n{lines}    }}\n");
        verdict(&summary(TEXT, None, &format!("{resource}\nPlan: 0 to add, 1 to change, 0 to destroy.\n")))
    };
    assert_all(
        [
            ("aws_vpc_security_group_ingress_rule\n~ to_port = 443 -> 65535", "exposure"),
            ("aws_security_group\n~ ingress {\n~ to_port = 443 -> 22\n}", "exposure"),
            ("aws_security_group\n- ingress {\n- to_port = 22 -> null\n}", ""),
            ("helm_release\n~ set {\nname = \"web.replicaCount\"\n~ value = \"3\" -> \"0\"\n}", "destroy"),
            ("aws_kms_key\n~ policy = jsonencode(\n{\n- a = 1\n}\n) -> (known after apply)", "privilege"),
            ("kubernetes_manifest\n~ manifest = {\nkind = \"Ingress\"\n+ host = \"a\"\n}", "exposure"),
            ("aws_autoscaling_group\n~ max_size = 3 -> 0", "destroy"),
            ("aws_lambda_function\n~ s3_key = \"v1.zip\" -> \"v2.zip\"", ""),
            ("aws_lb_target_group\n~ deregistration_delay = 300 -> 30", ""),
            (
                "azurerm_network_security_group\n~ security_rule = [\n+ {\n+ access = \"Allow\"\n+ direction = \"Inbound\"\n},\n]",
                "exposure",
            ),
            (
                "azurerm_network_security_group\n~ security_rule = [\n+ {\n+ access = \"Deny\"\n+ name = \"a\"\n},\n]",
                "",
            ),
            ("azurerm_network_security_group\n~ security_rule = [\n- {\n- access = \"Deny\"\n},\n]", "exposure"),
            ("azurerm_network_security_rule\n~ access = \"Allow\" -> \"Deny\"", ""),
            ("azurerm_network_security_rule\n~ source_address_prefix = \"*\" -> \"10.0.0.0/8\"", ""),
            ("aws_security_group\n~ ingress {\n~ cidr_blocks = [\n- \"0.0.0.0/0\",\n+ \"10.0.0.0/8\",\n]\n}", ""),
            ("aws_route_table\n+ route {\n+ cidr_block = \"0.0.0.0/0\"\n+ nat_gateway_id = (known after apply)\n}", ""),
            ("aws_route_table\n+ route {\n+ cidr_block = \"0.0.0.0/0\"\n+ gateway_id = \"igw-1\"\n}", "exposure"),
            ("aws_s3_bucket_public_access_block\n~ block_public_acls = false -> true", ""),
            ("aws_s3_bucket_public_access_block\n~ block_public_acls = true -> false", "exposure"),
            (
                "google_compute_instance\n~ network_interface {\n+ access_config {\n+ nat_ip = (known after apply)\n}\n}",
                "exposure",
            ),
            ("aws_lambda_function_url\n~ authorization_type = \"AWS_IAM\" -> \"NONE\"", "exposure"),
            ("aws_api_gateway_method\n~ authorization = \"NONE\" -> \"AWS_IAM\"", ""),
            ("aws_eks_cluster\n~ vpc_config {\n~ endpoint_public_access = false -> true\n}", "exposure"),
            ("azurerm_storage_container\n~ container_access_type = \"private\" -> \"blob\"", "exposure"),
            ("github_repository\n~ visibility = \"private\" -> \"public\"", "exposure"),
            ("azuread_group_member\n~ member_object_id = \"a\" -> \"b\"", "privilege"),
            ("aws_ssoadmin_account_assignment\n~ principal_id = \"a\" -> \"b\"", "privilege"),
            ("azurerm_mssql_server\n+ azuread_administrator {\n+ login_username = \"a\"\n}", "privilege"),
            ("azurerm_key_vault_access_policy\n~ secret_permissions = [\n+ \"Purge\",\n]", "privilege"),
            ("aws_db_instance\n~ backup_retention_period = 14 -> 0", "destroy"),
            ("aws_db_instance\n~ backup_retention_period = 7 -> 14", ""),
            ("aws_db_instance\n~ deletion_protection = true -> false", "destroy"),
            ("aws_db_instance\n~ deletion_protection = false -> true", ""),
            ("helm_release\n~ set {\nname = \"postgresql.enabled\"\n~ value = \"true\" -> \"false\"\n}", "?"),
            ("helm_release\n~ set {\nname = \"image.tag\"\n~ value = \"a\" -> \"b\"\n}", ""),
            ("helm_release\n~ values = [\n- \"replicaCount: 1\\n\",\n+ \"replicaCount: 2\\n\",\n]", ""),
            ("helm_release\n~ values = [\n- \"a: true\\n\",\n] -> (known after apply)", "?"),
            ("helm_release\n~ version = \"12.0.0\" -> \"16.0.0\"", "?"),
            ("helm_release\n~ repository = \"a\" -> \"b\"", "?"),
            ("aws_cloudformation_stack\n~ template_body = \"a\" -> (known after apply)", "?"),
            ("azurerm_kubernetes_cluster\n~ authorized_ip_ranges = [\n- \"10.0.0.0/8\",\n]", "exposure"),
            ("azurerm_kubernetes_cluster\n~ authorized_ip_ranges = [\n- \"10.0.0.1\",\n\"10.0.0.2\",\n]", ""),
            ("azurerm_kubernetes_cluster\n- authorized_ip_ranges = [] -> null", ""),
            ("azurerm_linux_web_app\n- ip_restriction {\n- ip_address = \"10.0.0.0/8\" -> null\n}", "exposure"),
            (
                "google_container_cluster\n- master_authorized_networks_config {\n- enabled = true -> null\n}",
                "exposure",
            ),
            ("aws_route\n- nat_gateway_id = \"nat-1\" -> null\n+ gateway_id = \"igw-1\"", "exposure"),
            ("helm_release\n~ timeout = 300 -> 600", ""),
            ("aws_iam_role\n~ tags = {\n+ team = \"a\"\n}", ""),
        ],
        verdict_of_update,
    );
}

#[test]
fn several_plans_add_up() {
    let both = summary(TEXT, None, &format!("{}\n{}", fixture("tofu/destroy.txt"), fixture("tofu/routine.txt")));
    assert_eq!((both.headline.as_str(), both.doubt), ("Destroys 2, changes 1", None));
}

#[test]
fn a_replaced_revision_destroys_nothing() {
    let plan = r#"{"resource_changes":[{"address":"a","type":"aws_ecs_task_definition","change":{"actions":["delete","create"]}}]}"#;
    let summary = summary(JSON, None, plan);
    assert_eq!(
        (summary.to_text(5), summary.counts.destroy),
        (vec!["Replaces 1 revision".into(), "Replace a".into()], 1)
    );
}

#[test]
fn terragrunt_is_read_unit_by_unit() {
    let prefixed = |unit: &str, plan: &str| -> Vec<String> {
        fixture(plan).lines().map(|line| format!("09:00:00.000 STDOUT [{unit}] terraform: {line}\n")).collect()
    };
    let (db, api) = (prefixed("db", "tofu/destroy.txt"), prefixed("api", "tofu/routine.txt"));
    let mixed: String =
        (0..db.len().max(api.len())).flat_map(|at| [db.get(at), api.get(at)]).flatten().cloned().collect();
    let output = |results: &str| {
        format!(
            "09:00:00.000 INFO   The runner at . will be processed\nGroup 1\n- Unit ./db\n\n{mixed}\n❯❯ Run Summary  2 units  1s\n   ────\n   {results}\n"
        )
    };
    let read = summary(TEXT, None, &output("Succeeded    2"));
    assert_eq!((read.headline.as_str(), read.doubt), ("Destroys 2, changes 1", None), "{:?}", read.notes);
    assert!(read.lines[0].text.starts_with("Destroy [db] terraform_data."), "{:?}", read.lines[0]);
    for results in ["Succeeded    3", "Succeeded    2\n   Failed    1"] {
        assert_eq!(summary(TEXT, None, &output(results)).notes, ["Not every unit of Terragrunt has a plan."]);
    }
}

#[test]
fn what_the_tools_print_around_a_plan_causes_no_doubt() {
    let plan = fixture("tofu/routine.txt");
    let remote = "Running plan in HCP Terraform. Output will stream here. Pressing Ctrl-C\nwill stop streaming the logs.\n\n\
                  Preparing the remote plan...\n\nTo view this run in a browser, visit:\nhttps://example.com/runs/1\n\n\
                  Waiting for the plan to start...\n\nTerraform v1.12.2\non linux_amd64\n";
    for text in [format!("{remote}{plan}"), format!("{plan}\n{}\n", "ΓöÇ".repeat(40))] {
        assert_eq!(summary(TEXT, None, &text).to_text(5), summary(TEXT, None, &plan).to_text(5));
    }
    let refresh = "a.b: Refreshing state... [id=1]\n\nNote: Objects have changed outside of Terraform\n\n  # a.b has changed\n  \
                   ~ resource \"a\" \"b\" {\n      ~ size = 1 -> 2\n    }\n\nThis is a refresh-only plan, so Terraform will not take\nany actions.\n";
    assert_eq!(summary(TEXT, None, refresh).to_text(5), ["No changes"]);
    let invokes = summary(TEXT, None, &plan.replace("0 to destroy.", "0 to destroy. Actions: 1 to invoke."));
    assert_eq!(invokes.notes, ["The plan also invokes actions, whose effect is unknown."]);
}

#[test]
fn direction_counts_in_replacements_and_in_rules_that_deny() {
    let plan = |kind: &str, change: &str| {
        let text = format!(r#"{{"resource_changes":[{{"address":"a","type":"{kind}","change":{{{change}}}}}]}}"#);
        verdict(&summary(JSON, None, &text))
    };
    let replace = |old: &str, new: &str| {
        let change = format!(
            r#""actions":["delete","create"],"replace_paths":[["cidr_blocks"]],"after_unknown":{{"id":true}},
               "before":{{"id":"a","cidr_blocks":["{old}"]}},"after":{{"cidr_blocks":["{new}"]}}"#
        );
        plan("aws_security_group_rule", &change)
    };
    assert_eq!(replace("0.0.0.0/0", "10.0.0.0/8"), "destroy");
    assert_eq!(replace("10.1.0.0/16", "10.0.0.0/8"), "destroy exposure");
    let deny = |old: &str, new: &str| {
        let rule = |ranges: &str| format!(r#"{{"deny":[{{"protocol":"all"}}],"source_ranges":[{ranges}]}}"#);
        plan(
            "google_compute_firewall",
            &format!(r#""actions":["update"],"before":{},"after":{}"#, rule(old), rule(new)),
        )
    };
    let rules = |rules: &str| format!(r#"{{"ip_restriction":[{{"action":"Allow","name":"a"}}{rules}]}}"#);
    let change = format!(r#""actions":["update"],"before":{},"after":{}"#, rules(r#",{"action":"Deny"}"#), rules(""));
    assert_eq!(plan("azurerm_linux_web_app", &change), "exposure");
    let (one, two) = (r#""10.0.0.1""#, r#""10.0.0.1","10.0.0.2""#);
    assert_eq!([deny(one, two), deny(two, one), deny("", one)], ["", "exposure", "exposure"]);
}

#[test]
fn only_a_plan_that_was_read_in_full_and_changes_nothing_is_empty() {
    let is_empty =
        |text: &str| reader::is_empty_plan(&Payload::Text { media_type: TEXT.into(), text: text.into(), before: None });
    let empty = fixture("tofu/no-changes.txt");
    for name in PLANS {
        let text = fixture(&format!("tofu/{name}.txt"));
        assert_eq!(is_empty(&text), name == "no-changes", "{name}");
        assert_eq!(is_empty(&format!("{text}\n{empty}")), name == "no-changes", "{name}, and an empty one");
    }
    assert!(is_empty(&empty.replace('\n', "\r\n")));
    for other in ["", "image: api:1", &format!("{empty}\nError: Invalid provider configuration\n")] {
        assert!(!is_empty(other), "{other}");
    }
}

#[test]
fn replacement_that_keeps_the_old_object_adds_one_and_forgets_one() {
    let json = |actions: &str| {
        let change = format!(r#"{{"actions": {actions}, "before": {{"input": "a"}}, "after": {{"input": "b"}}}}"#);
        format!(
            r#"{{"resource_changes": [{{"address": "terraform_data.a", "type": "terraform_data", "change": {change}}}]}}"#
        )
    };
    let text = |sign: &str, totals: &str| {
        format!(
            " # terraform_data.a must be replaced, but the existing object will not be destroyed
 {sign} resource \"terraform_data\" \"a\" {{
      ~ input = \"a\" -> \"b\" # forces replacement
    }}

Plan: {totals}.
"
        )
    };
    for plan in [
        json(r#"["forget", "create"]"#),
        json(r#"["create", "forget"]"#),
        text("./+", "1 to add, 0 to change, 0 to destroy, 1 to forget"),
        text("+/.", "1 to add, 0 to change, 0 to destroy"),
        text("+/.", "0 to add, 0 to change, 0 to destroy"),
    ] {
        let ChangeSummary { counts, doubt, .. } = summary(TEXT, None, &plan);
        assert_eq!((counts.add, counts.forget, counts.destroy, doubt), (1, 1, 0, None), "{plan}");
    }
}

#[test]
fn import_by_identity_is_counted() {
    let plan = "  # terraform_data.a will be updated in-place
  # (will be imported first)
  ~ resource \"terraform_data\" \"a\" {
      ~ input = \"a\" -> \"b\"
    }

Plan: 1 to import, 0 to add, 1 to change, 0 to destroy.
";
    let ChangeSummary { counts, doubt, .. } = summary(TEXT, None, plan);
    assert_eq!((counts.import, counts.change, doubt), (1, 1, None));
}

#[test]
fn plan_in_an_unknown_major_format_is_unclear() {
    let is_unclear = |version: &str| {
        summary(JSON, None, &format!(r#"{{"format_version": "{version}", "planned_values": {{}}}}"#)).doubt.is_some()
    };
    assert_eq!(["0.2", "1.9", "2.0", "10.0"].map(is_unclear), [false, false, true, true]);
}
