using System.Net;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Databases;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Searches for values that an operator must keep, and for reads that fail. The operators watch ConfigMaps, and make a Secret
/// with a random password for each.</summary>
public sealed class KeepingTests : IAsyncLifetime
{
    private const string Password = "random-password-";

    private readonly ExploreOptions _options = new() { Patience = TimeSpan.FromSeconds(1), Timeout = TimeSpan.FromMinutes(5) };

    private TestCluster _cluster = null!;

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.StartAsync(Clusters.Bare);

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_password_that_a_restart_replaces_is_found_and_not_shown()
    {
        var forgetful = Operator(async (client, name) => await StoreAsync(client, name, await ExistsAsync(client, name)));

        var result = await _cluster.ExploreAsync(forgetful, AddWebAsync, _options with { Only = "crash after create *" });

        Assert.Equal("secrets default/web: data.password changed, but is written only once without faults",
            Assert.Single(result.Findings).Problem);
        Assert.DoesNotContain(Password, result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_that_also_changes_without_faults_may_change_again()
    {
        var rotating = Operator(async (client, name) =>
        {
            await StoreAsync(client, name, await ExistsAsync(client, name));
            await StoreAsync(client, name, exists: true);
        });

        var result = await _cluster.ExploreAsync(rotating, AddWebAsync, _options with { Only = "crash after patch *" });

        Assert.Empty(result.Findings);
        Assert.Equal(["secrets default/web: data.password"], result.Noise);
    }

    [Fact]
    public async Task An_operator_that_gives_up_after_a_failed_read_is_found_and_a_lost_response_is_marked()
    {
        var careless = Operator(async (client, name) =>
        {
            if (await Task.WhenAny(ExistsAsync(client, name)) is not { IsCompletedSuccessfully: true, Result: false }) return;
            if (await Task.WhenAny(StoreAsync(client, name, exists: false)) is { IsFaulted: true }) await StoreAsync(client, name, true);
        });

        var result = await _cluster.ExploreAsync(careless, AddWebAsync, _options with { MoreOnly = ["error at get *", "lost *"] });

        var read = Assert.Single(result.Findings, finding => finding.Faults is ["error at get secrets default/web"]);
        Assert.Equal("secrets default/web is missing", read.Problem);
        Assert.Contains("operator: get secrets default/web: ServiceUnavailable", read.LastWrites);
        var lost = Assert.Single(result.Findings, finding => finding != read);
        Assert.Contains("operator: create secrets default/web (its response was lost)", lost.LastWrites);
    }

    [Fact]
    public async Task No_conflict_is_planned_for_an_update_without_a_resource_version()
    {
        var replacing = Operator((client, name) =>
            client.CoreV1.ReplaceNamespacedSecretAsync(SecretOf("fixed"), "fixed", "default"));
        await _cluster.ApplyAsync("{apiVersion: v1, kind: Secret, metadata: {name: fixed}}");

        var error = await Assert.ThrowsAsync<TestClusterException>(() =>
            _cluster.ExploreAsync(replacing, AddWebAsync, _options with { Only = "conflict *" }));

        Assert.Contains("matches no fault", error.Message, StringComparison.Ordinal);
        Assert.Contains("crash after update secrets default/fixed", error.Message, StringComparison.Ordinal);
    }

    /// <summary>The client's parameter sets the same deadline that a long wait would otherwise meet after two minutes.</summary>
    [Fact]
    public async Task The_deadline_of_the_server_does_not_end_a_wait_for_rest()
    {
        var request = new JsonObject { ["quietSeconds"] = 0.1, ["timeoutSeconds"] = 0.5, ["watcher"] = "nobody" };

        var rest = await _cluster.Api.SendAsync(HttpMethod.Post, "/testing/rest?timeout=200ms", request, default);

        Assert.Equal("nobody has no watch that stays open", (string?)rest["message"]);
    }

    private static Task AddWebAsync(TestCluster run, CancellationToken stop) =>
        run.ApplyAsync("{apiVersion: v1, kind: ConfigMap, metadata: {name: web}}", null, stop);

    private static TestOperator Operator(Func<IKubernetes, string, Task> react) => TestOperator.InProcess(async (kubeconfig, stop) =>
    {
        using var client = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
        var events = Channel.CreateUnbounded<V1ConfigMap?>();
        var informer = new Informer<V1ConfigMap>(client, "", "configmaps", "default");
        var watching = informer.RunAsync((_, now) => events.Writer.TryWrite(now), stop);
        await foreach (var map in events.Reader.ReadAllAsync(stop)) await react(client, map!.Name());
        await watching;
    });

    private static async Task<bool> ExistsAsync(IKubernetes client, string name)
    {
        try
        {
            await client.CoreV1.ReadNamespacedSecretAsync(name, "default");
            return true;
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    private static V1Secret SecretOf(string name) => new()
    {
        Metadata = new() { Name = name },
        StringData = new Dictionary<string, string> { ["password"] = $"{Password}{Guid.NewGuid():N}" },
    };

    private static Task<V1Secret> StoreAsync(IKubernetes client, string name, bool exists) => exists
        ? client.CoreV1.PatchNamespacedSecretAsync(new V1Patch(SecretOf(name), V1Patch.PatchType.MergePatch), name, "default")
        : client.CoreV1.CreateNamespacedSecretAsync(SecretOf(name), "default");
}
