using System.Xml.Linq;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary><c>mk explore</c> on a shell script. For the ConfigMap "a", it keeps a StatefulSet with the image of its own variable. With
/// the argument <c>migrate</c> it also creates two Secrets, and forgets the second after a crash.</summary>
public sealed class ToyOperatorSearchTests : IDisposable
{
    private const string Operator = """
        #!/bin/sh
        account=/var/run/secrets/kubernetes.io/serviceaccount
        api() {
          url=https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/$1/namespaces/default/$2; shift 2
          curl -sSfN --cacert $account/ca.crt -H "Authorization: Bearer $(cat $account/token)" "$url" "$@"
        }
        secret() { api api/v1 secrets -o /dev/null -H 'Content-Type: application/json' -d "{\"metadata\":{\"name\":\"$1\"}}"; }
        echo "pin $PIN"
        api api/v1 'configmaps?watch=1&fieldSelector=metadata.name%3Da' | while read -r _; do
          [ "$1" != exec ] || api api/v1 "pods/$(hostname)/exec?command=pg_isready&stdout=1" -X POST
          [ "$1" != exec ] || { echo "db says $(curl -s --noproxy '*' http://db)"; curl -s --noproxy '*' http://cache; }
          [ "$1" != migrate ] || { secret one && secret two; }
          api apis/apps/v1 'statefulsets/db?fieldManager=toy' -o /dev/null -X PATCH -H 'Content-Type: application/apply-patch+yaml' -d "
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {selector: {matchLabels: {app: db}},
             template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: ${IMAGE:-new}}]}}}}"
        done
        """;

    private const string Install = """
        {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: toy}, rules: [{apiGroups: ["", apps],
          resources: [configmaps, secrets, statefulsets, pods/exec], verbs: [watch, create, patch, delete]}]}
        ---
        {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: toy},
          roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: toy}, subjects: [{kind: ServiceAccount, name: default}]}
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: op}, spec: {selector: {matchLabels: {app: toy}},
          template: {metadata: {labels: {app: toy}}, spec: {containers: [{name: manager, image: op, env: [VARIABLES]}]}}}}
        """;

    private const string Explore = "mk explore -f new.yaml --scenario a.yaml --patience 1s --timeout 5m";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-search-").FullName;

    public ToyOperatorSearchTests()
    {
        File.WriteAllText($"{_folder}/toy", Operator);
        File.WriteAllText($"{_folder}/old.yaml", Install.Replace("VARIABLES", "{name: IMAGE, value: old}", StringComparison.Ordinal));
        File.WriteAllText($"{_folder}/new.yaml", Install.Replace("VARIABLES", "{name: OTHER}", StringComparison.Ordinal));
        File.WriteAllText($"{_folder}/a.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>The scenario's last step counts the runs. It pauses the host in the first, and interrupts the search once a fault has
    /// passed.</summary>
    [Fact]
    public async Task A_stalled_run_is_repeated_and_an_interrupted_search_is_reported_and_resumed()
    {
        const string Search = $"{Explore} --scenario 'sh step' --only 'operator down *' --only 'crash * default/one' --parallelism 1";
        await File.WriteAllTextAsync($"{_folder}/step", """
            echo >>runs; host=$(pgrep -P "$(cat pid)" -f ' serve$')
            case $(wc -l <runs) in
              1) kill -STOP "$host"; sleep 8; kill -CONT "$host" ;;
              *) [ "$(wc -l <mk-explore/progress.jsonl)" != 1 ] || ! mkdir interrupted || { kill "$(cat pid)"; sleep 600; } ;;
            esac
            """);

        var interrupted = await RunAsync($"echo $$ >pid; exec {Search} -- ./toy migrate");

        interrupted.MustSay("Repeating a run without faults: the machine stood still").MustSay("same command with --resume");
        Assert.Equal(130, interrupted.ExitCode);
        Assert.Equal(["error", "passed", "skipped"], Results());

        var resumed = await RunAsync($"echo $$ >pid; exec {Search} --resume -- ./toy migrate");

        resumed.MustSay("Not repeating 1 fault").MustSay("Trying 1 fault").MustSay("1 finding in 2 runs").MustSay("default/two is missing");
        Assert.Equal(["passed", "failure"], Results());
    }

    [Fact]
    public async Task The_faults_are_listed_without_a_run_of_any_and_without_a_report()
    {
        var list = await RunAsync($"{Explore} --list --only 'crash * secrets *' -- ./toy migrate");

        Assert.Equal("crash after create secrets default/one\ncrash after create secrets default/two", list.MustSucceed().Output.Trim());
        Assert.DoesNotContain("Trying", list.ToString(), StringComparison.Ordinal);
        Assert.False(Path.Exists($"{_folder}/mk-explore"));
    }

    /// <summary>The image changes only if the upgrade removes the variable from the operator's Deployment.</summary>
    [Fact]
    public async Task An_upgrade_that_restarts_pods_is_reported_and_so_is_a_crash_in_its_migration()
    {
        var search = await RunAsync($"{Explore} --from-filename old.yaml --from-program ./toy -- ./toy migrate");

        search.MustSay("""
            Finding 1: upgrade without faults
            The upgrade is not safe:
              statefulsets.apps default/db: spec.template.spec.containers[db].image changed from "old" to "new"
              pods default/db-0 was replaced
            If a change
            """).MustSay("Finding 2: crash after create secrets default/one").MustSay("2 findings in the upgrade and in 3 runs");
        Assert.Equal(1, search.ExitCode);
        Assert.Equal(["failure", "failure", "passed", "passed"], Results());
    }

    [Fact]
    public async Task An_upgrade_between_equal_builds_passes_and_shows_its_evidence()
    {
        await File.WriteAllTextAsync($"{_folder}/db.pl", """
            use IO::Socket::INET; $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$ENV{PORT}", Listen => 5) or die;
            while ($call = $server->accept) { print $call "HTTP/1.0 200 OK\r\n\r\nhello" if sysread $call, $_, 9999; close $call }
            """);

        var search = await RunAsync(
            $"{Explore} --env PIN=7Q3z --answer 'db:80=perl db.pl' --from-filename new.yaml --from-program './toy exec' -- ./toy exec");

        search.MustSucceed().MustSay("step 1, apply a.yaml: patch statefulsets.apps").MustSay("upgrade the operator: nothing")
            .MustSay("refused the command \"pg_isready\"").MustSay("--pod-rules").MustSay("fewer than 5 characters")
            .MustSay("looked up service/cache");
        var page = await File.ReadAllTextAsync($"{_folder}/mk-explore/report.html");
        Assert.All(["patch statefulsets.apps default/db", "db says hello", "pg_isready", "Role toy: statefulsets.apps: watch, delete<"],
            text => Assert.Contains(text, page, StringComparison.Ordinal));
    }

    private List<string> Results() => [.. XDocument.Load($"{_folder}/mk-explore/junit.xml").Descendants("testcase")
        .Select(test => test.Elements().FirstOrDefault()?.Name.LocalName ?? "passed")];

    private Task<ToolResult> RunAsync(string script) => Shell.RunAsync(
        $"cd {_folder}; chmod +x toy; PATH={TestedPrograms.Bundle}:$PATH; unset KUBECONFIG MK_TESTING_HOST; {script}",
        null, Shell.BuildTimeout);
}
