using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary><c>mk explore</c> on a shell script that needs its own pod, and stores its argument as the password of each ConfigMap with
/// the label "toy".</summary>
public sealed class AcceptingOperatorSearchTests : IDisposable
{
    /// <summary>It starts only in a pod with the image of its variable, and only when it holds a lock that its pod owns.</summary>
    private const string Operator = """
        #!/bin/sh
        account=/var/run/secrets/kubernetes.io/serviceaccount
        api() {
          url=https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/api/v1/namespaces/default/$1; shift
          curl -sSfN --cacert $account/ca.crt -H "Authorization: Bearer $(cat $account/token)" "$url" "$@"
        }
        apply() { api "$1?fieldManager=toy" -o /dev/null -X PATCH -H 'Content-Type: application/apply-patch+yaml' -d "$2"; }
        api "pods/$(hostname)?pretty=false" | grep -q "\"image\":\"$IMAGE\"" || { echo "this is not my pod"; exit 1; }
        until api configmaps -o /dev/null -H 'Content-Type: application/json' -d "{\"metadata\": {\"name\": \"lock\", \"ownerReferences\":
          [{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"name\": \"$(hostname)\", \"uid\": \"$POD_UID\"}]}}"; do sleep 0.2; done
        curl -s --noproxy '*' http://vault.example.com
        api 'configmaps?watch=1&labelSelector=toy&pretty=false' | while read -r event; do
          name=$(echo "$event" | sed 's/.*"toy":"\([a-z]*\)".*/\1/')
          apply "secrets/$name" "{apiVersion: v1, kind: Secret, metadata: {name: $name}, stringData: {password: $1}}"
        done
        """;

    private const string Install = """
        {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: toy},
          roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin},
          subjects: [{kind: ServiceAccount, name: default}]}
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: op}, spec: {selector: {matchLabels: {app: toy}},
          template: {metadata: {labels: {app: toy}}, spec: {containers: [{name: manager, image: TAG, env: [{name: IMAGE, value: TAG},
            {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}]}]}}}}
        """;

    /// <summary>The Service comes before the ConfigMap, and the namespace after the object in it.</summary>
    private const string Step = """
        {apiVersion: v1, kind: Service, metadata: {name: NAME}, spec: {ports: [{port: 80}]}}
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: NAME, labels: {toy: NAME}}}
        ---
        {apiVersion: v1, kind: Secret, metadata: {name: early, namespace: late}}
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: late}}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-search-").FullName;

    public AcceptingOperatorSearchTests()
    {
        File.WriteAllText($"{_folder}/toy", Operator);
        foreach (var tag in (string[])["one", "two"])
            File.WriteAllText($"{_folder}/{tag}.yaml", Install.Replace("TAG", tag, StringComparison.Ordinal));
        foreach (var name in (string[])["web", "shop"])
            File.WriteAllText($"{_folder}/{name}.yaml", Step.Replace("NAME", name, StringComparison.Ordinal));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>The two upgrades go in opposite directions, so the old pod's name sorts first in one of them.</summary>
    [Fact]
    public async Task An_upgrade_that_replaces_a_password_fails_until_that_is_accepted_even_under_another_name()
    {
        var found = await UpgradeAsync("one", "two", "--scenario web.yaml");

        found.MustSay("""
            Finding 1: upgrade without faults
            The upgrade is not safe:
              secrets default/web: data.password changed
            If a change
            """).MustSay("scenario: patch services default/web\n  scenario: patch configmaps default/web").MustSay("findings.yaml");
        Assert.Equal(1, found.ExitCode);
        Assert.DoesNotContain("second-password", found.Output.Split("To repeat it")[0], StringComparison.Ordinal);
        File.Copy($"{_folder}/mk-explore/findings.yaml", $"{_folder}/accepted.yaml");

        var accepted = await UpgradeAsync("two", "one",
            "--scenario shop.yaml --accept accepted.yaml --answer 'db:80=perl -MIO::Socket::INET -e \"\\$s = IO::Socket::INET->new("
            + "LocalAddr => qq(127.0.0.1:$PORT), Listen => 5); sleep\"'");

        accepted.MustSucceed().MustSay("Accepted findings:\n  upgrade without faults: secrets default/shop: data.password changed")
            .MustSay("Nothing called --answer db:80").MustSay("looked up vault.example.com, which is not in the cluster");
        Assert.Contains("No new findings", await File.ReadAllTextAsync($"{_folder}/mk-explore/report.html"), StringComparison.Ordinal);
    }

    private Task<ToolResult> UpgradeAsync(string from, string to, string arguments) => Shell.RunAsync($"""
        cd {_folder}; chmod +x toy; PATH={TestedPrograms.Bundle}:$PATH; unset KUBECONFIG MK_TESTING_HOST
        mk explore --from-filename {from}.yaml --from-program './toy first-password' -f {to}.yaml {arguments} \
          --patience 1s --timeout 5m --only 'upgrade without faults' -- ./toy second-password
        """, null, Shell.BuildTimeout);
}
