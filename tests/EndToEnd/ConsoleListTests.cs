using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>What the console's diagram has no room for can be opened, in a real browser.</summary>
public sealed class ConsoleListTests
{
    [Fact]
    public async Task A_large_cluster_lists_why_each_pod_is_not_scheduled_and_finds_any_pod()
    {
        (string Name, string Spec, string Reason)[] pods =
        [
            ("large", "resources: {requests: {cpu: 6400}}", "Insufficient cpu"),
            ("choosy", "nodeSelector: {disk: none}", "node affinity/selector"),
            ("claiming", "volumes: [{name: v, persistentVolumeClaim: {claimName: absent}}]", "\"absent\" not found"),
            ("gated", "schedulingGates: [{name: example.com/wait}]", "scheduling gates"),
            ("foreign", "schedulerName: other", "\"other\""),
        ];
        await using var cluster = new SimulatedConsoleFixture { Nodes = 100 };
        await cluster.InitializeAsync();
        foreach (var (name, spec, _) in pods) await cluster.RunAsync(CreatePod(name, spec));
        await cluster.RunAsync("kubectl create deployment web --image=nginx --replicas=60; kubectl rollout status deployment/web");
        await using var console = await ConsolePage.OpenAsync(cluster.Address);
        var page = console.Page;

        foreach (var (name, _, reason) in pods)
            await page.Locator($".pending li:has([data-pod='default/{name}']) .why", new() { HasText = reason }).WaitForAsync();

        await page.ClickAsync("text=Find a pod");
        await page.WaitForSelectorAsync("#list >> text=1–50 of 65 pods");
        await console.TakePicturesAsync("unscheduled");
        await page.ClickAsync("#list [aria-label='Next page']");
        await page.WaitForSelectorAsync("#list >> text=51–65 of 65 pods");
        await page.FillAsync("#list input", "default/ insufficient");
        await page.WaitForSelectorAsync("#list >> text='1 pod'");
        await page.ClickAsync("#list [data-item='default/large'] button");
        await page.WaitForSelectorAsync("#trace >> text=Trace of large");
        await page.Keyboard.PressAsync("Escape");

        await page.ClickAsync("text=All nodes");
        await page.WaitForSelectorAsync("#list >> text=1–50 of 100 nodes");
        await page.SetViewportSizeAsync(420, 800);
        await console.TakePicturesAsync("list-narrow");
        Assert.Empty(console.Errors);
    }

    [Fact]
    public async Task The_eighth_pod_and_the_fifth_Service_can_be_opened()
    {
        await using var cluster = new SimulatedConsoleFixture { Nodes = 1 };
        await cluster.InitializeAsync();
        await cluster.RunAsync("""
            kubectl create deployment web --image=nginx --replicas=9
            for name in a b c d e; do kubectl expose deployment web --name=$name --port=80; done
            kubectl create deployment waiting --image=nginx --replicas=0
            kubectl patch deployment waiting -p '{"spec": {"replicas": 10, "template": {"spec": {"schedulerName": "other"}}}}'
            kubectl rollout status deployment/web
            """);
        await using var console = await ConsolePage.OpenAsync(cluster.Address);
        var page = console.Page;

        await page.ClickAsync("[data-node=node-1] >> text=more pods");
        await page.WaitForSelectorAsync("#list >> text='9 pods'");
        await page.ClickAsync(".pending >> text=and 2 more pods");
        await page.WaitForSelectorAsync("#list >> text='10 pods'");
        await page.ClickAsync("text=List 6 Services");
        await page.WaitForSelectorAsync("#list [data-item='default/e'] >> text=9/9 ready");
        await console.TakePicturesAsync("list");

        // A Service without pods takes the place of one that is well.
        await cluster.RunAsync("kubectl set selector service e app=none");
        await page.WaitForSelectorAsync("[data-service='default/e'] >> text=no ready pod");
        Assert.Empty(console.Errors);
    }

    /// <param name="spec">One member of the pod's spec, in YAML.</param>
    private static string CreatePod(string name, string spec) => $$"""
        kubectl create -f - <<END
        apiVersion: v1
        kind: Pod
        metadata: {name: {{name}}}
        spec:
          containers: [{name: web, image: nginx}]
          {{spec}}
        END
        """;
}
