package io.vaultdr.infra.setup;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.iam.SecretPolicies;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.AwsLogin;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.setup.VaultSetup.Place;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the script that prepares a vault's serving cluster: the KV mount of the canary, a policy and a role for each
 * login, and the AppRoles' credentials in Secrets Manager. A person reads it and runs it, so that this project never
 * has the powerful token that it needs. The DR cluster gets all of it with the first restore.
 */
public final class SetupScript {
    private SetupScript() {}

    /** The logins that the copy's account has too. */
    private static final String COPIED = VaultSetup.COPIED.stream()
            .map(Intent::toString)
            .collect(Collectors.joining("|"));

    private static final String HEAD = """
            #!/bin/sh
            # Prepares the Vault service "@VAULT@" for vault-dr. Read it, then run it where both
            # @SERVER@ and aws work:
            #
            #   @ADDRESS_VARIABLE@=@ADDRESS@ sh setup.sh
            #
            # It needs a token that may write policies, mounts and auth methods, and AWS credentials
            # that may get (in a batch too), create and put the secrets named below. Run it again at
            # any time: what is there and works stays as it is. With ROTATE=1 it issues new secret ids, as the
            # function RotateLogins does by itself before they are thirty days old; that one also
            # destroys those that no region uses and no snapshot knows any more. What lies in another
            # account only this script replaces.
            #
            # No secret is ever an argument of a command, so none shows in a process list.
            set -eu
            umask 077
            export AWS_PAGER=''
            # Of @SERVER@'s variables only those that lead to the server: formats, namespaces and wrapping would change
            # the answers that are read below.
            for variable in $(env | sed -n 's/^\\(BAO_[A-Z_]*\\)=.*/\\1/p; s/^\\(VAULT_[A-Z_]*\\)=.*/\\1/p'); do
              case $variable in
                *_ADDR | *_TOKEN | *_CACERT* | *_CAPATH | *_CLIENT_* | *_SKIP_VERIFY | *_TLS_SERVER_NAME | *_PROXY*) ;;
                *) unset "$variable" ;;
              esac
            done

            say() { printf '%s\\n' "$*"; }
            fail() { printf 'setup: %s\\n' "$*" >&2; exit 1; }

            for tool in @SERVER@ aws grep sed; do
              command -v "$tool" >/dev/null || fail "$tool is not on the PATH: install it first"
            done
            @SERVER@ token lookup >/dev/null ||
              fail "no valid token: set @ADDRESS_VARIABLE@ and log in with @SERVER@ login"
            version=$(@SERVER@ status -format=json | sed -n 's/.*"version": *"\\([0-9]*\\.[0-9]*\\).*/\\1/p')
            # A listener may hide it.
            [ -z "$version" ] || [ "$(printf '%s\\n' "$version" @OLDEST@ | sort -t. -k1,1n -k2,2n | head -n 1)" = @OLDEST@ ] ||
              fail "@PRODUCT@ $version is too old, the oldest that vault-dr supports is @OLDEST@: upgrade it first"

            # The canary lives in a mount of its own.
            if mount=$(@SERVER@ read -format=json sys/mounts/@MOUNT@ 2>/dev/null); then
              case $mount in
                *'"version": "2"'*) say "mount @MOUNT@: unchanged" ;;
                *) fail "mount @MOUNT@ exists and is no KV engine of version 2: move it away" ;;
              esac
            else
              @SERVER@ secrets enable -path=@MOUNT@ -version=2 kv >/dev/null
              say "mount @MOUNT@: enabled"
            fi

            methods=$(@SERVER@ auth list -format=json)
            case $methods in
              *'"@METHOD@/"'*) say "auth method @METHOD@: unchanged" ;;
              *) @SERVER@ auth enable -path=@METHOD@ approle >/dev/null; say "auth method @METHOD@: enabled" ;;
            esac
            # Otherwise five wrong secret ids would lock a login for everybody, and each snapshot would hold the lock.
            printf '%s' '@TUNE@' | @SERVER@ write sys/auth/@METHOD@/tune - >/dev/null
            """;

    private static final String COPY = """

            # What the prover logs in with lies in the account of the copy.
            profile=${COPY_PROFILE:-}
            [ -n "$profile" ] || fail "COPY_PROFILE names no AWS profile of account @COPY@"
            signed_in=$(aws --profile "$profile" sts get-caller-identity --query Account \\
              --output text)
            [ "$signed_in" = @COPY@ ] ||
              fail "COPY_PROFILE=$profile is signed in to account $signed_in, not to @COPY@"
            """;

    private static final String POLICY = """

            # @PURPOSE@
            @SERVER@ policy write @NAME@ - >/dev/null <<'POLICY'
            @RULES@POLICY
            @SERVER@ write @ROLE@ @VALUES@ >/dev/null
            say "policy and role @NAME@: written"
            """;

    private static final String CARE = """

            # Autopilot's settings are those of a cluster that the CDK app makes. They are written
            # only with AUTOPILOT=1: a cluster that was brought may have reasons for others.
            if [ -n "${AUTOPILOT:-}" ]; then
              @SERVER@ write @AUTOPILOT_PATH@ @AUTOPILOT@ >/dev/null
              say "autopilot: written"
            else
              say "autopilot: unchanged; read what this script would write, then AUTOPILOT=1"
            fi
            case $(@SERVER@ audit list -format=json 2>/dev/null || :) in
              *'"type"'*) say "audit device: there is one" ;;
              *) say "audit device: none; @AUDIT@, and another one to stdout: a restored server has to open one" ;;
            esac
            """;

    /** Others may use an existing mount as well, so the script only says what it lacks. */
    private static final String AWS = """

            # Functions that act on the serving cluster log in by their own AWS role. The server
            # asks STS of the region that the caller signed for, so that none depends on another.
            method='@AWS_MOUNT@' wanted='@SERVER_ID@'
            case $methods in
              *'"@AWS_MOUNT@/"'*) say "auth method $method: unchanged" ;;
              *)
                @SERVER@ auth enable -path="$method" aws >/dev/null
                @SERVER@ write "auth/$method/config/client" use_sts_region_from_client=true \
                  iam_server_id_header_value="$wanted" >/dev/null
                say "auth method $method: enabled" ;;
            esac
            config=$(@SERVER@ read -format=json "auth/$method/config/client" 2>/dev/null) || config=''
            case $config in
              *'"use_sts_region_from_client": true'*) ;;
              *) fail "auth method $method doesn't ask STS of the caller's region: look who else \
            uses it, then: @SERVER@ write auth/$method/config/client use_sts_region_from_client=true. Vault before \
            1.15 can't: upgrade it, or take login.aws out of the configuration" ;;
            esac
            case $config in
              *'"iam_server_id_header_value": "'"$wanted"'"'*) ;;
              *) fail "auth method $method wants another server id than '$wanted': set \
            login.aws.serverId of the vault to its iam_server_id_header_value" ;;
            esac
            """;

    private static final String STORE = """

            # The value of one field of a JSON answer on standard input; ours are all plain words.
            field() { sed -n 's/.*"'"$1"'": *"\\([^"]*\\)".*/\\1/p'; }

            # What all secrets of a region ($1) hold, a line each with its name: $2 is a profile or
            # empty, the names follow. One call, as each takes the command a second to start.
            all_of() {
              region=$1 account=$2
              shift 2
              found=$(get "$@")
              deleted=$(printf '%s\\n' "$found" | sed -n 's/^error\t\\(.*\\)\tInvalidRequestException$/\\1/p')
              if [ -n "$deleted" ]; then
                printf '%s\\n' "$deleted" | while read -r name; do
                  aws ${account:+--profile "$account"} secretsmanager restore-secret --region "$region" \\
                    --secret-id "$name" </dev/null >/dev/null
                  say "secret $name in $region: was scheduled for deletion, restored" >&2
                done
                found=$(get "$@")
              fi
              printf '%s\\n' "$found"
            }

            get() {
              aws ${account:+--profile "$account"} secretsmanager batch-get-secret-value \\
                --region "$region" --secret-id-list "$@" --output text --query \\
                '[SecretValues[].[`is`,Name,SecretString],Errors[].[`error`,SecretId,ErrorCode]][]' \\
                </dev/null || fail "the secrets of $region can't be read"
            }

            # What one of them ($2) holds; nothing where there is none. $1 are all.
            stored() {
              printf '%s\\n' "$1" | while IFS='\t' read -r kind name value; do
                case $kind:$name:$value in
                  "is:$2:"*) printf '%s' "$value" ;;
                  "error:$2:ResourceNotFoundException") ;;
                  # People's own: whoever may not read it replaces it.
                  "error:$2:AccessDeniedException") [ "$intent" = break-glass ] || fail "secret $2 can't be read" ;;
                  "error:$2:"*) fail "secret $2 can't be read: $value" ;;
                esac
              done
            }

            # Stores the value. The version is named by the secret id's accessor (no secret), so that
            # it has the same name in every region. $3 tells whether there is one, $4 is a profile or
            # empty. One without a value is there as well.
            store() {
              # The stacks of a made cluster make its secrets.
              if [ -z "$3" ] && { [ -n "$4" ] || [ -z "@MADE@" ]; }; then
                created=$(printf '%s' "$value" |
                  aws ${4:+--profile "$4"} secretsmanager create-secret --region "$1" --name "$2" \\
                    --client-request-token "$accessor" \\
                    --description "vault-dr logs in to @VAULT@ with this" \\
                    --secret-string file:///dev/stdin 2>&1) && return
                case $created in
                  *ResourceExistsException*) ;;
                  *) fail "secret $2 wasn't made in $1: $created" ;;
                esac
              fi
              printf '%s' "$value" |
                aws ${4:+--profile "$4"} secretsmanager put-secret-value --region "$1" --secret-id "$2" \\
                  --client-request-token "$accessor" \\
                  --secret-string file:///dev/stdin >/dev/null ||
                fail "secret $2 can't be written in $1; if it isn't there yet, deploy the vault's stacks first"
            }

            # Whether a value, as it is stored, logs in. Provers do so on their own machine only: a server
            # that knows the value refuses it here for the address.
            works() {
              if token=$(printf '%s' "$1" | @SERVER@ write -field=token auth/@METHOD@/login - 2>/dev/null); then
                BAO_TOKEN=$token VAULT_TOKEN=$token @SERVER@ token revoke -self >/dev/null
              else
                printf '%s' "$1" | @SERVER@ write auth/@METHOD@/login - 2>&1 | grep -q 'CIDR restrictions on the role'
              fi
            }

            credentials() {
              intent=$1 role=$2 name=${2##*/}
            @READ@
              if [ -z "${ROTATE:-}" ] && [ -n "$accessor_1" ] && @SAME@ && works "$secret_1"; then
                say "credentials of $name: unchanged"
                return
              fi
              role_id=$(@SERVER@ read -field=role_id "$role/role-id")
              issued=$(@SERVER@ write -f -format=json "$role/secret-id")
              secret_id=$(printf '%s' "$issued" | field secret_id)
              accessor=$(printf '%s' "$issued" | field secret_id_accessor)
              [ -n "$role_id" ] && [ -n "$secret_id" ] && [ -n "$accessor" ] ||
                fail "no secret id was issued for $name: look at the server's log"
              value=$(printf '{"role_id": "%s", "secret_id": "%s", "secret_id_accessor": "%s"}' \\
                "$role_id" "$secret_id" "$accessor")
              works "$value" || fail "$name can't log in with the secret id that was just issued: look at the server's log"
            @WRITE@
            @WRITTEN@
            }

            @ALL@
            """;

    /** The script for a vault that has an account. */
    public static String of(Config.Vault vault) {
        return of(VaultSettingsMaker.settings(vault, ""), vault.proving().map(Config.Prove::recover).orElse(List.of()),
                vault.breakGlass(), vault.names()::roleArn);
    }

    /**
     * The script for a vault, for POSIX sh and {@code bao} or {@code vault}.
     *
     * @param recover the KV paths that {@code restore --only} may read, mount first; {@code *} at the end means all
     * below
     * @param roles region, purpose → the ARN of the role of that function
     */
    static String of(VaultSettings vault, List<String> recover, Config.BreakGlass breakGlass,
            BinaryOperator<String> roles) {
        StringBuilder script = new StringBuilder(HEAD);
        Optional<VaultSettings.Bucket> copy = VaultSetup.copy(vault);
        copy.ifPresent(it -> script.append(COPY.replace("@COPY@", it.account())));
        Optional<AwsLogin> aws = vault.home().awsLogin();
        aws.ifPresent(it -> script.append(
                AWS.replace("@AWS_MOUNT@", it.mount()).replace("@SERVER_ID@", plain(it.serverId().orElse("")))));
        VaultSetup setup = new VaultSetup(recover, vault.made(), aws, breakGlass.login());
        for (Intent intent : setup.intents()) {
            VaultSetup.Policy policy = setup.policy(intent);
            VaultSetup.Role role = setup.awsRoles().contains(intent)
                    ? VaultSetup.awsRole(aws.orElseThrow(), intent, arns(vault, intent, roles))
                    : VaultSetup.role(intent);
            script.append(POLICY.replace("@PURPOSE@", policy.purpose())
                    .replace("@RULES@", policy.rules())
                    .replace("@NAME@", policy.name())
                    .replace("@ROLE@", role.path())
                    .replace("@VALUES@", arguments(role.values())));
        }
        script.append(CARE.replace("@AUTOPILOT_PATH@", VaultSetup.AUTOPILOT)
                .replace("@AUTOPILOT@", arguments(VaultSetup.autopilot(vault.home().voters())).replace("\n", "\n  ")));
        List<Place> places = VaultSetup.places(vault);
        script.append(STORE.replace("@READ@\n", each(places, SetupScript::read))
                .replace("@SAME@", same(places.size()))
                .replace("@WRITE@\n", each(places, SetupScript::write))
                .replace("@WRITTEN@\n", each(places, SetupScript::written))
                .replace("@ALL@\n", each(places, (number, place) -> all(number, place, setup.appRoles()))));
        for (Intent intent : setup.appRoles()) {
            script.append("credentials %s %s\n".formatted(intent, VaultSetup.role(intent).path()));
        }
        breakGlass.role()
                .filter(_ -> breakGlass.login() && !vault.initialises())
                .ifPresent(role -> places.stream()
                        .filter(place -> !place.copy())
                        .forEach(place -> script
                                .append(readBy(place, List.of(role, roles.apply(place.region(), "rotate-logins"))))));
        boolean openBao = vault.edition() == VaultSettings.Edition.OPENBAO;
        return script.toString()
                .replace("@VAULT@", vault.vault().value())
                .replace("@MADE@", vault.initialises() ? "made" : "")
                .replace("@MOUNT@", VaultSetup.MOUNT)
                .replace("@METHOD@", Login.MOUNT)
                .replace("@TUNE@", Json.text(VaultSetup.UNLOCKED))
                .replace("@PRODUCT@", vault.edition().toString())
                .replace("@OLDEST@", vault.edition().oldest())
                .replace("@AUDIT@", openBao
                        ? "OpenBao takes them from its configuration only: write an audit block into that of every node"
                        : "enable one (vault audit enable)")
                .replace("@SERVER@", openBao ? "bao" : "vault")
                .replace("@ADDRESS_VARIABLE@", openBao ? "BAO_ADDR" : "VAULT_ADDR")
                .replace("@ADDRESS@", vault.home().address().toString());
    }

    private static List<String> arns(VaultSettings vault, Intent intent, BinaryOperator<String> roles) {
        return Stream.concat(Stream.of(vault.home()), vault.dr().stream())
                .map(cluster -> roles.apply(cluster.region(), VaultSetup.function(intent)))
                .toList();
    }

    private static String arguments(Map<String, Object> values) {
        return values.entrySet()
                .stream()
                .map(it -> it.getKey() + "=" + it.getValue())
                .collect(Collectors.joining(" \\\n  ", "\\\n  ", ""));
    }

    private static String each(List<Place> places, BiFunction<Integer, Place, String> line) {
        return IntStream.rangeClosed(1, places.size())
                .mapToObj(number -> line.apply(number, places.get(number - 1)))
                .collect(Collectors.joining());
    }

    private static String all(int number, Place place, List<Intent> intents) {
        return "all_%d=$(all_of %s %s%s)%n".formatted(number, quoted(place.region()), profile(place),
                intents.stream()
                        .filter(it -> !place.copy() || VaultSetup.COPIED.contains(it))
                        .map(it -> " " + quoted(place.login() + "/" + it))
                        .collect(Collectors.joining()));
    }

    private static String read(int number, Place place) {
        return whereWanted(number, place, """
                  secret_@N@=$(stored "$all_@N@" @NAME@)
                  accessor_@N@=$(printf '%s' "$secret_@N@" | field secret_id_accessor)
                """, "accessor_@N@=$accessor_1");
    }

    /** The old value only says whether the secret exists. It shows in no process list. */
    private static String write(int number, Place place) {
        return whereWanted(number, place, """
                  store @REGION@ @NAME@ "${secret_@N@:+exists}" @PROFILE@ & store_@N@=$!
                """, "store_@N@=''");
    }

    /** The lines for each login; in the copy's account only for the logins that it has. */
    private static String whereWanted(int number, Place place, String lines, String otherwise) {
        return filled(number, place,
                place.copy()
                        ? "  case $intent in\n    @COPIED@)\n" + lines.indent(4).stripTrailing() + " ;;\n    *) "
                                + otherwise + " ;;\n  esac\n"
                        : lines);
    }

    private static String written(int number, Place place) {
        return filled(number, place, place.copy() ? """
                  if [ -n "$store_@N@" ]; then
                    wait "$store_@N@"
                    say "credentials of $name: stored in the copy's account"
                  fi
                """ : """
                  wait "$store_@N@"
                  say "credentials of $name: stored in" @REGION@
                """);
    }

    private static String filled(int number, Place place, String text) {
        return text.replace("@COPIED@", COPIED)
                .replace("@N@", Integer.toString(number))
                .replace("@REGION@", quoted(place.region()))
                .replace("@PROFILE@", profile(place))
                .replace("@NAME@", quoted(place.login()) + "/\"$intent\"");
    }

    /** Restricts the secret of people's login. The stacks do that for a cluster that they make. */
    private static String readBy(Place place, List<String> roles) {
        return """
                aws secretsmanager put-resource-policy --region %s --secret-id %s --block-public-policy \\
                  --resource-policy %s </dev/null >/dev/null
                """.formatted(quoted(place.region()), quoted(place.login() + "/" + Intent.BREAK_GLASS),
                quoted(Json.text(SecretPolicies.readBy(roles))));
    }

    private static String profile(Place place) {
        return place.copy() ? "\"$profile\"" : "''";
    }

    private static String same(int places) {
        return places == 1
                ? "true"
                : IntStream.rangeClosed(2, places)
                        .mapToObj("[ \"$accessor_1\" = \"$accessor_%d\" ]"::formatted)
                        .collect(Collectors.joining(" && "));
    }

    private static String quoted(String text) {
        return "'" + plain(text) + "'";
    }

    /** Escapes a text for single quotes. */
    private static String plain(String text) {
        return text.replace("'", "'\\''");
    }
}
