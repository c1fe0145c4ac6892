using System.Text.Json.Nodes;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary><c>mk rehearse</c> as the user nobody. The expected answers for the shop are those of Kubernetes 1.34's own control plane.
/// </summary>
public sealed class RehearsalTests : IAsyncLifetime
{
    private const string Markup = "<img id=injected src=x>";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-rehearsal-").FullName;

    private string Home => $"{_folder}/home";

    public async ValueTask InitializeAsync() => (await Shell.RunAsync($"""
        set -e; cd {_folder}; mkdir bin dotnet home home/tmp; cp {LocalClusterFixture.Root}/deploy/examples/rehearsal/* home
        cp home/shop.json 'home/{Markup}.json'; chmod 755 .; chown -R 65534:65534 home
        """)).MustSucceed();

    public async ValueTask DisposeAsync() => await Shell.RunAsync($"rm -rf {_folder}");

    [Fact]
    public async Task The_shop_ends_as_on_the_originals_and_the_page_shows_it()
    {
        var result = await RunAsync($"mk rehearse -f '{Markup}.json'");

        Assert.True(result.ExitCode == 1, result.ToString());
        var report = Report("mk-rehearse");
        Assert.Equal("batch 1 Unharmed, db 0 Down, logs 4 Unharmed, queue 2 Unharmed, search 1 Outage", Verdicts(report, "losing b1"));
        Assert.Equal("api 4 Unharmed, batch 0 Down, db 0 Down, debug 0 Down, logs 3 Unharmed, queue 2 Unharmed, ranking 1 Outage, "
            + "search 1 Outage", Verdicts(report, "losing zone b"));
        string[] nodes = ["a1", "a2", "b1", "b2", "c1"];
        var drains = nodes.ToDictionary(node => node, node => Verdicts(report, $"draining {node}"), StringComparer.Ordinal);
        Assert.Equal(["c1"], nodes.Where(node => drains[node].Contains("BlocksDrain", StringComparison.Ordinal)));
        Assert.All(drains.Values, verdicts => Assert.Contains("batch 1 ", verdicts, StringComparison.Ordinal));
        Assert.Contains("db 0 Outage", drains["b1"], StringComparison.Ordinal);
        Assert.Matches("api 4 .*billing 1 BlocksDrain.*queue 2 Unharmed", drains["c1"]);
        Assert.StartsWith("The upgrade does not finish: it stops at c1", result.Output.TrimStart(), StringComparison.Ordinal);
        foreach (var reason in (string[])["preempts it on", "Insufficient cpu", "stays Terminating"])
            result.MustSay(reason);
        Assert.Empty(Directory.GetDirectories($"{Home}/tmp", "mk-*"));
        await CheckPageAsync();
    }

    /// <summary>The live cluster is a kept copy of the mended shop, started again with an audit log.</summary>
    [Fact]
    public async Task A_live_cluster_is_only_listed_and_never_for_its_Secrets()
    {
        var result = await RunAsync("""
            trap 'mk down --wipe --state kept/cluster' EXIT
            mk rehearse -f shop.json --apply fix.yaml --keep --output-dir kept \
              --lose topology.kubernetes.io/zone=b --lose topology.kubernetes.io/zone=c || [ $? = 1 ]
            rule='{level: Metadata, users: ["system:serviceaccount:shop:reader"]}'
            echo "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [$rule]}" >audit.yaml
            export KUBECONFIG=$PWD/kept/cluster/conf/admin.conf
            mk up --state kept/cluster --kube-apiserver-arg disable-admission-plugins=ServiceAccount \
              --kube-apiserver-arg audit-policy-file=$PWD/audit.yaml --kube-apiserver-arg audit-log-path=$PWD/audit.log
            mk create secret generic password -n shop --from-literal key=hunter2
            mk create serviceaccount reader -n shop
            mk create clusterrolebinding reader --clusterrole cluster-admin --serviceaccount shop:reader
            sed "/client-certificate/d; s/client-key.*/token: $(mk create token reader -n shop)/" $KUBECONFIG >reader.conf
            mk rehearse --kubeconfig reader.conf --lose b1 --save copy.json --output-dir live || [ $? = 1 ]
            """);

        result.MustSucceed().MustSay("The copy is running");

        // Old pods count for the spread during the rollout, so it can leave one zone without a pod of api.
        var mended = "bc".SelectMany(zone => Verdicts(Report("kept"), $"losing topology.kubernetes.io/zone={zone}").Split(", "));
        Assert.Equal(["api 6 Unharmed"], mended.Where(verdict => verdict.StartsWith("api ", StringComparison.Ordinal)).Distinct());
        Assert.Contains("db 0 Down", Verdicts(Report("live"), "losing b1"), StringComparison.Ordinal);
        var requests = (await File.ReadAllLinesAsync($"{Home}/audit.log")).Select(line => JsonNode.Parse(line)!).ToList();
        Assert.Contains(requests, request => $"{request["requestURI"]}" == "/api/v1/pods?limit=500");
        Assert.All(requests, request => Assert.Equal("list", $"{request["verb"]}"));
        Assert.DoesNotContain(requests, request => $"{request["objectRef"]!["resource"]}" is "secrets" or "configmaps");
        Assert.False(File.Exists($"{Home}/.kube/config"));
    }

    [Fact]
    public async Task A_harmless_loss_exits_with_0_and_bad_input_with_2() => (await RunAsync("""
        code() { status=0; mk rehearse "$@" >/dev/null || status=$?; printf '%s ' $status; }
        head -c 5000 shop.json >cut.json
        echo '{apiVersion: v1, kind: Node, metadata: {name: spare}, status: {conditions: [{type: Ready, status: "True"}]}}' >spare.yaml
        echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {replicas: -1}}' >bad.yaml
        code -f shop.json -f spare.yaml --lose spare; code -f cut.json; code -f shop.json --lose nowhere; code -f shop.json --apply bad.yaml
        code -f shop.json -n shpo
        """)).MustSucceed().MustSay("0 2 2 2 2 ");

    [Fact]
    public async Task Only_a_finding_that_is_not_accepted_fails_the_gate() => (await RunAsync("""
        code() { status=0; mk rehearse -f shop.json -n shop "$@" >out || status=$?; printf '%s ' $status; }
        code --lose b1; cp mk-rehearse/findings.yaml accepted.yaml
        code --lose b1 --accept accepted.yaml; code --lose b2 --accept accepted.yaml; grep 'no longer' out
        """)).MustSucceed().MustSay("1 0 1 Accepted, but no longer found: ");

    private static string Verdicts(JsonNode report, string fault) => string.Join(", ",
        report["outcomes"]!.AsArray().Single(outcome => $"{outcome!["fault"]}" == fault)!["verdicts"]!.AsArray()
            .Select(verdict => $"{$"{verdict!["workload"]}".Split('/')[1]} {verdict["after"]} {verdict["harm"]}")
            .Order(StringComparer.Ordinal));

    private JsonNode Report(string folder) => JsonNode.Parse(File.ReadAllText($"{Home}/{folder}/report.json"))!;

    private async Task CheckPageAsync()
    {
        await using var browser = await ConsolePage.OpenAsync($"file://{Home}/mk-rehearse/report.html");
        var page = browser.Page;
        Assert.Contains("it stops at c1", await page.Locator("#answers").InnerTextAsync(), StringComparison.Ordinal);
        Assert.Equal("c1 blocked", await page.Locator("#drains .BlocksDrain").InnerTextAsync());
        Assert.False(await page.EvaluateAsync<bool>("document.documentElement.scrollWidth > innerWidth"));
        await browser.TakePicturesAsync("rehearse");
        var loss = page.Locator("#losses .tile:has(summary:has-text('b1'))");
        await loss.Locator("summary").ClickAsync();
        await loss.Locator("li:has-text('StatefulSet shop/db') a").ClickAsync();
        Assert.Contains("No other node can reach its volume disk-1", await page.Locator(":target").InnerTextAsync(),
            StringComparison.Ordinal);
        Assert.Contains(Markup, await page.Locator("main > p").First.InnerTextAsync(), StringComparison.Ordinal);
        Assert.Equal(0, await page.Locator("#injected").CountAsync());
        Assert.Empty(browser.Errors);
    }

    private Task<ToolResult> RunAsync(string script) => Nobody.RunAsync(_folder, script);
}
