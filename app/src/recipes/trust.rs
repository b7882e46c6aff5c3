//! Writes the commands that make another system trust Countersign's tokens, and those that use a token there.

use governance::organization::resources::MEMBER_USER_PREFIX;
use serde_json::{Value, json};

use crate::components::settings::shell_quote;

/// Google refuses a longer subject.
const MAX_GOOGLE_SUBJECT_BYTES: usize = 127;

/// The tokens to trust.
pub(crate) struct Trust<'a> {
    pub issuer: &'a str,
    pub subjects: &'a [String],
    /// A name for the role: lowercase letters, digits and dashes.
    pub name: &'a str,
    /// Whether people get the tokens, and not a job.
    pub is_for_people: bool,
}

/// The setup of one system.
pub(crate) struct Verifier {
    pub name: &'static str,
    pub warning: Option<&'static str>,
    /// Each instruction, with the text to paste.
    pub steps: Vec<(&'static str, String)>,
}

impl Trust<'_> {
    pub fn verifiers(&self) -> [Verifier; 5] {
        [self.aws(), self.google(), self.azure(), self.vault(), self.kubernetes()]
    }

    fn aws(&self) -> Verifier {
        let Self { issuer, subjects, name, .. } = self;
        let host = issuer.split_once("://").map_or(*issuer, |(_, rest)| rest);
        let policy = pretty(&json!({
            "Version": "2012-10-17",
            "Statement": [{
                "Effect": "Allow",
                "Action": "sts:AssumeRoleWithWebIdentity",
                "Principal": { "Federated": format!("arn:aws:iam::$ACCOUNT:oidc-provider/{host}") },
                "Condition": { "StringEquals": { format!("{host}:aud"): "sts.amazonaws.com", format!("{host}:sub"): subjects } },
            }],
        }));
        let provider = format!(
            "aws iam create-open-id-connect-provider --client-id-list sts.amazonaws.com \\\n  --url {}",
            shell_quote(issuer)
        );
        let role = format!(
            "ACCOUNT=$(aws sts get-caller-identity --query Account --output text)\n\
             cat > trust.json <<END\n{policy}\nEND\n\
             aws iam create-role --role-name {name} \\\n  --assume-role-policy-document file://trust.json"
        );
        // The SDKs prefer a key or a profile to the token, such as the read-only one that made a plan.
        let login = format!(
            "unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN AWS_PROFILE\n\
             export AWS_ROLE_ARN=\"arn:aws:iam::${{ACCOUNT:?}}:role/{name}\""
        );
        let has_port = host.split('/').next().is_some_and(|authority| authority.contains(':'));
        Verifier {
            name: "AWS",
            warning: has_port.then_some(t!(credentials.aws_port)),
            steps: vec![
                (t!(credentials.aws_provider), provider),
                (t!(credentials.aws_role), role),
                self.flag("sts.amazonaws.com"),
                (t!(credentials.aws_login), with_token("AWS_WEB_IDENTITY_TOKEN_FILE", &login)),
            ],
        }
    }

    fn google(&self) -> Verifier {
        let pool = "projects/$PROJECT_NUMBER/locations/global/workloadIdentityPools/countersign";
        let provider = format!(
            "gcloud iam workload-identity-pools create countersign --location global\n\
             gcloud iam workload-identity-pools providers create-oidc countersign \\\n  \
             --location global --workload-identity-pool countersign \\\n  \
             --allowed-audiences iam.googleapis.com \\\n  \
             --attribute-mapping google.subject=assertion.sub \\\n  \
             --issuer-uri {}",
            shell_quote(self.issuer)
        );
        let bindings = self.for_each_subject(&format!(
            "gcloud iam service-accounts add-iam-policy-binding \"$SERVICE_ACCOUNT\" \\\n    \
             --role roles/iam.workloadIdentityUser \\\n    \
             --member \"principal://iam.googleapis.com/{pool}/subject/$subject\""
        ));
        let or_exit = self.or_exit();
        let login = format!(
            "export GOOGLE_APPLICATION_CREDENTIALS=\"$GOOGLE_TOKEN_FILE.json\"\n\
             gcloud iam workload-identity-pools create-cred-config \\\n  \
             \"{pool}/providers/countersign\" \\\n  \
             --service-account \"$SERVICE_ACCOUNT\" --credential-source-file \"$GOOGLE_TOKEN_FILE\" \\\n  \
             --output-file \"$GOOGLE_APPLICATION_CREDENTIALS\"{or_exit}\n\
             export CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE=\"$GOOGLE_APPLICATION_CREDENTIALS\""
        );
        let is_too_long = self.subjects.iter().any(|subject| subject.len() > MAX_GOOGLE_SUBJECT_BYTES);
        Verifier {
            name: "Google Cloud",
            warning: is_too_long.then_some(if self.is_for_people {
                t!(credentials.google_subject_of_people)
            } else {
                t!(credentials.google_subject)
            }),
            steps: vec![
                (t!(credentials.google_provider), provider),
                (t!(credentials.google_bindings), bindings),
                self.flag("iam.googleapis.com"),
                (t!(credentials.google_login), with_token("GOOGLE_TOKEN_FILE", &login)),
            ],
        }
    }

    fn azure(&self) -> Verifier {
        // Each credential takes one subject, and its name can't have a colon or a dot.
        let credentials = self.for_each_subject(&format!(
            "az identity federated-credential create --resource-group \"$GROUP\" \\\n    \
             --identity-name \"$IDENTITY\" --audiences api://AzureADTokenExchange \\\n    \
             --name \"$(echo \"$subject\" | tr ':.' '__' | cut -c 1-120)\" --subject \"$subject\" \\\n    \
             --issuer {}",
            shell_quote(self.issuer)
        ));
        let or_exit = self.or_exit();
        let login = format!(
            "az login --service-principal --username \"$AZURE_CLIENT_ID\" \\\n  \
             --tenant \"$AZURE_TENANT_ID\" --federated-token \"$(cat \"$AZURE_FEDERATED_TOKEN_FILE\")\"{or_exit}"
        );
        Verifier {
            name: "Azure",
            warning: None,
            steps: vec![
                (t!(credentials.azure_credentials), credentials),
                self.flag("api://AzureADTokenExchange"),
                (t!(credentials.azure_login), with_token("AZURE_FEDERATED_TOKEN_FILE", &login)),
            ],
        }
    }

    fn vault(&self) -> Verifier {
        let (issuer, name) = (shell_quote(self.issuer), self.name);
        // The CI system often has the path `jwt`, and a path trusts one issuer.
        let method = format!(
            "vault auth enable -path=countersign jwt\n\
             vault write auth/countersign/config \\\n  oidc_discovery_url={issuer}"
        );
        let mut role = json!({
            "role_type": "jwt",
            "user_claim": "sub",
            "bound_audiences": ["vault"],
            "bound_claims": { "sub": self.subjects },
            "token_policies": [name],
            "token_max_ttl": "1h",
        });
        if self.is_for_people {
            role["user_claim"] = "member".into();
            // A login outlasts the access by up to this long. People log in again while their access runs.
            role["token_max_ttl"] = "10m".into();
            // By default, Vault accepts a token for a minute after its end.
            role["clock_skew_leeway"] = (-1).into();
            role["claim_mappings"] = json!({ "request_number": "request_number" });
        }
        let role = pretty(&role);
        let or_exit = self.or_exit();
        let login = format!(
            "VAULT_TOKEN=$(vault write -field=token auth/countersign/login \\\n  \
             role={name} jwt=@\"$VAULT_JWT_FILE\"){or_exit}\n\
             export VAULT_TOKEN"
        );
        Verifier {
            name: "Vault",
            warning: None,
            steps: vec![
                (t!(credentials.vault_method), method),
                (
                    t!(credentials.vault_role),
                    format!("vault write auth/countersign/role/{name} - <<'END'\n{role}\nEND"),
                ),
                self.flag("vault"),
                (self.login_instruction(), with_token("VAULT_JWT_FILE", &login)),
            ],
        }
    }

    fn kubernetes(&self) -> Verifier {
        let configuration = [
            "apiVersion: apiserver.config.k8s.io/v1beta1",
            "kind: AuthenticationConfiguration",
            "jwt:",
            "  - issuer:",
            &format!("      url: {}", Value::from(self.issuer)),
            "      audiences: [kubernetes]",
            // Otherwise an unreviewed job would get what the cluster gives to every user.
            "    claimValidationRules:",
            "      - expression: claims.review in ['approved', 'break_glass', 'person_approved', 'person_break_glass']",
            "        message: no one else approved the request",
            "    claimMappings:",
            "      username:",
            &format!(
                "        expression: \"has(claims.member) ? '{MEMBER_USER_PREFIX}' + claims.member : 'countersign:' + claims.sub\""
            ),
            "      groups: { claim: sub, prefix: \"countersign:\" }",
            "      extra:",
            "        - { key: countersign.dev/request, valueExpression: claims.request_number }",
        ];
        // Each person is a user of their own, so that the cluster's log names them.
        let kind = if self.is_for_people { "group" } else { "user" };
        let users: String =
            self.subjects.iter().map(|subject| format!(" \\\n  --{kind} countersign:{subject}")).collect();
        let role = if self.is_for_people { "view" } else { "edit" };
        let binding = format!(
            "kubectl create rolebinding {} --namespace \"$NAMESPACE\" \\\n  --clusterrole {role}{users}",
            self.name
        );
        let or_exit = self.or_exit();
        let login = format!(
            "kubectl config set users.countersign.tokenFile \"$KUBE_TOKEN_FILE\"\n\
             kubectl config set-context --current --user countersign{or_exit}"
        );
        // A person keeps their own kubeconfig, so they get a copy beside the token.
        let copy = "kubectl config view --flatten --minify > \"$KUBE_TOKEN_FILE.config\"\n\
                    export KUBECONFIG=\"$KUBE_TOKEN_FILE.config\"\n";
        let login = &format!("{}{login}", if self.is_for_people { copy } else { "" });
        Verifier {
            name: "Kubernetes",
            warning: None,
            steps: vec![
                (t!(credentials.kubernetes_configuration), configuration.join("\n")),
                (t!(credentials.kubernetes_binding), binding),
                self.flag("kubernetes"),
                (self.login_instruction(), with_token("KUBE_TOKEN_FILE", login)),
            ],
        }
    }

    fn for_each_subject(&self, command: &str) -> String {
        format!("for subject in \\\n  {}\ndo\n  {command}\ndone", self.subjects.join(" \\\n  "))
    }

    fn flag(&self, audience: &str) -> (&'static str, String) {
        let variable = variable_for(audience).unwrap_or_default();
        let instruction = if self.is_for_people { t!(credentials.add_access_flag) } else { t!(credentials.add_flag) };
        (instruction, format!("--credential {variable}={audience}"))
    }

    /// Returns the end of a login's line. A failed login stops a job, but must not close the shell that has the access.
    const fn or_exit(&self) -> &'static str {
        if self.is_for_people { "" } else { " || exit 1" }
    }

    const fn login_instruction(&self) -> &'static str {
        if self.is_for_people { t!(credentials.login_in_shell) } else { t!(credentials.login) }
    }
}

/// Skips the login without a token, so that people can run the script with an emergency role.
fn with_token(variable: &str, login: &str) -> String {
    format!("if [ -n \"${{{variable}:-}}\" ]; then\n  {}\nfi", login.replace('\n', "\n  "))
}

fn pretty(value: &Value) -> String {
    format!("{value:#}")
}

/// Returns the variable in which a system's login step expects the token's file.
pub fn variable_for(audience: &str) -> Option<&'static str> {
    match audience {
        "sts.amazonaws.com" => Some("AWS_WEB_IDENTITY_TOKEN_FILE"),
        "iam.googleapis.com" => Some("GOOGLE_TOKEN_FILE"),
        "api://AzureADTokenExchange" => Some("AZURE_FEDERATED_TOKEN_FILE"),
        "vault" => Some("VAULT_JWT_FILE"),
        "kubernetes" => Some("KUBE_TOKEN_FILE"),
        _ => None,
    }
}
