using System.Text.Json.Nodes;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>A third-party product: Pepr, the policy engine of Defense Unicorns, with the example module and the samples that it ships.
/// The folder <c>Pepr</c> has its version, and the script that builds its manifests and its image.</summary>
[Collection(ClusterCollection.Name)]
public sealed class PeprTests(LocalClusterFixture cluster)
{
    private const string Account = "system:serviceaccount:pepr-system:pepr-hello";

    private static readonly string Built = $"{LocalClusterFixture.Root}/artifacts/pepr";

    [Fact]
    public async Task Pepr_is_installed_mutates_refuses_reconciles_and_is_uninstalled()
    {
        (await Shell.RunAsync($"{LocalClusterFixture.Root}/tests/EndToEnd/Pepr/build", timeout: Shell.BuildTimeout)).MustSucceed();
        await cluster.EnsureHealthyAsync();
        (await cluster.MkAsync($"ssh node-1 -- ctr -n k8s.io images import {Built}/image.tar")).MustSucceed();
        try
        {
            await InstallAsync();
            await CheckWebhooksAsync();
            await CheckControllerAsync();
        }
        finally
        {
            // The webhooks fail closed, so they must not outlive this test.
            await cluster.KubectlAsync($"delete -k {Built} --ignore-not-found --wait=false");
        }

        await CheckUninstalledAsync();
    }

    private async Task InstallAsync()
    {
        (await cluster.KubectlAsync($"apply -k {Built}")).MustSucceed();
        var ready = await cluster.KubectlAsync("-n pepr-system wait deployment --all --for=condition=Available --timeout=300s");
        if (ready.ExitCode != 0)
            Assert.Fail((await cluster.ShellAsync("kubectl -n pepr-system describe pods; kubectl -n pepr-system logs -l app")).Output);
    }

    private async Task CheckWebhooksAsync()
    {
        var labels = await CreateAsync("pepr-demo", "{.metadata.labels}");
        Assert.DoesNotContain("remove-me", labels.MustSay("keep-me").Output, StringComparison.Ordinal);
        (await CreateAsync("example-1", "{.metadata.labels.pepr}")).MustSay("was-here");

        // The validating webhook demands the label that the mutating one adds.
        (await CreateAsync("example-2", "{.metadata.labels.pepr}")).MustSucceed().MustSay("was-here");
        (await CreateAsync("example-3", "by {.data.username}")).MustSay("by kubernetes-admin");
        (await CreateAsync("example-evil-cm")).MustFail()
            .MustSay("admission webhook \"pepr-hello.pepr.dev\" denied the request: No evil CM annotations allowed.");

        (await CreateAsync("unicorns.pepr.dev")).MustSucceed();
        const string Unicorn = "{apiVersion: pepr.dev/v1, kind: Unicorn, metadata: {name: example-2, namespace: pepr-demo}, spec: {}}";
        await SaysAsync($"echo '---\n{Unicorn}' | kubectl create -f - -o yaml", "message: Hello Pepr with type data!");
    }

    private async Task CheckControllerAsync()
    {
        // The watcher answers this namespace with a ConfigMap.
        var uid = (await CreateAsync("pepr-demo-2", "{.metadata.uid}")).MustSucceed().Output;
        await SaysAsync("kubectl -n pepr-demo-2 get configmap pepr-ssa-demo -o jsonpath={.data}", $"\"ns-uid\":\"{uid}\"");

        // Both pods keep their state in a custom resource, whose definition they have installed.
        await SaysAsync("kubectl -n pepr-system get peprstore pepr-hello-store -o jsonpath={.data}",
            "ex-1-val", "stored by a Watch Action");

        // They did all that with a role that allows little else.
        (await cluster.KubectlAsync($"--as {Account} -n pepr-demo delete configmap example-1")).MustFail()
            .MustSay("cannot delete resource");
    }

    private async Task CheckUninstalledAsync()
    {
        await SaysAsync("kubectl get namespace pepr-system", "not found");
        (await CreateAsync("example-evil-cm")).MustSucceed();
        (await cluster.KubectlAsync("delete namespace/pepr-demo namespace/pepr-demo-2 crd/peprstores.pepr.dev crd/unicorns.pepr.dev"))
            .MustSucceed();
        var left = await cluster.KubectlAsync(
            "get namespaces,crds,clusterroles,clusterrolebindings,mutatingwebhookconfigurations,validatingwebhookconfigurations -o name");
        Assert.DoesNotContain("pepr", left.MustSucceed().Output, StringComparison.Ordinal);
    }

    /// <summary>Creates one of Pepr's samples, and prints a part of the result. Tries again while a webhook cannot be reached.</summary>
    private async Task<ToolResult> CreateAsync(string name, string jsonPath = "{.metadata.name}")
    {
        var sample = JsonNode.Parse(await File.ReadAllTextAsync($"{Built}/hello-pepr.samples.json"))!.AsArray()
            .Single(s => (string?)s!["metadata"]!["name"] == name)!;
        ToolResult? result = null;
        await Shell.UntilAsync($"an answer to the creation of {name}", async () =>
        {
            result = await cluster.KubectlAsync($"create -f - -o 'jsonpath={jsonPath}'", sample.ToJsonString());
            return (!result.Error.Contains("failed calling webhook", StringComparison.Ordinal), result.Error);
        });
        return result!;
    }

    private Task SaysAsync(string script, params string[] texts) => Shell.UntilAsync($"\"{texts[0]}\" from {script}", async () =>
    {
        var result = await cluster.ShellAsync(script);
        var said = result.Output + result.Error;
        return (texts.All(t => said.Contains(t, StringComparison.Ordinal)), said);
    });
}
