using System.Text.Json;
using System.Text.RegularExpressions;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Traces in a real browser. Their pictures are left in <c>artifacts/test-results</c>.</summary>
[Collection(ClusterCollection.Name)]
public sealed class TraceTests(LocalClusterFixture cluster) : IAsyncLifetime
{
    private const string ReadSteps = """
        items => JSON.stringify(items.map(li => ({ ...li.dataset, text: li.textContent,
          ...Object.fromEntries(['.process', '.took', 'code'].map(part => [part.replace('.', ''), li.querySelector(part).textContent])) })))
        """;

    /// <summary>The way of the example: each step, its kind of process, and a pattern of its text.</summary>
    private static readonly (string Step, string Process, string Text)[] Way =
    [
        ("create", "apiserver", "Deployment web"),
        ("authentication", "apiserver", "kubernetes-admin"),
        ("authorization", "apiserver", "create deployments"),
        ("mutating admission", "apiserver", "webhooks"),
        ("validating admission", "apiserver", "quotas"),
        ("commit", "store", @"majority \(2 of 3\)"),
        ("watch", "controller-manager", "ADDED for Deployment web"),
        ("deployment-controller", "controller-manager", "no ReplicaSet"),
        ("replicaset-controller", "controller-manager", "3 to create"),
        ("filter", "scheduler", "3 of 3"),
        ("score", "scheduler", @"wins.*(node-\d: \d+ points, (behind in \w+|lost the random draw).*){2}"),
        ("binding", "apiserver", "Pod web-"),
        ("sandbox", "kubelet", "namespaces"),
        ("network", "kubelet", @"10\.244\."),
        ("pull", "kubelet", "mk-web:1"),
        ("start", "kubelet", "container web"),
        ("readiness probe", "kubelet", "passes"),
        ("endpointslice-controller", "controller-manager", "Service web"),
        ("update", "apiserver", "EndpointSlice web-"),
        ("kernel rules", "proxy", @"a-trace/web:http.*DNAT to 10\.244\."),
    ];

    /// <summary>A node that another test has killed keeps its taint for a while.</summary>
    public async ValueTask InitializeAsync()
    {
        await cluster.EnsureHealthyAsync();
        await Shell.UntilAsync("nodes without taints", async () =>
        {
            var taints = await cluster.KubectlAsync("get nodes -o jsonpath='{.items[*].spec.taints}'");
            return (taints is { ExitCode: 0, Output: "" }, taints.Output);
        });
    }

    public async ValueTask DisposeAsync() => (await cluster.ShellAsync("""
        kubectl delete service web -n a-trace --ignore-not-found &&
        kubectl delete namespace/a-trace pod/a-large-pod pod/careless secret/careless --ignore-not-found --wait=false
        """)).MustSucceed();

    [Fact]
    public async Task The_example_is_followed_from_its_request_to_the_rule_in_the_kernel()
    {
        (await cluster.ShellAsync($"""
            kubectl create namespace a-trace && until kubectl get serviceaccount default -n a-trace; do sleep 0.2; done &&
            grep -v nodePort {LocalClusterFixture.Root}/deploy/examples/web.yaml |
              {LocalClusterFixture.Root}/mk apply --trace -n a-trace -f -
            """)).MustSucceed().MustSay("ConfigMap a-trace/web: Done after").MustSay(": deployment-controller");
        var pod = await FollowedPodAsync();
        await using var console = await ConsolePage.OpenAsync(cluster);

        await console.Page.ClickAsync($"[data-pod='{pod}']");
        await console.Page.WaitForSelectorAsync("#trace[data-outcome=done] [data-step='kernel rules']");
        CheckWay(JsonSerializer.Deserialize<Shown[]>(await console.Page.EvalOnSelectorAllAsync<string>("#trace li", ReadSteps),
            JsonSerializerOptions.Web)!);

        await console.Page.ClickAsync("#trace [data-step=storage]");
        await console.Page.ClickAsync("#trace >> text=Play");
        await console.Page.WaitForSelectorAsync("[data-process^=store][data-trace]");
        await console.Page.ClickAsync("#trace [data-step=score]");
        await console.Page.WaitForSelectorAsync("[data-process^=scheduler][data-trace=current]");
        await console.TakePicturesAsync("trace");
        Assert.Empty(console.Errors);
    }

    [Fact]
    public async Task A_pod_that_cannot_be_scheduled_shows_why_each_node_was_refused()
    {
        (await cluster.KubectlAsync("create -f - --as '<img src=x>' --as-group system:masters", """
            apiVersion: v1
            kind: Pod
            metadata: {name: a-large-pod}
            spec:
              nodeSelector: {kubernetes.io/hostname: node-1}
              containers: [{name: web, image: "mk-web:1", resources: {requests: {cpu: 6400}}}]
            """)).MustSucceed();
        await using var console = await ConsolePage.OpenAsync(cluster);

        await console.Page.ClickAsync(".pending [data-pod='default/a-large-pod']");
        await console.Page.WaitForSelectorAsync("#trace[data-outcome=stuck] [data-step=filter][data-failed]");

        Assert.Matches("^Stuck at \"filter\" in scheduler-", await console.Page.TextContentAsync("#trace .outcome"));
        Assert.Matches("^0/3 nodes are available: 1 Insufficient cpu", await console.Page.TextContentAsync("#trace .why"));
        Assert.Matches("node-1: Insufficient cpu", await console.Page.TextContentAsync("#trace [data-step=filter]"));
        Assert.Matches("node-2: .*node affinity/selector", await console.Page.TextContentAsync("#trace [data-step=filter]"));
        Assert.Matches("<img src=x>", await console.Page.TextContentAsync("#trace [data-step=authentication]"));
        await console.TakePicturesAsync("trace-stuck");
        Assert.Empty(console.Errors);
    }

    [Fact]
    public async Task A_Secret_that_a_command_or_a_probe_reveals_in_Events_is_not_recorded()
    {
        (await cluster.KubectlAsync("create -f -", """
            apiVersion: v1
            kind: Secret
            metadata: {name: careless}
            stringData: {WORD: hunter2}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: careless}
            spec:
              terminationGracePeriodSeconds: 1
              containers:
              - {name: a, image: "mk-web:1", envFrom: [secretRef: {name: careless}], command: ["login -p$(WORD)"]}
              - name: b
                image: mk-web:1
                envFrom: [secretRef: {name: careless}]
                readinessProbe: {exec: {command: [sh, -c, "echo $WORD; exit 1"]}, timeoutSeconds: 60}
            """)).MustSucceed();

        await Shell.UntilAsync("both problems in Events and in the trace", async () =>
        {
            var text = (await cluster.ShellAsync($"kubectl describe pod careless; {LocalClusterFixture.Root}/mk trace pod/careless"))
                .Output;
            string[] wanted = ["login -phunter2", "failed: hunter2", "could quote a Secret", "see the Events for its output"];
            return (wanted.All(part => text.Contains(part, StringComparison.Ordinal)), text);
        });

        Assert.All(Directory.GetFiles(LocalClusterFixture.Paths.Traces), file => Assert.DoesNotMatch("hunter2", File.ReadAllText(file)));
    }

    private static void CheckWay(Shown[] steps)
    {
        var at = -1;
        foreach (var (step, process, text) in Way)
        {
            at = Array.FindIndex(steps, at + 1, s => s.Step == step && s.Process.StartsWith(process, StringComparison.Ordinal)
                && Regex.IsMatch(s.Text, text));
            Assert.True(at >= 0, $"\"{step}\" is not in its place:\n{string.Join('\n', steps.Select(s => s.Text))}");
        }

        Assert.All(steps.Index().Skip(1), step => Assert.Contains(steps[..step.Index], earlier => earlier.Id == step.Item.Cause));
        Assert.All(steps, step => Assert.True(File.Exists(Path.Combine(LocalClusterFixture.Root, step.Code.Split(':')[0])), step.Code));
        Assert.Matches(@"^[\d.]+ m?s$", steps.First(step => step.Step == "start").Took);
    }

    /// <summary>The pod that <c>mk trace</c> follows for the Deployment, once it gets traffic.</summary>
    private async Task<string> FollowedPodAsync()
    {
        var json = "";
        await Shell.UntilAsync("the end of the trace", async () =>
        {
            json = (await cluster.MkAsync("trace deployment/web -n a-trace -o json")).MustSucceed().Output;
            return (json.Contains("\"state\": \"done\"", StringComparison.Ordinal)
                && json.Contains("DNAT", StringComparison.Ordinal), json);
        });
        return JsonElement.Parse(json).GetProperty("steps").EnumerateArray().First(step => step.GetProperty("name").ValueEquals("sandbox"))
            .GetProperty("subject").GetString()!["Pod ".Length..];
    }

    private sealed record Shown(string Id, string? Cause, string Step, string Process, string Took, string Code, string Text);
}
